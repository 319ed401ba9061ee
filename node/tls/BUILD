load("//bazel:folder.bzl", "cc_folder", "cc_tests")

cc_folder(
    name = "tls",
    deps = [
        "//node/config",
        "//slots",
        "@absl",
        "@openssl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":tls"],
)
