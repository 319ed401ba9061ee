# The queries of time series by label.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//node/commands/testing:scripts.bzl", "script_test")

cc_folder(
    name = "labels",
    deps = [
        "//node/commands/timeseries",
        "//node/engine",
        "//node/records",
        "//node/search/cluster",
        "//node/search/commands",
        "//node/search/local",
        "//node/timeseries",
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":labels",
        "//gossip/sim",
        "//node/search/commands:testing",
        "//node/timeseries:testing",
    ],
)

script_test(
    name = "timeseries_script_test",
    srcs = ["timeseries_script_test.cc"],
    scripts = glob(["scripts/*.script"]),
    deps = [
        ":labels",
        "//node/commands/generic",
        "//node/commands/strings",
    ],
)
