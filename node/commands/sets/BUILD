# The commands of sets.
load("//bazel:folder.bzl", "cc_folder")

cc_folder(
    name = "sets",
    deps = [
        "//node/commands/common",
        "//node/engine",
        "//node/registry",
        "//node/types",
        "//slots",
        "@absl",
    ],
)
