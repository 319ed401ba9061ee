# The commands that treat strings as bits.
load("//bazel:folder.bzl", "cc_folder")

cc_folder(
    name = "bitmaps",
    deps = [
        "//node/commands/common",
        "//node/data",
        "//node/engine",
        "//node/registry",
        "//node/resp",
        "//slots",
        "@absl",
    ],
)
