# RESP2/RESP3 on bytes: requests in, replies out. Knows no commands and no sockets.
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//visibility:public"])

cc_library(
    name = "args",
    hdrs = ["args.h"],
    deps = ["@absl"],
)

cc_library(
    name = "owned_bytes",
    srcs = ["owned_bytes.cc"],
    hdrs = ["owned_bytes.h"],
    deps = ["//slots:check"],
)

cc_library(
    name = "request_text",
    srcs = ["request_text.cc"],
    hdrs = ["request_text.h"],
    deps = [
        ":args",
        ":numbers",
    ],
)

cc_library(
    name = "split_args",
    srcs = ["split_args.cc"],
    hdrs = ["split_args.h"],
)

cc_test(
    name = "split_args_test",
    size = "small",
    srcs = ["split_args_test.cc"],
    deps = [
        ":split_args",
        "@gtest",
    ],
)

cc_library(
    name = "numbers",
    srcs = ["numbers.cc"],
    hdrs = ["numbers.h"],
    deps = [
        ":split_args",
        "@absl",
    ],
)

cc_test(
    name = "numbers_test",
    size = "small",
    srcs = ["numbers_test.cc"],
    deps = [
        ":numbers",
        "@gtest",
    ],
)

cc_library(
    name = "string_buffer",
    srcs = ["string_buffer.cc"],
    hdrs = ["string_buffer.h"],
    deps = ["//slots:check"],
)

cc_library(
    name = "parser",
    srcs = [
        "parser.cc",
        "query_buffer.cc",
    ],
    hdrs = [
        "parser.h",
        "query_buffer.h",
    ],
    deps = [
        ":args",
        ":numbers",
        ":owned_bytes",
        ":split_args",
        ":string_buffer",
        "//slots:check",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "parser_test",
    size = "small",
    srcs = ["parser_test.cc"],
    deps = [
        ":parser",
        "@absl",
        "@gtest",
    ],
)

cc_library(
    name = "output_buffer",
    srcs = ["output_buffer.cc"],
    hdrs = ["output_buffer.h"],
    deps = [
        ":owned_bytes",
        "//slots:check",
        "@absl",
    ],
)

cc_test(
    name = "output_buffer_test",
    size = "small",
    srcs = ["output_buffer_test.cc"],
    deps = [
        ":output_buffer",
        "@absl",
        "@gtest",
    ],
)

cc_library(
    name = "errors",
    srcs = ["errors.cc"],
    hdrs = ["errors.h"],
    deps = [
        ":args",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "errors_test",
    size = "small",
    srcs = ["errors_test.cc"],
    deps = [
        ":errors",
        "@absl",
        "@gtest",
    ],
)

cc_library(
    name = "reply",
    srcs = ["reply.cc"],
    hdrs = ["reply.h"],
    deps = [
        ":errors",
        ":numbers",
        ":output_buffer",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "reply_test",
    size = "small",
    srcs = ["reply_test.cc"],
    deps = [
        ":errors",
        ":reply",
        "@absl",
        "@gtest",
    ],
)

cc_library(
    name = "reply_reader",
    srcs = ["reply_reader.cc"],
    hdrs = ["reply_reader.h"],
    deps = [
        ":numbers",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "reply_reader_test",
    size = "small",
    srcs = ["reply_reader_test.cc"],
    deps = [
        ":reply",
        ":reply_reader",
        "@absl",
        "@gtest",
    ],
)

fuzz_test(
    name = "parser_fuzz_test",
    srcs = ["parser_fuzz_test.cc"],
    corpus = [
        "corpus/big_request.bin",
        "corpus/requests.bin",
    ],
    runs = 5000,
    deps = [
        ":parser",
        "//slots:check",
    ],
)

fuzz_test(
    name = "reply_reader_fuzz_test",
    srcs = ["reply_reader_fuzz_test.cc"],
    corpus = ["corpus/replies.bin"],
    deps = [
        ":reply_reader",
        "//slots:check",
    ],
)

cc_binary(
    name = "resp_benchmark",
    srcs = ["resp_benchmark.cc"],
    deps = [
        ":output_buffer",
        ":parser",
        ":reply",
        "@benchmark",
    ],
)

cc_library(
    name = "glob",
    srcs = ["glob.cc"],
    hdrs = ["glob.h"],
)

cc_test(
    name = "glob_test",
    size = "small",
    srcs = ["glob_test.cc"],
    deps = [
        ":glob",
        "@gtest",
    ],
)

cc_library(
    name = "text_lines",
    srcs = ["text_lines.cc"],
    hdrs = ["text_lines.h"],
    deps = ["@absl"],
)

cc_test(
    name = "text_lines_test",
    size = "small",
    srcs = ["text_lines_test.cc"],
    deps = [
        ":text_lines",
        "@gtest",
    ],
)

cc_test(
    name = "request_text_test",
    size = "small",
    srcs = ["request_text_test.cc"],
    deps = [
        ":request_text",
        "//slots:strings",
        "@gtest",
    ],
)

compile_in_groups()
