# Derives findings from a view of the cluster. Pure functions.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "diagnosis",
    optimise = COLD,
    deps = [
        "//admin/planning",
        "//admin/view",
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    data = ["//:docs/operating/outages.md"],
    deps = [
        ":diagnosis",
        "//admin/view:testing",
    ],
)
