# The table of the built-in families that stand in for modules, and the test of their contract.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "extensions",
    optimise = COLD,
    deps = [
        "//node/engine",
        "//node/types",
    ],
)
