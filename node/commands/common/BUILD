# What the handlers of several families share.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")

cc_folder(
    name = "common",
    deps = [
        "//node/clients",
        "//node/config",
        "//node/data",
        "//node/engine",
        "//node/keyspace",
        "//node/resp",
        "//node/stats",
        "//node/types",
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":common"],
)
