load("//bazel:folder.bzl", "cc_folder", "cc_testing", "cc_tests")

cc_folder(
    name = "import",
    deps = [
        "//admin/planning",
        "//admin/resp",
        "//admin/view",
        "//admin/writer",
        "//node/codec",
        "//node/data",
        "//node/extensions",
        "//node/json",
        "//node/persist",
        "//node/resp",
        "//node/search/parser",
        "//node/threads",
        "//node/timeseries",
        "//node/types",
        "//slots",
        "@absl",
    ],
)

cc_testing(
    name = "testing",
    deps = [":import"],
)

cc_tests(
    name = "unit_tests",
    deps = [":testing"],
)
