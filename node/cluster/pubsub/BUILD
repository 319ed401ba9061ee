# Publishing across a cluster: what nodes tell each other of their subscribers, and the messages.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")

cc_folder(
    name = "pubsub",
    deps = [
        "//gossip/bus",
        "//node/clients",
        "//node/cluster/link",
        "//node/data",
        "//node/engine",
        "//node/resp",
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    data = glob(["corpus/protocol*.txt"]),
    deps = [
        ":pubsub",
        "//bazel:corpus",
        "//node/cluster/all_nodes",
        "//node/cluster/all_nodes:testing",
    ],
)

fuzz_test(
    name = "frames_fuzz_test",
    corpus = [
        "corpus/batch.bin",
        "corpus/change.bin",
        "corpus/event.bin",
        "corpus/interest.bin",
        "corpus/message.bin",
    ],
    deps = [":pubsub"],
)
