# JSON documents and their paths.
load("//bazel:folder.bzl", "cc_folder", "cc_testing", "cc_tests")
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

cc_testing(
    name = "testing",
    deps = [":json"],
)

cc_tests(
    name = "unit_tests",
    deps = [":testing"],
)

fuzz_test(
    name = "json_fuzz_test",
    corpus = glob(["corpus/*"]),
    deps = [":testing"],
)
