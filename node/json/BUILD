# JSON documents and their paths.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")

cc_folder(
    name = "json",
    deps = [
        "//node/codec",
        "//node/data",
        "//node/resp",
        "//node/types",
        "//slots",
        "@absl",
        "@rapidjson",
        "@re2",
    ],
)
