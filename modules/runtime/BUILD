# What modules' background work stands on, apart from the C interface: lock, timers, descriptors.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//modules:__subpackages__"])

cc_library(
    name = "engine_lock",
    srcs = ["engine_lock.cc"],
    hdrs = ["engine_lock.h"],
    deps = [
        "//slots:check",
        "//slots:posted_tasks",
        "@absl",
    ],
)

cc_test(
    name = "engine_lock_test",
    size = "small",
    srcs = ["engine_lock_test.cc"],
    deps = [
        ":engine_lock",
        "@gtest",
    ],
)

cc_library(
    name = "timers",
    hdrs = ["timers.h"],
    deps = ["@absl"],
)

cc_test(
    name = "timers_test",
    size = "small",
    srcs = ["timers_test.cc"],
    deps = [
        ":timers",
        "@gtest",
    ],
)

cc_library(
    name = "descriptors",
    hdrs = ["descriptors.h"],
)

compile_in_groups()
