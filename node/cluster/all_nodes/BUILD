# Questions to all members of a cluster, and their answers.
load("//bazel:folder.bzl", "cc_folder", "cc_testing", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")

cc_folder(
    name = "all_nodes",
    deps = [
        "//node/cluster/link",
        "//node/engine",
        "//slots",
        "@absl",
    ],
)

cc_testing(
    name = "testing",
    deps = [":all_nodes"],
)

cc_tests(
    name = "unit_tests",
    data = glob(["corpus/protocol*.txt"]),
    deps = [
        ":all_nodes",
        ":testing",
        "//bazel:corpus",
        "//node/cluster/pubsub",
        "//node/commands/connection",
        "//node/commands/pubsub",
        "//node/commands/testing",
    ],
)

fuzz_test(
    name = "frames_fuzz_test",
    corpus = glob(["corpus/*.bin"]),
    deps = [
        ":all_nodes",
        ":testing",
    ],
)
