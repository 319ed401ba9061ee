# Values as bytes: RDB encoding, DUMP payloads, checksums.
load("//bazel:folder.bzl", "cc_folder", "cc_program", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")

cc_folder(
    name = "codec",
    deps = [
        "//node/resp",
        "//slots",
        "@absl",
        "@lzf",
    ],
)

cc_tests(
    name = "unit_tests",
    data = ["//e2e:peer_files"],
    deps = [
        ":codec",
        "//bazel:peer_data",
        "@nlohmann_json",
    ],
)

fuzz_test(
    name = "rdb_fuzz_test",
    corpus = [
        "corpus/int.bin",
        "corpus/lzf.bin",
    ],
    deps = [":codec"],
)

cc_program(
    name = "codec_benchmark",
    srcs = ["codec_benchmark.cc"],
    deps = [
        ":codec",
        "@benchmark",
    ],
)
