# What modules' background work stands on, apart from the C interface: lock, timers, descriptors.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")

cc_folder(
    name = "runtime",
    deps = [
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":runtime"],
)
