# The data structures of an index.
load("//bazel:folder.bzl", "cc_folder")

cc_folder(
    name = "indexes",
    deps = [
        "//node/data",
        "//node/json",
        "//node/keyspace",
        "//node/resp",
        "//node/search/parser",
        "//node/search/text",
        "//node/simd",
        "//node/types",
        "//slots",
        "@absl",
    ],
)
