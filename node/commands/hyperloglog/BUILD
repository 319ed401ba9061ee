# The commands of HyperLogLog.
load("//bazel:groups.bzl", "cc_library", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "hyperloglog",
    srcs = [
        "hyperloglog.cc",
        "hyperloglog_debug.cc",
        "hyperloglog_handlers.h",
        "hyperloglog_table.cc",
    ],
    hdrs = ["hyperloglog.h"],
    deps = [
        "//node/commands/common:lookup",
        "//node/data:hyperloglog",
        "//node/engine",
        "//node/keyspace",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
