# What tests of modules share: an engine in memory that loads them, and the modules that they load.
load("//bazel:groups.bzl", "cc_library", "compile_in_groups")
load("//modules/sdk:module.bzl", "slotmesh_module")

package(
    default_testonly = True,
    default_visibility = ["//modules:__subpackages__"],
)

exports_files(["script_test.cc"])

cc_library(
    name = "families",
    srcs = ["families.cc"],
    hdrs = ["families.h"],
    deps = [
        "//functions",
        "//modules",
        "//modules/api",
        "//node/commands/generic",
        "//node/commands/hashes",
        "//node/commands/lists",
        "//node/commands/pubsub",
        "//node/commands/server:command_family",
        "//node/commands/server:persistence",
        "//node/commands/sets",
        "//node/commands/streams",
        "//node/commands/strings",
        "//node/commands/testing:server_family",
        "//node/commands/testing:test_engine",
        "//node/commands/zsets",
        "//node/stats:log",
    ],
)

slotmesh_module(
    name = "waits",
    srcs = ["waits.c"],
)

slotmesh_module(
    name = "users",
    srcs = ["users.c"],
)

slotmesh_module(
    name = "watcher",
    srcs = ["watcher.c"],
)

slotmesh_module(
    name = "departures",
    srcs = ["departures.c"],
)

slotmesh_module(
    name = "gets",
    srcs = ["gets.c"],
)

slotmesh_module(
    name = "relay",
    srcs = ["relay.c"],
)

[slotmesh_module(
    name = name,
    srcs = ["tally.cc"],
    copts = ["-DTALLY_NAME=\\\"%s\\\"" % name],
) for name in ("tally1", "tally2")]

slotmesh_module(
    name = "locks",
    srcs = ["locks.c"],
)

slotmesh_module(
    name = "languages",
    srcs = ["languages.c"],
)

slotmesh_module(
    name = "keys",
    srcs = ["keys.c"],
)

slotmesh_module(
    name = "values",
    srcs = ["values.c"],
)

cc_library(
    name = "helpers",
    hdrs = ["helpers.h"],
    deps = ["//modules/sdk:slotmesh_module"],
)

[slotmesh_module(
    name = name,
    srcs = [source],
    deps = [":helpers"],
) for name, source in {
    "blobs": "blobs.c",
    "frees": "frees.c",
    "index": "index.c",
    "labels": "labels.c",
    "later": "later.c",
    "moves": "moves.c",
    "recorder": "recorder.c",
    "redis8": "redis8.c",
    "valkey9": "valkey9.c",
}.items()]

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

compile_in_groups()
