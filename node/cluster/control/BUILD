load("//bazel:folder.bzl", "cc_folder", "cc_testing", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "control",
    deps = [
        "//gossip",
        "//gossip/bus",
        "//node/acl",
        "//node/cluster/link",
        "//node/cluster/offers",
        "//slots",
        "//slots/ledger",
        "@absl",
    ],
)

cc_testing(
    name = "testing",
    deps = [
        ":control",
        "//gossip/sim",
        "//node/cluster/serving",
        "//node/replication",
        "//slots/ledger:testing",
        "@gtest",
    ],
)

SIMULATIONS = [
    "control_addresses_sim_test.cc",
    "control_config_test.cc",
    "control_disks_test.cc",
    "control_faults_test.cc",
    "control_libraries_test.cc",
    "control_memory_test.cc",
    "control_scale_sim_test.cc",
    "control_sim_test.cc",
    "control_star_test.cc",
    "fault_search_test.cc",
    "lost_data_sim_test.cc",
    "synced_sim_test.cc",
]

cc_tests(
    name = "unit_tests",
    exclude = SIMULATIONS,
    data = glob(["corpus/protocol*.txt"]),
    deps = [
        ":control",
        ":testing",
        "//bazel:corpus",
        "//node/cluster/testing",
    ],
)

cc_tests(
    name = "simulations",
    size = "medium",
    srcs = SIMULATIONS,
    optimise = COLD,
    shard_counts = {
        "control_sim_test": 4,
        "fault_search_test": 4,
        "synced_sim_test": 4,
    },
    deps = [
        ":control",
        ":testing",
        "//node/cluster/policy",
    ],
)

# Takes its time; --test_output=all shows the figures.
sh_test(
    name = "control_scale_large_test",
    size = "enormous",
    srcs = [":simulations"],
    args = ["--source=node/cluster/control/control_scale_sim_test.cc"],
    env = {"SLOTMESH_SIM_NODES": "1000,2000"},
    tags = ["manual"],
)

fuzz_test(
    name = "detour_frame_fuzz_test",
    corpus = ["corpus/detour.bin"],
    deps = [":control"],
)

fuzz_test(
    name = "library_replicator_fuzz_test",
    corpus = ["corpus/keep_libraries.bin"],
    deps = [
        ":control",
        "//gossip/sim",
        "//slots/ledger:testing",
    ],
)

fuzz_test(
    name = "recovery_questions_fuzz_test",
    corpus = ["corpus/standing.bin"],
    deps = [":control"],
)

fuzz_test(
    name = "config_file_fuzz_test",
    corpus = glob(["corpus/config_*.bin"]),
    deps = [
        ":control",
        "//gossip/sim",
        "//slots/ledger:testing",
    ],
)
