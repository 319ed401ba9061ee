# Contents that are too large for the ledger: storing them on a majority, and fetching them.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "offers",
    optimise = COLD,
    deps = [
        "//slots",
        "//slots/ledger",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":offers",
        "//gossip/sim",
    ],
)
