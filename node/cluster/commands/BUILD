# The handlers of CLUSTER.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")

cc_folder(
    name = "commands",
    deps = [
        "//gossip/bus",
        "//node/cluster/link",
        "//node/cluster/migration",
        "//node/cluster/policy",
        "//node/cluster/pubsub",
        "//node/cluster/serving",
        "//node/commands/common",
        "//node/data",
        "//node/engine",
        "//node/registry",
        "//node/resp",
        "//node/stats",
        "//slots",
        "//slots/ledger",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":commands",
        "//node/cluster/migration/testing",
        "//node/commands/migrate",
    ],
)
