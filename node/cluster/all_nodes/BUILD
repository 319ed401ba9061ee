# Questions to all members of a cluster, and their answers.
load("//bazel:fuzz.bzl", "fuzz_test")

package(default_visibility = ["//node:__subpackages__"])

cc_library(
    name = "frames",
    srcs = ["frames.cc"],
    hdrs = ["frames.h"],
    deps = [
        "//node/cluster:little_endian",
        "//node/command:all_nodes",
        "//slots:slot_map",
    ],
)

cc_library(
    name = "exchange",
    srcs = [
        "exchange.cc",
        "map_waits.cc",
    ],
    hdrs = [
        "exchange.h",
        "map_waits.h",
        "network.h",
    ],
    deps = [
        ":frames",
        "//node/command:all_nodes",
        "//slots:check",
        "//slots:ids",
        "//slots:slot_map",
        "@absl",
    ],
)
