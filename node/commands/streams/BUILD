# The commands of streams.
load("//bazel:folder.bzl", "cc_folder")

cc_folder(
    name = "streams",
    deps = [
        "//node/commands/common",
        "//node/engine",
        "//node/registry",
        "//node/types",
        "//slots",
        "@absl",
    ],
)
