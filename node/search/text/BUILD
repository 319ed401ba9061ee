# Words, their stems, and their similarity.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")

cc_folder(
    name = "text",
    deps = [
        "@absl",
        "@stemmer",
        "@utf8proc",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":text"],
)
