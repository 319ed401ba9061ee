load("//bazel:folder.bzl", "cc_folder", "cc_testing", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:proto.bzl", "cc_grpc_library")

cc_grpc_library(
    name = "bus_proto",
    srcs = ["bus.proto"],
)

cc_grpc_library(
    name = "gossip_proto",
    srcs = ["gossip.proto"],
)

cc_folder(
    name = "bus",
    deps = [
        ":bus_proto",
        ":gossip_proto",
        "//gossip",
        "//slots",
        "@absl",
        "@grpc",
        "@openssl",
    ],
)

cc_testing(
    name = "testing",
    deps = [":bus"],
)

cc_tests(
    name = "unit_tests",
    data = glob(["corpus/protocol*.txt"]),
    deps = [
        ":bus",
        ":testing",
        "//bazel:corpus",
    ],
)

fuzz_test(
    name = "codec_fuzz_test",
    deps = [":bus"],
)
