# The metrics and the health texts, with the alerts and the dashboard that use them.
load("//bazel:folder.bzl", "cc_folder", "cc_testing", "cc_tests")
load("//bazel:optimisation.bzl", "COLD")

exports_files(["alerts.yml"])

cc_folder(
    name = "monitoring",
    optimise = COLD,
    deps = [
        "//admin/diagnosis",
        "//admin/view",
        "//gossip/bus",
        "//slots",
        "@prometheus",
    ],
)

cc_testing(
    name = "testing",
    deps = [":monitoring"],
)

cc_tests(
    name = "unit_tests",
    data = [
        "alerts.yml",
        "dashboard.json",
    ],
    deps = [
        ":monitoring",
        ":testing",
        "//admin/view:testing",
    ],
)
