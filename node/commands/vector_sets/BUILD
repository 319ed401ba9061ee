# The commands of vector sets.
load("//bazel:folder.bzl", "cc_folder")

cc_folder(
    name = "vector_sets",
    deps = [
        "//node/commands/common",
        "//node/engine",
        "//node/registry",
        "//node/types",
        "//slots",
        "@absl",
    ],
)
