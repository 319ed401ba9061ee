# The node's side of backups: snapshots for the tool, and continuous recording.
load("//bazel:folder.bzl", "cc_folder", "cc_testing", "cc_tests")

cc_folder(
    name = "backup",
    deps = [
        "//admin/repository",
        "//admin/store",
        "//admin/view",
        "//node/clients",
        "//node/codec",
        "//node/commands/common",
        "//node/commands/server",
        "//node/engine",
        "//node/keyspace",
        "//node/persist",
        "//node/process",
        "//node/registry",
        "//node/replication",
        "//node/resp",
        "//node/stats",
        "//node/threads",
        "//node/types",
        "//slots",
        "@absl",
    ],
)

cc_testing(
    name = "testing",
    deps = [
        ":backup",
        "//admin/backup",
        "//admin/repository:testing",
        "//admin/view:testing",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":testing",
        "//gossip/sim",
    ],
)
