# The rows that describe commands, and the registry that finds them by name.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:optimisation.bzl", "HOTTEST")

cc_folder(
    name = "registry",
    optimise = HOTTEST,
    deps = [
        "//node/acl",
        "//node/resp",
        "//node/stats",
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":registry"],
)
