# Words, their stems, and their similarity.
load("//bazel:folder.bzl", "cc_folder")

cc_folder(
    name = "text",
    deps = [
        "@absl",
        "@stemmer",
        "@utf8proc",
    ],
)
