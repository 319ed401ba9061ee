# Publishing across a cluster: what nodes tell each other of their subscribers, and the messages.
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//node:__subpackages__"])

cc_library(
    name = "forwarder",
    srcs = [
        "forwarder.cc",
        "frames.cc",
        "interest.cc",
    ],
    hdrs = [
        "confirmations.h",
        "forwarder.h",
        "frames.h",
        "interest.h",
    ],
    deps = [
        "//node/clients:messages",
        "//node/cluster/link:little_endian",
        "//node/cluster/link:pubsub_tag",
        "//node/data:hash",
        "//node/engine:all_nodes",
        "//node/resp:glob",
        "//slots:ids",
        "//slots:strings",
        "//slots:varint",
        "@absl",
    ],
)

cc_library(
    name = "peer_frames",
    srcs = ["peer_frames.cc"],
    hdrs = ["peer_frames.h"],
    deps = [
        "//gossip/bus:transport",
        "//node/cluster/link:pubsub_tag",
        "//slots:ids",
        "//slots:posted_tasks",
        "//slots:varint",
        "@absl",
    ],
)

cc_library(
    name = "monitor_forwarder",
    srcs = ["monitor_forwarder.cc"],
    hdrs = ["monitor_forwarder.h"],
    deps = [
        ":forwarder",
        "//node/clients:messages",
        "//node/cluster/link:little_endian",
        "//node/cluster/link:pubsub_tag",
        "//node/engine:all_nodes",
        "//slots:ids",
    ],
)

cc_test(
    name = "peer_frames_test",
    size = "small",
    srcs = ["peer_frames_test.cc"],
    deps = [
        ":peer_frames",
        "//node/cluster/link:pubsub_tag",
        "@gtest",
    ],
)

cc_test(
    name = "forwarder_test",
    size = "small",
    srcs = ["forwarder_test.cc"],
    deps = [
        ":forwarder",
        "//node/clients:messages",
        "//node/cluster/all_nodes:exchange",
        "//node/cluster/all_nodes:test_network",
        "@gtest",
    ],
)

fuzz_test(
    name = "frames_fuzz_test",
    srcs = ["frames_fuzz_test.cc"],
    corpus = [
        "corpus/batch.bin",
        "corpus/change.bin",
        "corpus/event.bin",
        "corpus/interest.bin",
        "corpus/message.bin",
    ],
    deps = [
        ":forwarder",
        ":peer_frames",
        "//slots:check",
    ],
)

cc_test(
    name = "corpus_test",
    size = "small",
    srcs = ["corpus_test.cc"],
    data = glob(["corpus/protocol*.txt"]),
    deps = [
        ":forwarder",
        "//bazel:corpus",
        "@gtest",
    ],
)

compile_in_groups()
