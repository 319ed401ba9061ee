# MIGRATE, and its exchange with the target.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")

cc_folder(
    name = "migrate",
    deps = [
        "//node/commands/common",
        "//node/dispatch",
        "//node/engine",
        "//node/keyspace",
        "//node/registry",
        "//node/resp",
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":migrate",
        "//node/commands/generic",
        "//node/commands/strings",
        "//node/commands/testing",
        "//node/commands/transactions",
        "//node/journal:testing",
    ],
)
