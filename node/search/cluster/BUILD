# The coordinator of a query, and the shards' service.
load("//bazel:folder.bzl", "cc_folder")
load("//bazel:fuzz.bzl", "fuzz_test")

cc_folder(
    name = "cluster",
    deps = [
        "//node/cluster/link",
        "//node/engine",
        "//node/resp",
        "//node/search/execution",
        "//node/search/local",
        "//node/search/parser",
        "//node/types",
        "//slots",
        "@absl",
    ],
)

fuzz_test(
    name = "messages_fuzz_test",
    corpus = glob(["corpus/*.bin"]),
    deps = [":cluster"],
)
