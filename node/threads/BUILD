load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//visibility:private"])

cc_library(
    name = "lazy_thread",
    srcs = ["lazy_thread.cc"],
    hdrs = ["lazy_thread.h"],
    visibility = [
        "//functions/lua:__pkg__",
        "//node:__subpackages__",
    ],
    deps = [":pinning"],
)

cc_test(
    name = "lazy_thread_test",
    size = "small",
    srcs = ["lazy_thread_test.cc"],
    deps = [
        ":lazy_thread",
        ":pinning",
        "@gtest",
    ],
)

cc_library(
    name = "pinning",
    srcs = ["pinning.cc"],
    hdrs = ["pinning.h"],
    visibility = ["//node/process:__pkg__"],
)

cc_library(
    name = "in_parallel",
    hdrs = ["in_parallel.h"],
    visibility = [
        "//admin/backup:__pkg__",
        "//admin/cli:__pkg__",
        "//admin/session:__pkg__",
    ],
    deps = ["@absl"],
)

cc_library(
    name = "paced_writer",
    srcs = ["paced_writer.cc"],
    hdrs = ["paced_writer.h"],
    visibility = [
        "//node/cluster/driver:__pkg__",
        "//node/member:__pkg__",
    ],
    deps = [":lazy_thread"],
)

compile_in_groups()
