load("//bazel:folder.bzl", "cc_folder", "cc_tests")

cc_folder(
    name = "import",
    deps = [
        "//admin/resp",
        "//node/codec",
        "//node/resp",
        "//node/types",
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":import"],
)
