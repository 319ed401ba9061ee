# Changes of a cluster that take several steps.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "operations",
    optimise = COLD,
    deps = [
        "//admin/diagnosis",
        "//admin/load",
        "//admin/planning",
        "//admin/view",
        "//node/config",
        "//node/resp",
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":operations",
        "//admin/view:testing",
    ],
)
