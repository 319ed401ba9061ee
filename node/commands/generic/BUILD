# The commands for keys of any type.
load("//bazel:folder.bzl", "cc_folder")

cc_folder(
    name = "generic",
    deps = [
        "//node/acl",
        "//node/codec",
        "//node/commands/common",
        "//node/engine",
        "//node/keyspace",
        "//node/registry",
        "//node/resp",
        "//node/stats",
        "//node/types",
        "//slots",
        "@absl",
    ],
)
