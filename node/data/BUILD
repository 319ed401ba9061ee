load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "bits",
    srcs = ["bits.cc"],
    hdrs = ["bits.h"],
    implementation_deps = ["//node/simd:kernels"],
    deps = ["//node/simd:bit_operation"],
)

cc_test(
    name = "bits_test",
    size = "small",
    srcs = ["bits_test.cc"],
    deps = [
        ":bits",
        "@gtest",
    ],
)

cc_library(
    name = "hash",
    srcs = ["hash.cc"],
    hdrs = ["hash.h"],
    deps = ["@xxhash"],
)

cc_library(
    name = "bucket_array",
    srcs = ["bucket_array.cc"],
    hdrs = ["bucket_array.h"],
    visibility = ["//visibility:private"],
    deps = [
        ":memory_mover",
        "//slots:check",
    ],
)

cc_library(
    name = "memory_mover",
    hdrs = ["memory_mover.h"],
)

cc_library(
    name = "prefetch",
    hdrs = ["prefetch.h"],
)

cc_library(
    name = "hash_table",
    hdrs = [
        "bit_reverse.h",
        "hash_table.h",
        "hash_table_inl.h",
    ],
    deps = [
        ":memory_mover",
        ":prefetch",
        ":bucket_array",
        "//slots:check",
    ],
)

cc_test(
    name = "hash_table_test",
    size = "small",
    srcs = ["hash_table_test.cc"],
    deps = [
        ":hash",
        ":hash_table",
        "@absl",
        "@gtest",
        "@rapidcheck",
    ],
)

cc_binary(
    name = "hash_table_bench",
    testonly = True,
    srcs = ["hash_table_bench.cc"],
    deps = [
        ":hash",
        ":hash_table",
        "@absl",
        "@benchmark",
        "@jemalloc",
    ],
)

cc_library(
    name = "size_class",
    hdrs = ["size_class.h"],
)

cc_library(
    name = "listpack",
    srcs = ["listpack.cc"],
    hdrs = ["listpack.h"],
    deps = [
        ":memory_mover",
        ":prefetch",
        ":size_class",
        "//node/resp:numbers",
        "//slots:check",
    ],
)

cc_test(
    name = "listpack_test",
    size = "small",
    srcs = ["listpack_test.cc"],
    deps = [
        ":listpack",
        "@gtest",
        "@rapidcheck",
    ],
)

fuzz_test(
    name = "listpack_fuzz_test",
    srcs = ["listpack_fuzz_test.cc"],
    corpus = ["corpus/listpack_mixed.bin"],
    deps = [
        ":listpack",
        "//slots:check",
    ],
)

cc_binary(
    name = "listpack_bench",
    testonly = True,
    srcs = ["listpack_bench.cc"],
    deps = [
        ":listpack",
        "@benchmark",
        "@jemalloc",
    ],
)

cc_library(
    name = "pair_pack",
    srcs = ["pair_pack.cc"],
    hdrs = ["pair_pack.h"],
    deps = [
        ":listpack",
        ":memory_mover",
        ":prefetch",
        ":size_class",
        "//slots:check",
    ],
)

cc_test(
    name = "pair_pack_test",
    size = "small",
    srcs = ["pair_pack_test.cc"],
    deps = [
        ":listpack",
        ":pair_pack",
        "@gtest",
    ],
)

cc_library(
    name = "ziplist_reader",
    srcs = ["ziplist_reader.cc"],
    hdrs = ["ziplist_reader.h"],
    deps = [
        ":listpack",
        "@absl",
    ],
)

cc_test(
    name = "ziplist_reader_test",
    size = "small",
    srcs = ["ziplist_reader_test.cc"],
    deps = [
        ":ziplist_reader",
        "@gtest",
    ],
)

cc_library(
    name = "intset",
    srcs = ["intset.cc"],
    hdrs = ["intset.h"],
    deps = [
        ":memory_mover",
        ":size_class",
        "//slots:check",
    ],
)

cc_test(
    name = "intset_test",
    size = "small",
    srcs = ["intset_test.cc"],
    deps = [
        ":intset",
        "@gtest",
        "@rapidcheck",
    ],
)

cc_library(
    name = "lcs_table",
    srcs = ["lcs_table.cc"],
    hdrs = ["lcs_table.h"],
)

cc_test(
    name = "lcs_table_test",
    size = "small",
    srcs = ["lcs_table_test.cc"],
    deps = [
        ":lcs_table",
        "@gtest",
    ],
)

cc_library(
    name = "odd_blocks",
    srcs = ["odd_blocks.cc"],
    hdrs = ["odd_blocks.h"],
    visibility = ["//visibility:private"],
    deps = [
        ":memory_mover",
        ":size_class",
        "//slots:check",
        "@absl",
    ],
)

cc_library(
    name = "score_tree",
    srcs = ["score_tree.cc"],
    hdrs = [
        "score_tree.h",
        "scored_member.h",
    ],
    visibility = ["//visibility:private"],
    deps = [
        ":hash_table",
        "//slots:check",
        "@absl",
    ],
)

cc_library(
    name = "score_set",
    srcs = ["score_set.cc"],
    hdrs = ["score_set.h"],
    deps = [
        ":hash",
        ":hash_table",
        ":memory_mover",
        ":odd_blocks",
        ":score_tree",
        "//slots:check",
        "@absl",
    ],
)

cc_test(
    name = "score_set_test",
    size = "small",
    srcs = ["score_set_test.cc"],
    deps = [
        ":score_set",
        "@gtest",
    ],
)

cc_test(
    name = "score_set_memory_test",
    size = "small",
    srcs = ["score_set_memory_test.cc"],
    # The sanitizers bring an allocator of their own.
    program = "jemalloc",
    tags = ["no-sanitizer"],
    deps = [
        ":score_set",
        "@gtest",
        "@jemalloc",
    ],
)

cc_binary(
    name = "score_set_bench",
    testonly = True,
    srcs = ["score_set_bench.cc"],
    deps = [
        ":score_set",
        "@benchmark",
        "@jemalloc",
    ],
)

cc_library(
    name = "geohash",
    srcs = ["geohash.cc"],
    hdrs = ["geohash.h"],
    deps = ["@absl"],
)

cc_test(
    name = "geohash_test",
    size = "small",
    srcs = ["geohash_test.cc"],
    deps = [
        ":geohash",
        "@gtest",
    ],
)

cc_library(
    name = "hyperloglog",
    srcs = ["hyperloglog.cc"],
    hdrs = ["hyperloglog.h"],
    implementation_deps = ["//node/simd:kernels"],
    deps = [
        "//slots:check",
        "@absl",
    ],
)

cc_test(
    name = "hyperloglog_test",
    size = "small",
    srcs = ["hyperloglog_test.cc"],
    deps = [
        ":hyperloglog",
        "@gtest",
    ],
)

cc_library(
    name = "regular_expression",
    srcs = ["regular_expression.cc"],
    hdrs = ["regular_expression.h"],
    deps = [
        "@absl",
        "@boost",
    ],
)

cc_test(
    name = "regular_expression_test",
    size = "small",
    srcs = ["regular_expression_test.cc"],
    deps = [
        ":regular_expression",
        "@absl",
        "@gtest",
    ],
)

compile_in_groups()
