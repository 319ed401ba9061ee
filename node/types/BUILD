load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")

cc_folder(
    name = "types",
    deps = [
        "//node/codec",
        "//node/data",
        "//node/resp",
        "//node/simd",
        "//slots",
        "@absl",
        "@lzf",
        "@nlohmann_json",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":types",
        "@rapidcheck",
    ],
)

fuzz_test(
    name = "stream_fuzz_test",
    corpus = [
        "corpus/stream_given_back.bin",
        "corpus/stream_two_groups.bin",
    ],
    deps = [":types"],
)

fuzz_test(
    name = "array_fuzz_test",
    corpus = ["corpus/array.bin"],
    deps = [":types"],
)

fuzz_test(
    name = "set_hash_fuzz_test",
    corpus = [
        "corpus/hash2.bin",
        "corpus/intset.bin",
        "corpus/set.bin",
    ],
    deps = [":types"],
)

fuzz_test(
    name = "zset_fuzz_test",
    corpus = [
        "corpus/zset.bin",
        "corpus/zset2.bin",
        "corpus/zset_listpack.bin",
        "corpus/zset_ziplist.bin",
    ],
    deps = [":types"],
)

fuzz_test(
    name = "vector_set_fuzz_test",
    corpus = [
        "corpus/vector_set_bit.bin",
        "corpus/vector_set_float_reduced.bin",
        "corpus/vector_set_int8.bin",
    ],
    deps = [":types"],
)
