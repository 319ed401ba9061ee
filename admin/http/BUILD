load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "http",
    optimise = COLD,
    deps = [
        "//node/tls",
        "//slots",
        "@absl",
        "@boost",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":http"],
)
