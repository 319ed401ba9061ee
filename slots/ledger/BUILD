# Who owns what, decided once: the replicated log of ownership changes.
load("//bazel:folder.bzl", "cc_folder", "cc_testing", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "ledger",
    deps = [
        "//slots",
        "@absl",
        "@xxhash",
    ],
)

cc_testing(
    name = "testing",
    deps = [
        ":ledger",
        "//gossip/sim",
        "@gtest",
    ],
)

SIMULATIONS = [
    "ledger_delivery_test.cc",
    "ledger_sim_test.cc",
    "slow_hosts_sim_test.cc",
]

cc_tests(
    name = "unit_tests",
    exclude = SIMULATIONS,
    data = glob(["corpus/protocol*.txt"]),
    deps = [
        ":ledger",
        ":testing",
        "//bazel:corpus",
        "@rapidcheck",
    ],
)

cc_tests(
    name = "simulations",
    size = "medium",
    srcs = SIMULATIONS,
    optimise = COLD,
    shard_counts = {
        "ledger_sim_test": 4,
    },
    deps = [
        ":ledger",
        ":testing",
    ],
)

fuzz_test(
    name = "ledger_fuzz_test",
    deps = [":ledger"],
)
