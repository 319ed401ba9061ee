# The commands of arrays.
load("//bazel:folder.bzl", "cc_folder")

cc_folder(
    name = "arrays",
    deps = [
        "//node/commands/common",
        "//node/engine",
        "//node/registry",
        "//node/types",
        "//slots",
        "@absl",
    ],
)
