# The commands of the sketches.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//node/commands/testing:scripts.bzl", "script_test")

cc_folder(
    name = "sketches",
    deps = [
        "//node/commands/common",
        "//node/engine",
        "//node/registry",
        "//node/sketches",
        "//slots",
        "@absl",
    ],
)
