# Failure detection, and the spreading of members' reports.
load("//bazel:folder.bzl", "cc_folder", "cc_program", "cc_testing", "cc_tests")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "gossip",
    deps = [
        "//slots",
        "@absl",
    ],
)

cc_testing(
    name = "testing",
    exclude = ["testing/budget_table.cc"],
    deps = [
        ":gossip",
        "//gossip/sim",
    ],
)

SIMULATIONS = [
    "chaos_sim_test.cc",
    "cluster_sim_test.cc",
    "scale_sim_test.cc",
]

cc_tests(
    name = "unit_tests",
    exclude = SIMULATIONS,
    deps = [
        ":gossip",
        "//gossip/sim",
    ],
)

cc_tests(
    name = "simulations",
    size = "medium",
    srcs = SIMULATIONS,
    optimise = COLD,
    deps = [
        ":gossip",
        ":testing",
    ],
)

cc_program(
    name = "budget_table",
    testonly = True,
    srcs = ["testing/budget_table.cc"],
    deps = [
        ":gossip",
        ":testing",
    ],
)
