# The answers that Sentinel clients get on the single port.
load("//bazel:folder.bzl", "cc_folder")

cc_folder(
    name = "sentinel",
    deps = [
        "//node/commands/common",
        "//node/commands/connection",
        "//node/commands/server",
        "//node/engine",
        "//node/registry",
        "//slots",
        "@absl",
    ],
)
