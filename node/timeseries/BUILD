# Time series: their samples, labels, rules and stored format.
load("//bazel:folder.bzl", "cc_folder", "cc_testing", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")

cc_folder(
    name = "timeseries",
    deps = [
        "//node/codec",
        "//node/data",
        "//node/records",
        "//node/types",
        "//slots",
        "@absl",
    ],
)

cc_testing(
    name = "testing",
    deps = [":timeseries"],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":testing",
        "//gossip/sim",
    ],
)

fuzz_test(
    name = "series_fuzz_test",
    corpus = glob(["corpus/*.bin"]),
    deps = [":testing"],
)

fuzz_test(
    name = "label_filter_fuzz_test",
    corpus = ["corpus/filter.txt"],
    deps = [":timeseries"],
)
