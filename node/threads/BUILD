load("//bazel:folder.bzl", "cc_folder", "cc_tests")

cc_folder(
    name = "threads",
    deps = ["@absl"],
)

cc_tests(
    name = "unit_tests",
    deps = [":threads"],
)
