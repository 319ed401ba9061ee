# The places that hold backups: a folder, or a bucket of S3.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "store",
    optimise = COLD,
    deps = [
        "//admin/http",
        "//admin/view",
        "//node/persist",
        "//node/resp",
        "//slots",
        "@absl",
        "@boost",
        "@openssl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":store"],
)
