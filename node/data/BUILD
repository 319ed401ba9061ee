load("//bazel:folder.bzl", "cc_folder", "cc_program", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")

cc_folder(
    name = "data",
    deps = [
        "//node/resp",
        "//node/simd",
        "//slots",
        "@absl",
        "@boost",
        "@xxhash",
    ],
)

cc_tests(
    name = "unit_tests",
    exclude = ["score_set_memory_test.cc"],
    deps = [
        ":data",
        "@rapidcheck",
    ],
)

# The sanitizers bring an allocator of their own.
cc_tests(
    name = "jemalloc_tests",
    srcs = ["score_set_memory_test.cc"],
    tags = ["no-sanitizer"],
    deps = [
        ":data",
        "@jemalloc",
    ],
)

fuzz_test(
    name = "listpack_fuzz_test",
    corpus = ["corpus/listpack_mixed.bin"],
    deps = [":data"],
)

cc_program(
    name = "hash_table_bench",
    testonly = True,
    srcs = ["hash_table_bench.cc"],
    deps = [
        ":data",
        "@benchmark",
        "@jemalloc",
    ],
)

cc_program(
    name = "listpack_bench",
    testonly = True,
    srcs = ["listpack_bench.cc"],
    deps = [
        ":data",
        "@benchmark",
        "@jemalloc",
    ],
)

cc_program(
    name = "score_set_bench",
    testonly = True,
    srcs = ["score_set_bench.cc"],
    deps = [
        ":data",
        "@benchmark",
        "@jemalloc",
    ],
)
