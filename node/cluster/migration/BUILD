# Slot moves: what the two ends say to each other, their step machines, and what drives them.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "migration",
    deps = [
        "//node/cluster/link",
        "//node/cluster/serving",
        "//node/codec",
        "//node/dispatch",
        "//node/engine",
        "//node/journal",
        "//node/keyspace",
        "//node/persist",
        "//node/resp",
        "//node/snapshot",
        "//node/stats",
        "//node/types",
        "//slots",
        "//slots/ledger",
        "@absl",
    ],
)

SIMULATIONS = [
    "big_value_sim_test.cc",
    "crash_sim_test.cc",
    "move_sim_test.cc",
    "safety_test.cc",
    "whole_move_test.cc",
]

cc_tests(
    name = "unit_tests",
    exclude = SIMULATIONS,
    data = glob(["corpus/protocol*.txt"]),
    deps = [
        ":migration",
        "//bazel:corpus",
        "//node/cluster/migration/testing",
        "//node/commands/strings",
        "//node/commands/testing",
        "//node/keyspace:testing",
    ],
)

cc_tests(
    name = "simulations",
    size = "medium",
    srcs = SIMULATIONS,
    optimise = COLD,
    shard_counts = {
        "crash_sim_test": 3,
        "move_sim_test": 2,
    },
    deps = [
        ":migration",
        "//gossip/sim",
        "//node/cluster/migration/testing",
    ],
)

fuzz_test(
    name = "stream_fuzz_test",
    corpus = [
        "corpus/frame.bin",
        "corpus/records.bin",
        "corpus/values.bin",
    ],
    deps = [":migration"],
)
