# Decides which requests this node may serve, and when their replies may leave.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:optimisation.bzl", "HOTTEST")

cc_folder(
    name = "serving",
    optimise = HOTTEST,
    deps = [
        "//node/clients",
        "//node/cluster/link",
        "//node/dispatch",
        "//node/engine",
        "//node/keyspace",
        "//node/replication",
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
        ":serving",
        "//node/cluster/migration/testing",
        "//node/commands/hyperloglog",
        "//slots/ledger:testing",
    ],
)
