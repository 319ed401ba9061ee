# Changes of the cluster that a node proposes by itself, and the loss of a shard.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "policy",
    optimise = COLD,
    deps = [
        "//node/cluster/link",
        "//node/cluster/serving",
        "//node/keyspace",
        "//slots",
        "//slots/ledger",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":policy",
        "//node/cluster/control:testing",
        "//node/cluster/testing",
    ],
)
