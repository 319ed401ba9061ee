# A blocking client of a node's client port.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "resp",
    optimise = COLD,
    deps = [
        "//admin/repository",
        "//admin/view",
        "//node/resp",
        "//node/threads",
        "//node/tls",
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":resp"],
)
