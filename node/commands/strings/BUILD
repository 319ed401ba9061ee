# The commands of strings.
load("//bazel:folder.bzl", "cc_folder")

cc_folder(
    name = "strings",
    deps = [
        "//node/commands/common",
        "//node/data",
        "//node/engine",
        "//node/keyspace",
        "//node/registry",
        "//node/resp",
        "//slots",
        "@absl",
    ],
)
