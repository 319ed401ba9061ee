# Writes keys to their owners, for import, export and restore.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")

cc_folder(
    name = "writer",
    deps = [
        "//admin/resp",
        "//node/codec",
        "//node/resp",
        "//node/timeseries",
        "//node/types",
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":writer",
        "//node/timeseries:testing",
    ],
)
