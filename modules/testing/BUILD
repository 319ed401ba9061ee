# What tests of modules share: an engine in memory that loads them, and the modules that they load.
load("//bazel:folder.bzl", "grouped_library")
load("//bazel:optimisation.bzl", "ONCE")
load("//modules/sdk:module.bzl", "slotmesh_module")

package(
    default_testonly = True,
    default_visibility = ["//modules:__subpackages__"],
)

grouped_library(
    name = "testing",
    files = [
        "families.cc",
        "families.h",
    ],
    optimise = ONCE,
    deps = [
        "//modules/api",
        "//node/commands",
        "//node/commands/pubsub",
        "//node/commands/testing",
    ],
)

grouped_library(
    name = "script_main",
    files = ["script_test.cc"],
    optimise = ONCE,
    deps = [":testing"],
)

[slotmesh_module(
    name = name,
    srcs = ["tally.cc"],
    copts = ["-DTALLY_NAME=\\\"%s\\\"" % name],
) for name in ("tally1", "tally2")]

[slotmesh_module(
    name = source[:-len(".c")],
    srcs = [
        "helpers.h",
        source,
    ],
) for source in glob(
    ["*.c"],
    exclude = [
        "bundled_library.c",
        "recorder.c",
    ],
)]

# The peers load this module too, and cannot load a sanitizer's runtime. GCC counts that among its
# default libraries.
slotmesh_module(
    name = "recorder",
    srcs = [
        "helpers.h",
        "recorder.c",
    ],
    copts = ["-fno-sanitize=all"],
    linkopts = [
        "-nodefaultlibs",
        "-lc",
    ],
)

cc_binary(
    name = "libbundled_library.so",
    srcs = ["bundled_library.c"],
    linkshared = True,
)

slotmesh_module(
    name = "bundled",
    srcs = [
        "bundled.cc",
        ":libbundled_library.so",
    ],
)

# The same module with a libstdc++ of its own, whose symbols it exports.
cc_binary(
    name = "bundled_static.so",
    srcs = [
        "bundled.cc",
        ":libbundled_library.so",
    ],
    linkopts = ["-l:libstdc++.a"],
    linkshared = True,
    deps = ["//modules/sdk:slotmesh_module"],
)
