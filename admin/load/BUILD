# The reports in which nodes describe their load and their cluster's events.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:optimisation.bzl", "COLD")
load("//bazel:proto.bzl", "cc_grpc_library")

cc_grpc_library(
    name = "reports_proto",
    srcs = ["reports.proto"],
    services = None,
)

cc_folder(
    name = "load",
    optimise = COLD,
    deps = [
        ":reports_proto",
        "//slots",
        "//slots/ledger",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    data = ["corpus/events.bin"],
    deps = [
        ":load",
        ":reports_proto",
        "//gossip/sim",
    ],
)

fuzz_test(
    name = "load_fuzz_test",
    corpus = glob(["corpus/*.bin"]),
    deps = [":load"],
)
