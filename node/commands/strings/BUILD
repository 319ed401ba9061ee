# The commands of strings.
load("//bazel:folder.bzl", "cc_folder")
load("//bazel:optimisation.bzl", "HOTTEST")

cc_folder(
    name = "strings",
    optimise = HOTTEST,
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
