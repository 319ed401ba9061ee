# The state that commands work on, its limits, and its interfaces to the cluster.
load("//bazel:folder.bzl", "cc_folder", "cc_testing", "cc_tests")

cc_folder(
    name = "engine",
    deps = [
        "//node/acl",
        "//node/clients",
        "//node/config",
        "//node/journal",
        "//node/keyspace",
        "//node/registry",
        "//node/resp",
        "//node/stats",
        "//node/types",
        "//slots",
        "@absl",
    ],
)

cc_testing(
    name = "testing",
    deps = [":engine"],
)

cc_tests(
    name = "unit_tests",
    deps = [":engine"],
)
