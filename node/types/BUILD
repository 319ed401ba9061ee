load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//admin/import:__pkg__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "value_type",
    srcs = ["value_type.cc"],
    hdrs = ["value_type.h"],
    visibility = [
        "//admin/import:__pkg__",
        "//admin/restore:__pkg__",
        "//modules:__subpackages__",
        "//node:__subpackages__",
    ],
    deps = [
        ":unix_millis",
        "//node/codec:rdb_format",
        "//node/data:memory_mover",
        "@absl",
    ],
)

cc_library(
    name = "type_settings",
    hdrs = ["type_settings.h"],
)

cc_library(
    name = "value_loader",
    hdrs = ["value_loader.h"],
    visibility = [
        "//admin/import:__pkg__",
        "//admin/restore:__pkg__",
        "//modules:__subpackages__",
        "//node:__subpackages__",
    ],
    deps = [
        ":value_type",
        "//node/codec:rdb_reader",
        "@absl",
    ],
)

cc_library(
    name = "module_values",
    hdrs = ["module_values.h"],
    visibility = [
        "//admin/import:__pkg__",
        "//admin/restore:__pkg__",
        "//modules:__subpackages__",
        "//node:__subpackages__",
    ],
    deps = [
        ":value_loader",
        ":value_type",
        "//node/codec:rdb_reader",
        "//node/codec:rdb_writer",
        "@absl",
    ],
)

cc_library(
    name = "list",
    srcs = [
        "list.cc",
        "list_node.cc",
        "list_value_type.cc",
    ],
    hdrs = [
        "list.h",
        "list_node.h",
    ],
    deps = [
        ":type_settings",
        ":value_loader",
        ":value_type",
        "//node/codec:rdb_format",
        "//node/codec:rdb_reader",
        "//node/codec:rdb_writer",
        "//node/data:listpack",
        "//node/data:memory_mover",
        "//node/data:size_class",
        "//node/data:ziplist_reader",
        "//slots:check",
        "@absl",
        "@lzf",
    ],
)

cc_test(
    name = "list_test",
    size = "small",
    srcs = ["list_test.cc"],
    deps = [
        ":list",
        "//node/codec:rdb_writer",
        "@absl",
        "@gtest",
        "@rapidcheck",
    ],
)

cc_library(
    name = "stream",
    srcs = [
        "stream.cc",
        "stream_block.cc",
        "stream_codec.cc",
        "stream_groups.cc",
        "stream_id.cc",
        "stream_load.cc",
        "stream_producers.cc",
        "stream_removal.cc",
    ],
    hdrs = [
        "stream.h",
        "stream_block.h",
        "stream_groups.h",
        "stream_id.h",
        "stream_producers.h",
        "stream_removal.h",
    ],
    deps = [
        ":type_settings",
        ":value_loader",
        ":value_type",
        "//node/codec:rdb_format",
        "//node/codec:rdb_reader",
        "//node/codec:rdb_writer",
        "//node/data:hash",
        "//node/data:listpack",
        "//node/resp:numbers",
        "//slots:check",
        "@absl",
    ],
)

cc_test(
    name = "stream_test",
    size = "small",
    srcs = ["stream_test.cc"],
    deps = [
        ":stream",
        "//node/codec:rdb_writer",
        "@absl",
        "@gtest",
        "@rapidcheck",
    ],
)

cc_test(
    name = "stream_groups_test",
    size = "small",
    srcs = ["stream_groups_test.cc"],
    deps = [
        ":stream",
        "@gtest",
        "@rapidcheck",
    ],
)

cc_test(
    name = "stream_producers_test",
    size = "small",
    srcs = ["stream_producers_test.cc"],
    deps = [
        ":stream",
        "@gtest",
    ],
)

cc_test(
    name = "stream_removal_test",
    size = "small",
    srcs = ["stream_removal_test.cc"],
    deps = [
        ":stream",
        "@gtest",
    ],
)

fuzz_test(
    name = "stream_fuzz_test",
    srcs = ["stream_fuzz_test.cc"],
    corpus = [
        "corpus/stream_given_back.bin",
        "corpus/stream_two_groups.bin",
    ],
    deps = [
        ":stream",
        "//node/codec:rdb_writer",
        "//slots:check",
    ],
)

