# ACL.
load("//bazel:folder.bzl", "cc_folder")

cc_folder(
    name = "acl",
    deps = [
        "//node/acl",
        "//node/commands/common",
        "//node/dispatch",
        "//node/engine",
        "//node/registry",
        "//node/resp",
        "//node/stats",
        "//slots",
        "@absl",
    ],
)
