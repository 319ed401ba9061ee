# The commands of HyperLogLog.
load("//bazel:folder.bzl", "cc_folder")

cc_folder(
    name = "hyperloglog",
    deps = [
        "//node/commands/common",
        "//node/data",
        "//node/engine",
        "//node/keyspace",
        "//node/registry",
        "//slots",
        "@absl",
    ],
)
