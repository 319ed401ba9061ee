# Copies the keys of RDB files into a running cluster.
load("//bazel:folder.bzl", "cc_folder", "cc_testing", "cc_tests")

cc_folder(
    name = "restore",
    deps = [
        "//admin/import",
        "//admin/planning",
        "//admin/repository",
        "//admin/resp",
        "//admin/rpc",
        "//admin/session",
        "//admin/view",
        "//admin/writer",
        "//functions/engine",
        "//node/cluster/link",
        "//node/codec",
        "//node/config",
        "//node/data",
        "//node/extensions",
        "//node/keyspace",
        "//node/persist",
        "//node/resp",
        "//node/search/execution",
        "//node/search/indexes",
        "//node/search/parser",
        "//node/search/text",
        "//node/stats",
        "//node/types",
        "//slots",
        "@absl",
    ],
)

cc_testing(
    name = "testing",
    deps = [
        ":restore",
        "//admin/operations",
        "//admin/view:testing",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":testing"],
)
