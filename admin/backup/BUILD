# The tool's side of backups: taking, fetching and verifying them.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")

cc_folder(
    name = "backup",
    deps = [
        "//admin/repository",
        "//admin/resp",
        "//admin/restore",
        "//admin/rpc",
        "//admin/session",
        "//admin/store",
        "//admin/view",
        "//node/commands/server",
        "//node/extensions",
        "//node/keyspace",
        "//node/persist",
        "//node/replication",
        "//node/resp",
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":backup"],
)
