load("//bazel:folder.bzl", "cc_folder", "cc_tests")

cc_folder(
    name = "snapshot",
    deps = [
        "//node/data",
        "//node/journal",
        "//node/keyspace",
        "//node/types",
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    exclude = ["relocation_test.cc"],
    deps = [
        ":snapshot",
        "//node/journal:testing",
        "//node/keyspace:testing",
    ],
)

cc_tests(
    name = "relocation_tests",
    srcs = ["relocation_test.cc"],
    deps = [":snapshot"],
)
