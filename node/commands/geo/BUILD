# The commands for places, which sorted sets store.
load("//bazel:folder.bzl", "cc_folder")

cc_folder(
    name = "geo",
    deps = [
        "//node/commands/zsets",
        "//node/data",
        "//node/engine",
        "//node/registry",
        "//node/types",
        "//slots",
        "@absl",
    ],
)
