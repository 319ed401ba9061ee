# The commands of hashes, and the expiry of their fields.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:optimisation.bzl", "HOTTEST")

cc_folder(
    name = "hashes",
    optimise = HOTTEST,
    deps = [
        "//node/commands/common",
        "//node/engine",
        "//node/registry",
        "//node/resp",
        "//node/types",
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":hashes",
        "//node/commands/generic",
        "//node/commands/strings",
        "//node/commands/testing",
    ],
)
