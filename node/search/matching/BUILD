# Finds and scores the documents that match a query.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")

cc_folder(
    name = "matching",
    deps = [
        "//node/data",
        "//node/search/indexes",
        "//node/search/parser",
        "//node/search/text",
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":matching"],
)
