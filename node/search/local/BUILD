# This node's indexes, which follow its keys, and the scheduler of their slices.
load("//bazel:folder.bzl", "cc_folder")

cc_folder(
    name = "local",
    deps = [
        "//node/config",
        "//node/engine",
        "//node/keyspace",
        "//node/persist",
        "//node/resp",
        "//node/search/definitions",
        "//node/search/execution",
        "//node/search/indexes",
        "//node/search/parser",
        "//slots",
        "@absl",
    ],
)
