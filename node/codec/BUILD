# Values as bytes: RDB encoding, DUMP payloads, checksums.
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//admin/import:__pkg__",
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "crc64",
    srcs = ["crc64.cc"],
    hdrs = ["crc64.h"],
    visibility = [
        "//admin/import:__pkg__",
        "//admin/restore:__pkg__",
        "//functions:__subpackages__",
        "//modules:__subpackages__",
        "//node:__subpackages__",
    ],
)

cc_test(
    name = "crc64_test",
    size = "small",
    srcs = ["crc64_test.cc"],
    deps = [
        ":crc64",
        "@gtest",
    ],
)

cc_library(
    name = "rdb_format",
    hdrs = [
        "key_place.h",
        "rdb_format.h",
    ],
)

cc_library(
    name = "rdb_header",
    srcs = ["rdb_header.cc"],
    hdrs = ["rdb_header.h"],
    deps = ["//node/resp:numbers"],
)

cc_library(
    name = "rdb_writer",
    srcs = ["rdb_writer.cc"],
    hdrs = ["rdb_writer.h"],
    visibility = [
        "//admin/import:__pkg__",
        "//admin/restore:__pkg__",
        "//functions:__subpackages__",
        "//modules:__subpackages__",
        "//node:__subpackages__",
    ],
    deps = [
        ":rdb_format",
        "//node/resp:numbers",
        "@absl",
        "@lzf",
    ],
)

cc_library(
    name = "rdb_reader",
    srcs = ["rdb_reader.cc"],
    hdrs = ["rdb_reader.h"],
    visibility = [
        "//admin/import:__pkg__",
        "//admin/restore:__pkg__",
        "//functions:__subpackages__",
        "//modules:__subpackages__",
        "//node:__subpackages__",
    ],
    deps = [
        ":lzf",
        ":rdb_format",
        "//node/resp:numbers",
        "//slots:check",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "key_metadata",
    srcs = ["key_metadata.cc"],
    hdrs = ["key_metadata.h"],
    visibility = [
        "//admin/import:__pkg__",
        "//admin/restore:__pkg__",
        "//functions:__subpackages__",
        "//modules:__subpackages__",
        "//node:__subpackages__",
    ],
    deps = [
        ":rdb_reader",
        ":type_id",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "key_metadata_test",
    size = "small",
    srcs = ["key_metadata_test.cc"],
    deps = [
        ":key_metadata",
        "@gtest",
    ],
)

cc_test(
    name = "rdb_codec_test",
    size = "small",
    srcs = ["rdb_codec_test.cc"],
    deps = [
        ":rdb_reader",
        ":rdb_writer",
        "@gtest",
    ],
)

cc_library(
    name = "dump",
    srcs = ["dump.cc"],
    hdrs = ["dump.h"],
    deps = [
        ":crc64",
        ":key_metadata",
        ":rdb_format",
        ":rdb_reader",
        ":rdb_writer",
        "//node/resp:errors",
        "//slots:check",
        "@absl",
    ],
)

cc_test(
    name = "dump_test",
    size = "small",
    srcs = ["dump_test.cc"],
    data = ["//e2e:peer_files"],
    deps = [
        ":crc64",
        ":dump",
        "//bazel:peer_data",
        "@absl",
        "@gtest",
        "@nlohmann_json",
    ],
)

fuzz_test(
    name = "rdb_fuzz_test",
    srcs = ["rdb_fuzz_test.cc"],
    corpus = [
        "corpus/int.bin",
        "corpus/lzf.bin",
    ],
    deps = [
        ":dump",
        ":rdb_reader",
        "//slots:check",
    ],
)

cc_binary(
    name = "codec_benchmark",
    srcs = ["codec_benchmark.cc"],
    deps = [
        ":crc64",
        ":dump",
        "@benchmark",
    ],
)

cc_library(
    name = "zipmap",
    srcs = ["zipmap.cc"],
    hdrs = ["zipmap.h"],
    deps = ["@absl"],
)

cc_test(
    name = "zipmap_test",
    size = "small",
    srcs = ["zipmap_test.cc"],
    deps = [
        ":zipmap",
        "@gtest",
    ],
)

cc_library(
    name = "lzf",
    srcs = ["lzf.cc"],
    hdrs = ["lzf.h"],
)

cc_test(
    name = "lzf_test",
    size = "small",
    srcs = ["lzf_test.cc"],
    deps = [
        ":lzf",
        "@gtest",
        "@lzf",
    ],
)

cc_library(
    name = "type_id",
    srcs = ["type_id.cc"],
    hdrs = ["type_id.h"],
    visibility = [
        "//admin/import:__pkg__",
        "//admin/restore:__pkg__",
        "//functions:__subpackages__",
        "//modules:__subpackages__",
        "//node:__subpackages__",
    ],
)

compile_in_groups()
