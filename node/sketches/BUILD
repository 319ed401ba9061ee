# Bloom and cuckoo filters, Count-Min, Top-K and t-digests, with their stored formats.
load("//bazel:folder.bzl", "cc_folder", "cc_testing", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "sketches",
    deps = [
        "//node/codec",
        "//node/data",
        "//node/types",
        "//slots",
        "@absl",
    ],
)
