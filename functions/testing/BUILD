load("//bazel:groups.bzl", "cc_library", "compile_in_groups")

package(
    default_testonly = True,
    default_visibility = ["//functions:__subpackages__"],
)

cc_library(
    name = "fake_engine",
    hdrs = ["fake_engine.h"],
    deps = [
        "//functions/engine",
        "@absl",
    ],
)

cc_library(
    name = "families",
    srcs = ["families.cc"],
    hdrs = ["families.h"],
    deps = [
        "//functions",
        "//node/commands/testing:test_engine",
        "//node/stats:log",
    ],
)

compile_in_groups()
