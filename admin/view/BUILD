# What a member knows about its cluster, and the interface through which it is changed.
load("//bazel:folder.bzl", "cc_folder", "cc_testing", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "view",
    optimise = COLD,
    deps = [
        "//admin/load",
        "//node/cluster/link",
        "//node/config",
        "//node/resp",
        "//slots",
        "//slots/ledger",
        "@absl",
        "@nlohmann_json",
    ],
)

cc_testing(
    name = "testing",
    deps = [":view"],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":testing",
        ":view",
        "@rapidcheck",
    ],
)

fuzz_test(
    name = "health_report_fuzz_test",
    corpus = ["corpus/health_report.bin"],
    deps = [":view"],
)
