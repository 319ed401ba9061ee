# The commands of JSON documents.
load("//bazel:folder.bzl", "cc_folder")

cc_folder(
    name = "json",
    deps = [
        "//node/commands/common",
        "//node/engine",
        "//node/json",
        "//node/registry",
        "//slots",
        "@absl",
    ],
)
