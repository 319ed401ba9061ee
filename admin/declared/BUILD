# A cluster that forms, repairs and scales itself to match cluster-primaries and cluster-replicas.
load("//bazel:folder.bzl", "cc_folder", "cc_testing", "cc_tests")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "declared",
    optimise = COLD,
    deps = [
        "//admin/diagnosis",
        "//admin/operations",
        "//admin/planning",
        "//admin/view",
        "//slots",
        "@absl",
    ],
)

cc_testing(
    name = "testing",
    deps = [
        ":declared",
        "//admin/view:testing",
        "@gtest",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":declared",
        ":testing",
        "//gossip/sim",
    ],
)
