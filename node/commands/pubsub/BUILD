# The commands of Pub/Sub.
load("//bazel:folder.bzl", "cc_folder")

cc_folder(
    name = "pubsub",
    deps = [
        "//node/commands/common",
        "//node/engine",
        "//node/registry",
        "//node/resp",
        "//slots",
        "@absl",
    ],
)