cc_library(
    name = "array",
    srcs = [
        "array.cc",
        "array_codec.cc",
        "array_double.cc",
        "array_slice.cc",
    ],
    hdrs = [
        "array.h",
        "array_cell.h",
        "array_double.h",
        "array_slice.h",
    ],
    deps = [
        ":set",
        ":value_loader",
        ":value_type",
        "//node/codec:rdb_format",
        "//node/codec:rdb_reader",
        "//node/codec:rdb_writer",
        "//node/data:size_class",
        "//node/resp:numbers",
        "//slots:check",
        "@absl",
    ],
)

cc_test(
    name = "array_test",
    size = "small",
    srcs = ["array_test.cc"],
    deps = [
        ":array",
        "//node/codec:rdb_writer",
        "@absl",
        "@gtest",
    ],
)

fuzz_test(
    name = "array_fuzz_test",
    srcs = ["array_fuzz_test.cc"],
    corpus = ["corpus/array.bin"],
    deps = [
        ":array",
        "//node/codec:rdb_writer",
        "//slots:check",
    ],
)

# What is asked about the elements of a range.
cc_library(
    name = "array_queries",
    srcs = [
        "array_numbers.cc",
        "array_search.cc",
    ],
    hdrs = [
        "array_numbers.h",
        "array_search.h",
    ],
    deps = [
        ":array",
        "//node/data:regular_expression",
        "//node/resp:glob",
        "//node/resp:numbers",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "array_queries_test",
    size = "small",
    srcs = ["array_queries_test.cc"],
    deps = [
        ":array_queries",
        "@gtest",
    ],
)

# From serialised form: depends on every type.
cc_library(
    name = "hash_template",
    srcs = ["hash_template.cc"],
    hdrs = ["hash_template.h"],
    visibility = ["//visibility:private"],
    deps = [
        ":hash",
        ":type_settings",
        ":value_type",
        "//node/codec:rdb_format",
        "//node/codec:rdb_reader",
        "//node/data:listpack",
        "@absl",
    ],
)

cc_library(
    name = "load_value",
    srcs = ["load_value.cc"],
    hdrs = ["load_value.h"],
    deps = [
        ":array",
        ":hash",
        ":hash_template",
        ":list",
        ":module_values",
        ":set",
        ":stream",
        ":type_settings",
        ":value_loader",
        ":value_type",
        ":vector_set",
        ":zset",
        "//node/codec:rdb_format",
        "//node/codec:rdb_reader",
        "@absl",
    ],
)

cc_test(
    name = "type_tables_test",
    size = "small",
    srcs = ["type_tables_test.cc"],
    deps = [
        ":load_value",
        ":type_settings",
        ":value_type",
        "//node/codec:rdb_format",
        "//node/codec:rdb_reader",
        "@absl",
        "@gtest",
    ],
)

cc_library(
    name = "unix_millis",
    hdrs = ["unix_millis.h"],
)

cc_library(
    name = "expiry_note",
    hdrs = ["expiry_note.h"],
    deps = [":unix_millis"],
)

cc_test(
    name = "expiry_note_test",
    size = "small",
    srcs = ["expiry_note_test.cc"],
    deps = [
        ":expiry_note",
        "@gtest",
    ],
)

cc_library(
    name = "set",
    srcs = ["set.cc"],
    hdrs = [
        "set.h",
        "set_member.h",
    ],
    deps = [
        ":type_settings",
        ":value_loader",
        ":value_type",
        "//node/codec:rdb_reader",
        "//node/codec:rdb_writer",
        "//node/data:hash",
        "//node/data:hash_table",
        "//node/data:intset",
        "//node/data:listpack",
        "//node/data:size_class",
        "//node/resp:numbers",
        "//slots:check",
        "@absl",
    ],
)

cc_test(
    name = "set_test",
    size = "small",
    srcs = ["set_test.cc"],
    deps = [
        ":set",
        "@absl",
        "@gtest",
    ],
)

cc_library(
    name = "hash",
    srcs = [
        "hash.cc",
        "hash_field.cc",
        "hash_load.cc",
    ],
    hdrs = [
        "hash.h",
        "hash_field.h",
    ],
    visibility = [
        "//admin/import:__pkg__",
        "//admin/restore:__pkg__",
        "//modules:__subpackages__",
        "//node:__subpackages__",
    ],
    deps = [
        ":expiry_note",
        ":type_settings",
        ":unix_millis",
        ":value_loader",
        ":value_type",
        "//node/codec:rdb_reader",
        "//node/codec:rdb_writer",
        "//node/codec:zipmap",
        "//node/data:hash",
        "//node/data:hash_table",
        "//node/data:listpack",
        "//node/data:pair_pack",
        "//node/data:size_class",
        "//node/data:ziplist_reader",
        "//slots:check",
        "@absl",
    ],
)

cc_test(
    name = "hash_test",
    size = "small",
    srcs = ["hash_test.cc"],
    deps = [
        ":hash",
        "@absl",
        "@gtest",
    ],
)

fuzz_test(
    name = "set_hash_fuzz_test",
    srcs = ["set_hash_fuzz_test.cc"],
    corpus = [
        "corpus/hash2.bin",
        "corpus/intset.bin",
        "corpus/set.bin",
    ],
    deps = [
        ":hash",
        ":set",
        "//node/codec:rdb_writer",
        "//slots:check",
    ],
)

cc_library(
    name = "zset",
    srcs = [
        "zset.cc",
        "zset_type.cc",
    ],
    hdrs = ["zset.h"],
    deps = [
        ":type_settings",
        ":value_loader",
        ":value_type",
        "//node/codec:rdb_format",
        "//node/codec:rdb_reader",
        "//node/codec:rdb_writer",
        "//node/data:listpack",
        "//node/data:score_set",
        "//node/data:ziplist_reader",
        "//node/resp:numbers",
        "//slots:check",
        "@absl",
    ],
)

cc_test(
    name = "zset_test",
    size = "small",
    srcs = ["zset_test.cc"],
    deps = [
        ":zset",
        "//node/codec:rdb_writer",
        "@gtest",
    ],
)

fuzz_test(
    name = "zset_fuzz_test",
    srcs = ["zset_fuzz_test.cc"],
    corpus = [
        "corpus/zset.bin",
        "corpus/zset2.bin",
        "corpus/zset_listpack.bin",
        "corpus/zset_ziplist.bin",
    ],
    deps = [
        ":zset",
        "//node/codec:rdb_writer",
        "//slots:check",
    ],
)

cc_library(
    name = "vector_distance",
    srcs = ["vector_distance.cc"],
    hdrs = ["vector_distance.h"],
    implementation_deps = ["//node/simd:kernels"],
    part = "vector_distance",
)

cc_library(
    name = "vector_set",
    srcs = [
        "vector_graph.cc",
        "vector_node.cc",
        "vector_set.cc",
        "vector_set_load.cc",
        "vector_set_type.cc",
        "vector_set_type.h",
    ],
    hdrs = [
        "vector_graph.h",
        "vector_node.h",
        "vector_set.h",
    ],
    deps = [
        ":set",
        ":value_type",
        ":vector_distance",
        "//node/codec:rdb_reader",
        "//node/codec:rdb_writer",
        "//node/data:hash_table",
        "//node/data:size_class",
        "//slots:check",
        "@absl",
    ],
)

cc_test(
    name = "vector_set_test",
    size = "medium",
    srcs = ["vector_set_test.cc"],
    deps = [
        ":vector_distance",
        ":vector_set",
        "//node/codec:rdb_writer",
        "@absl",
        "@gtest",
    ],
)

fuzz_test(
    name = "vector_set_fuzz_test",
    srcs = ["vector_set_fuzz_test.cc"],
    corpus = [
        "corpus/vector_set_bit.bin",
        "corpus/vector_set_float_reduced.bin",
        "corpus/vector_set_int8.bin",
    ],
    deps = [
        ":vector_set",
        "//node/codec:rdb_writer",
        "//slots:check",
    ],
)

cc_library(
    name = "vector_filter",
    srcs = [
        "json_member.cc",
        "json_member.h",
        "vector_filter.cc",
        "vector_filter_parser.cc",
    ],
    hdrs = ["vector_filter.h"],
    deps = [
        "//node/resp:numbers",
        "@absl",
        "@nlohmann_json",
    ],
)

cc_test(
    name = "vector_filter_test",
    size = "small",
    srcs = ["vector_filter_test.cc"],
    deps = [
        ":vector_filter",
        "@gtest",
    ],
)

compile_in_groups()
