# What sketches and time series share: their allocations, and storing a value as a row of records.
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
