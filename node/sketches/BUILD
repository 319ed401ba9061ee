# Bloom and cuckoo filters, Count-Min, Top-K and t-digests, with their stored formats.
load("//bazel:folder.bzl", "cc_folder", "cc_testing", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")

cc_folder(
    name = "sketches",
    deps = [
        "//node/codec",
        "//node/data",
        "//node/records",
        "//node/types",
        "//slots",
        "@absl",
    ],
)

cc_testing(
    name = "testing",
    deps = [":sketches"],
)

cc_tests(
    name = "unit_tests",
    exclude = ["sketch_memory_test.cc"],
    deps = [":testing"],
)

# The sanitizers bring an allocator of their own.
cc_tests(
    name = "jemalloc_tests",
    srcs = ["sketch_memory_test.cc"],
    tags = ["no-sanitizer"],
    deps = [
        ":testing",
        "@jemalloc",
    ],
)

fuzz_test(
    name = "sketch_fuzz_test",
    corpus = glob(["corpus/*.bin"]),
    deps = [":testing"],
)
