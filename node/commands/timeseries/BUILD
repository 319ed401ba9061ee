# The TS. commands.
load("//bazel:folder.bzl", "cc_folder")

cc_folder(
    name = "timeseries",
    deps = [
        "//node/commands/common",
        "//node/engine",
        "//node/registry",
        "//node/timeseries",
        "//slots",
        "@absl",
    ],
)
