# Questions to all members of a cluster, and their answers.
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//node:__subpackages__"])

cc_library(
    name = "frames",
    srcs = ["frames.cc"],
    hdrs = ["frames.h"],
    deps = [
        "//node/cluster/link:little_endian",
        "//node/cluster/link:pubsub_tag",
        "//node/engine:all_nodes",
        "//slots:slot_map",
        "//slots:varint",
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
        "//node/engine:all_nodes",
        "//slots:check",
        "//slots:ids",
        "//slots:slot_map",
        "@absl",
    ],
)

cc_library(
    name = "test_network",
    testonly = True,
    hdrs = ["testing/test_network.h"],
    deps = [":exchange"],
)

cc_test(
    name = "exchange_test",
    size = "small",
    srcs = ["exchange_test.cc"],
    deps = [
        ":exchange",
        ":test_network",
        "@gtest",
    ],
)

cc_test(
    name = "commands_test",
    size = "small",
    srcs = ["commands_test.cc"],
    deps = [
        ":exchange",
        ":test_network",
        "//node/cluster/pubsub:forwarder",
        "//node/commands/connection:client",
        "//node/commands/pubsub",
        "//node/commands/testing:test_engine",
        "//node/engine",
        "//slots:strings",
        "@gtest",
    ],
)

fuzz_test(
    name = "frames_fuzz_test",
    srcs = ["frames_fuzz_test.cc"],
    corpus = glob(["corpus/*.bin"]),
    deps = [
        ":exchange",
        ":frames",
        ":test_network",
        "//slots:check",
    ],
)

cc_test(
    name = "corpus_test",
    size = "small",
    srcs = ["corpus_test.cc"],
    data = glob(["corpus/protocol*.txt"]),
    deps = [
        ":frames",
        "//bazel:corpus",
        "@gtest",
    ],
)

compile_in_groups()
