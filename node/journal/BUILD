load("//bazel:folder.bzl", "cc_folder", "cc_testing", "cc_tests")

cc_folder(
    name = "journal",
    deps = [
        "//node/resp",
        "//slots",
        "@absl",
    ],
)

cc_testing(
    name = "testing",
    deps = [":journal"],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":journal",
        ":testing",
    ],
)
