# How a member finds, explains, stores and exchanges the events of its cluster.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "events",
    optimise = COLD,
    deps = [
        "//admin/load",
        "//admin/view",
        "//functions/engine",
        "//node/cluster/control",
        "//node/cluster/link",
        "//node/cluster/serving",
        "//node/cluster/shared",
        "//node/config",
        "//node/engine",
        "//node/threads",
        "//slots",
        "//slots/ledger",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":events",
        "//admin/view:testing",
        "//gossip/sim",
        "//node/cluster/testing",
        "//node/commands/testing",
        "//node/engine:testing",
    ],
)
