# The commands of sorted sets.
load("//bazel:folder.bzl", "cc_folder")

cc_folder(
    name = "zsets",
    deps = [
        "//node/commands/common",
        "//node/engine",
        "//node/registry",
        "//node/types",
        "//slots",
        "@absl",
    ],
)
