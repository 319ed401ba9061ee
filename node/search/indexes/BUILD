# The data structures of an index.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")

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

cc_tests(
    name = "unit_tests",
    deps = [":indexes"],
)

fuzz_test(
    name = "stored_graph_fuzz_test",
    deps = [":indexes"],
)
