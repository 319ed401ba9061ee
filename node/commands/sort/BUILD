# SORT.
load("//bazel:folder.bzl", "cc_folder")

cc_folder(
    name = "sort",
    deps = [
        "//node/commands/common",
        "//node/commands/hashes",
        "//node/config",
        "//node/engine",
        "//node/registry",
        "//node/types",
        "//slots",
        "@absl",
    ],
)
