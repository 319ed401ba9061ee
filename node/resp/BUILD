# RESP2/RESP3 on bytes: requests in, replies out. Knows no commands and no sockets.
load("//bazel:folder.bzl", "cc_folder", "cc_program", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:optimisation.bzl", "HOTTEST")

cc_folder(
    name = "resp",
    optimise = HOTTEST,
    deps = [
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":resp"],
)

fuzz_test(
    name = "parser_fuzz_test",
    corpus = [
        "corpus/big_request.bin",
        "corpus/requests.bin",
    ],
    runs = 5000,
    deps = [":resp"],
)

fuzz_test(
    name = "reply_reader_fuzz_test",
    corpus = ["corpus/replies.bin"],
    deps = [":resp"],
)

cc_program(
    name = "resp_benchmark",
    srcs = ["resp_benchmark.cc"],
    deps = [
        ":resp",
        "@benchmark",
    ],
)
