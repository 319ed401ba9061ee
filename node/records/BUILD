# The allocations of sketches and time series, and their stored form as a row of records.
load("//bazel:folder.bzl", "cc_folder")

cc_folder(
    name = "records",
    deps = [
        "//node/codec",
        "//node/data",
        "//node/types",
        "//slots",
        "@absl",
    ],
)
