load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")
load("//gossip/sim:copts.bzl", "SIMULATED")

package(default_visibility = ["//node:__subpackages__"])

cc_library(
    name = "node_record",
    srcs = ["node_record.cc"],
    hdrs = ["node_record.h"],
    deps = [
        "//slots:host_port",
        "//slots:ids",
        "//slots:slot_map",
        "//slots:strings",
        "//slots/ledger:storage",
        "//slots/ledger:wire",
        "@absl",
    ],
)

cc_library(
    name = "agreed_secret",
    srcs = ["agreed_secret.cc"],
    hdrs = ["agreed_secret.h"],
    deps = [
        ":node_record",
        "//slots:strings",
        "//slots/ledger:storage",
        "@absl",
    ],
)

cc_test(
    name = "agreed_secret_test",
    size = "small",
    srcs = ["agreed_secret_test.cc"],
    deps = [
        ":agreed_secret",
        "@gtest",
    ],
)

cc_library(
    name = "secret_agreement",
    srcs = ["secret_agreement.cc"],
    hdrs = ["secret_agreement.h"],
    deps = [
        ":agreed_secret",
        ":join",
        ":node_record",
        "//node/acl:password",
        "//slots:ids",
        "//slots:strings",
        "//slots/ledger:view",
        "@absl",
    ],
)

cc_test(
    name = "secret_agreement_test",
    size = "small",
    srcs = ["secret_agreement_test.cc"],
    deps = [
        ":secret_agreement",
        "//slots:strings",
        "@absl",
        "@gtest",
    ],
)

cc_library(
    name = "join",
    srcs = [
        "join.cc",
        "questions.cc",
    ],
    hdrs = [
        "join.h",
        "questions.h",
    ],
    deps = [
        ":agreed_secret",
        ":node_record",
        "//slots:ids",
        "//slots:strings",
        "//slots/ledger:entry",
        "//slots/ledger:state",
        "//slots/ledger:view",
        "//slots/ledger:wire",
        "@absl",
    ],
)

cc_library(
    name = "library_replicator",
    srcs = [
        "library_replicator.cc",
        "library_store.cc",
    ],
    hdrs = [
        "library_replicator.h",
        "library_store.h",
    ],
    deps = [
        ":node_record",
        "//node/cluster/link:decision_status",
        "//node/cluster/link:library_digest",
        "//slots:ids",
        "//slots:strings",
        "//slots/ledger:entry",
        "//slots/ledger:storage",
        "//slots/ledger:view",
        "//slots/ledger:wire",
        "@absl",
    ],
)

cc_library(
    name = "control_io",
    srcs = ["control_io.cc"],
    hdrs = ["control_io.h"],
    deps = [
        ":agreed_secret",
        "//gossip/bus:transport",
        "//node/cluster/link:decision_status",
        "//node/cluster/link:library_digest",
        "//node/cluster/link:peer_fault",
        "//node/cluster/link:shared_config",
        "//slots:ids",
        "//slots:slot_map",
        "//slots/ledger:entry",
        "//slots/ledger:state",
        "@absl",
    ],
)

cc_library(
    name = "control_facts",
    srcs = ["control_facts.cc"],
    hdrs = ["control_facts.h"],
    deps = [
        ":control_io",
        "//gossip:machine",
        "//slots:ids",
        "//slots:slot_map",
        "//slots:strings",
        "//slots/ledger",
        "//slots/ledger:view",
        "@absl",
    ],
)

cc_library(
    name = "machine_sim",
    testonly = True,
    srcs = ["testing/machine_sim.cc"],
    hdrs = ["testing/machine_sim.h"],
    deps = [
        ":control_facts",
        "//slots:check",
        "//slots/ledger:state",
        "@absl",
    ],
)

cc_library(
    name = "failover_machine",
    srcs = ["failover_machine.cc"],
    hdrs = ["failover_machine.h"],
    deps = [
        ":control_facts",
        ":control_io",
        "//node/cluster/link:promotion",
        "//slots:strings",
        "//slots/ledger:entry",
        "//slots/ledger:state",
        "@absl",
    ],
)

cc_test(
    name = "failover_machine_sim_test",
    size = "small",
    srcs = ["failover_machine_sim_test.cc"],
    deps = [
        ":failover_machine",
        ":machine_sim",
        "@absl",
        "@gtest",
    ],
)

cc_library(
    name = "lease_machine",
    srcs = ["lease_machine.cc"],
    hdrs = ["lease_machine.h"],
    deps = [
        ":control_facts",
        ":control_io",
        "//slots:slot_map",
        "//slots:slot_set",
        "//slots/ledger:view",
        "@absl",
    ],
)

cc_test(
    name = "lease_machine_sim_test",
    size = "small",
    srcs = ["lease_machine_sim_test.cc"],
    deps = [
        ":lease_machine",
        ":machine_sim",
        "@absl",
        "@gtest",
    ],
)

cc_library(
    name = "peer_addresses",
    srcs = ["peer_addresses.cc"],
    hdrs = ["peer_addresses.h"],
    deps = [
        ":control_facts",
        ":control_io",
        ":node_record",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "member_search",
    srcs = ["member_search.cc"],
    hdrs = ["member_search.h"],
    deps = [
        ":control_facts",
        ":control_io",
        ":join",
        ":peer_addresses",
        "//slots:host_port",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "membership_machine",
    srcs = [
        "membership_answers.cc",
        "membership_logs.cc",
        "membership_machine.cc",
    ],
    hdrs = ["membership_machine.h"],
    deps = [
        ":control_facts",
        ":control_io",
        ":failover_machine",
        ":join",
        ":member_search",
        ":node_record",
        ":peer_addresses",
        "//slots:strings",
        "//slots/ledger",
        "//slots/ledger:protocol_in_use",
        "@absl",
    ],
)

cc_test(
    name = "membership_machine_sim_test",
    size = "small",
    srcs = ["membership_machine_sim_test.cc"],
    deps = [
        ":machine_sim",
        ":membership_machine",
        "@absl",
        "@gtest",
    ],
)

cc_library(
    name = "view_file",
    srcs = ["view_file.cc"],
    hdrs = ["view_file.h"],
    deps = [
        ":node_record",
        "//slots:strings",
        "//slots/ledger:map_codec",
        "//slots/ledger:storage",
        "//slots/ledger:view",
        "@absl",
    ],
)

cc_library(
    name = "stored_map",
    srcs = ["stored_map.cc"],
    hdrs = ["stored_map.h"],
    deps = [
        ":control_io",
        "//slots:slot_map",
        "//slots:strings",
        "//slots/ledger:entry",
        "//slots/ledger:view",
        "@absl",
    ],
)

cc_test(
    name = "stored_map_test",
    size = "small",
    srcs = ["stored_map_test.cc"],
    deps = [
        ":machine_sim",
        ":stored_map",
        "@gtest",
    ],
)

cc_library(
    name = "recovery_machine",
    srcs = [
        "recovery_machine.cc",
        "recovery_questions.cc",
    ],
    hdrs = [
        "recovery_machine.h",
        "recovery_questions.h",
    ],
    deps = [
        ":control_facts",
        ":control_io",
        ":node_record",
        "//gossip/bus:refusal",
        "//slots:ids",
        "//slots:strings",
        "//slots/ledger:standing",
        "//slots/ledger:wire",
        "@absl",
    ],
)

cc_library(
    name = "generation_guard",
    srcs = ["generation_guard.cc"],
    hdrs = ["generation_guard.h"],
    deps = ["@absl"],
)

cc_library(
    name = "incumbents",
    srcs = ["incumbents.cc"],
    hdrs = ["incumbents.h"],
    deps = [
        "//gossip/bus:transport",
        "//slots:ids",
        "@absl",
    ],
)

cc_library(
    name = "detour_frame",
    srcs = ["detour_frame.cc"],
    hdrs = ["detour_frame.h"],
    deps = [
        "//gossip/bus:transport",
        "//slots:ids",
        "//slots/ledger:wire",
        "@absl",
    ],
)

fuzz_test(
    name = "detour_frame_fuzz_test",
    srcs = ["detour_frame_fuzz_test.cc"],
    corpus = ["corpus/detour.bin"],
    deps = [
        ":detour_frame",
        "//slots:check",
    ],
)

cc_library(
    name = "detours",
    srcs = ["detours.cc"],
    hdrs = ["detours.h"],
    deps = [
        ":control_facts",
        ":detour_frame",
        "//gossip:members",
        "//gossip/bus:transport",
        "//slots:ids",
        "@absl",
    ],
)

cc_library(
    name = "peer_faults",
    srcs = ["peer_faults.cc"],
    hdrs = ["peer_faults.h"],
    deps = [
        ":control_facts",
        ":control_io",
        "//gossip/bus:transport",
        "//node/cluster/link:peer_fault",
        "//slots:ids",
        "//slots:slot_map",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "bus_secret",
    srcs = ["bus_secret.cc"],
    hdrs = ["bus_secret.h"],
    deps = [
        ":agreed_secret",
        ":control_facts",
        ":control_io",
        ":join",
        ":node_record",
        ":secret_agreement",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "bus_secret_test",
    size = "small",
    srcs = ["bus_secret_test.cc"],
    deps = [
        ":bus_secret",
        ":join",
        ":machine_sim",
        "@gtest",
    ],
)

cc_library(
    name = "replicated_libraries",
    srcs = ["replicated_libraries.cc"],
    hdrs = ["replicated_libraries.h"],
    deps = [
        ":control_facts",
        ":control_io",
        ":library_replicator",
        "//node/cluster/link:library_digest",
        "//slots/ledger:entry",
        "//slots/ledger:storage",
        "@absl",
    ],
)

cc_test(
    name = "replicated_libraries_test",
    size = "small",
    srcs = ["replicated_libraries_test.cc"],
    deps = [
        ":machine_sim",
        ":replicated_libraries",
        "//gossip/sim:disk",
        "//slots/ledger:log_disk_sim",
        "@gtest",
    ],
)

cc_library(
    name = "frame_router",
    srcs = ["frame_router.cc"],
    hdrs = ["frame_router.h"],
    deps = [
        ":control_facts",
        ":control_io",
        ":detour_frame",
        ":detours",
        ":generation_guard",
        ":incumbents",
        ":peer_faults",
        "//gossip:members",
        "//gossip/bus:transport",
        "//slots:ids",
        "@absl",
    ],
)

cc_test(
    name = "frame_router_test",
    size = "small",
    srcs = ["frame_router_test.cc"],
    deps = [
        ":detour_frame",
        ":frame_router",
        ":machine_sim",
        "@gtest",
    ],
)

cc_library(
    name = "picture_publisher",
    srcs = ["picture_publisher.cc"],
    hdrs = ["picture_publisher.h"],
    deps = [
        ":control_facts",
        ":control_io",
        ":failover_machine",
        ":stored_map",
        "//node/cluster/link:control_link",
        "//slots:slot_map",
        "//slots/ledger:view",
        "@absl",
    ],
)

cc_test(
    name = "picture_publisher_test",
    size = "small",
    srcs = ["picture_publisher_test.cc"],
    deps = [
        ":machine_sim",
        ":picture_publisher",
        "@gtest",
    ],
)

cc_library(
    name = "control_node",
    srcs = [
        "control_frames.cc",
        "control_ledger.cc",
        "control_node.cc",
        "control_publish.cc",
        "control_restart.cc",
    ],
    hdrs = ["control_node.h"],
    deps = [
        ":agreed_secret",
        ":bus_secret",
        ":config_replicator",
        ":control_facts",
        ":control_io",
        ":failover_machine",
        ":frame_router",
        ":generation_guard",
        ":join",
        ":lease_machine",
        ":membership_machine",
        ":node_record",
        ":peer_faults",
        ":picture_publisher",
        ":recovery_machine",
        ":replicated_libraries",
        ":stored_map",
        "//gossip:machine",
        "//gossip:members",
        "//gossip/bus:codec",
        "//gossip/bus:transport",
        "//node/cluster/link:control_link",
        "//node/cluster/link:library_digest",
        "//node/cluster/link:rotated_secret",
        "//slots:ids",
        "//slots:slot_map",
        "//slots:strings",
        "//slots/ledger",
        "//slots/ledger:ledger_driver",
        "//slots/ledger:storage",
        "@absl",
    ],
)

cc_library(
    name = "control_sim",
    testonly = True,
    srcs = [
        "testing/control_sim.cc",
        "testing/control_sim_addresses.cc",
        "testing/control_sim_check.cc",
        "testing/control_sim_folders.cc",
        "testing/control_sim_form.cc",
    ],
    hdrs = ["testing/control_sim.h"],
    copts = SIMULATED,
    deps = [
        ":control_node",
        ":incumbents",
        ":node_record",
        "//gossip/sim:chaos",
        "//gossip/sim:disk",
        "//gossip/sim:hosts",
        "//gossip/sim:network",
        "//gossip/sim:scheduler",
        "//slots:host_port",
        "//slots:strings",
        "//slots/ledger",
        "//slots/ledger:log_disk_sim",
        "//slots/ledger:map_codec",
        "//slots/ledger:state",
        "//slots/ledger:storage",
        "//slots/ledger:wire",
        "@absl",
    ],
)

cc_library(
    name = "synced_sim",
    testonly = True,
    srcs = ["testing/synced_sim.cc"],
    hdrs = ["testing/synced_sim.h"],
    copts = SIMULATED,
    deps = [
        ":control_sim",
        "//gossip/sim:network",
        "//gossip/sim:scheduler",
        "//node/cluster/link:promotion",
        "//node/cluster/serving:in_sync",
        "//node/replication:history",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "synced_sim_test",
    size = "medium",
    srcs = ["synced_sim_test.cc"],
    program = "simulations",
    shard_count = 4,
    deps = [
        ":synced_sim",
        "//gossip/sim:chaos",
        "//gossip/sim:scheduler",
        "//slots:strings",
        "@absl",
        "@gtest",
    ],
)

cc_library(
    name = "fault_search",
    testonly = True,
    srcs = ["testing/fault_search.cc"],
    hdrs = ["testing/fault_search.h"],
    copts = SIMULATED,
    deps = [
        ":synced_sim",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "fault_search_test",
    size = "medium",
    srcs = ["fault_search_test.cc"],
    program = "simulations",
    deps = [
        ":fault_search",
        "//gossip/sim:scheduler",
        "@gtest",
    ],
)

cc_test(
    name = "control_faults_test",
    size = "small",
    srcs = ["control_faults_test.cc"],
    program = "simulations",
    deps = [
        ":control_safety_fixture",
        "@gtest",
    ],
)

cc_test(
    name = "control_sim_test",
    size = "medium",
    srcs = ["control_sim_test.cc"],
    program = "simulations",
    shard_count = 4,
    deps = [
        ":control_sim",
        "//gossip/sim:chaos",
        "//gossip/sim:scheduler",
        "//node/cluster/link:promotion",
        "//slots:strings",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "control_scale_sim_test",
    size = "medium",
    srcs = ["control_scale_sim_test.cc"],
    copts = SIMULATED,
    program = "simulations",
    deps = [
        ":control_sim",
        "//slots:strings",
        "@absl",
        "@gtest",
    ],
)

# Takes its time; --test_output=all shows the figures.
cc_test(
    name = "control_scale_large_test",
    size = "enormous",
    srcs = ["control_scale_sim_test.cc"],
    copts = SIMULATED,
    env = {"SLOTMESH_SIM_NODES": "1000,2000"},
    program = "simulations",
    tags = ["manual"],
    deps = [
        ":control_sim",
        "//slots:strings",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "library_replicator_test",
    size = "small",
    srcs = ["library_replicator_test.cc"],
    deps = [
        ":library_replicator",
        "//gossip/sim:disk",
        "//node/cluster/testing:ids",
        "//slots:strings",
        "//slots/ledger:log_disk_sim",
        "@gtest",
    ],
)

fuzz_test(
    name = "library_replicator_fuzz_test",
    srcs = ["library_replicator_fuzz_test.cc"],
    corpus = ["corpus/keep_libraries.bin"],
    deps = [
        ":library_replicator",
        "//gossip/sim:disk",
        "//slots:check",
        "//slots/ledger:log_disk_sim",
    ],
)

cc_test(
    name = "control_libraries_test",
    size = "medium",
    srcs = ["control_libraries_test.cc"],
    program = "simulations",
    deps = [
        ":control_sim",
        "//node/resp:errors",
        "//slots:strings",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "node_record_test",
    size = "small",
    srcs = ["node_record_test.cc"],
    deps = [
        ":node_record",
        "//gossip/sim:disk",
        "//node/cluster/testing:ids",
        "//slots:strings",
        "//slots/ledger:log_disk_sim",
        "@gtest",
    ],
)

cc_test(
    name = "questions_test",
    size = "small",
    srcs = ["questions_test.cc"],
    deps = [
        ":join",
        "//node/cluster/testing:ids",
        "@gtest",
    ],
)

cc_test(
    name = "join_test",
    size = "small",
    srcs = ["join_test.cc"],
    deps = [
        ":join",
        "//node/cluster/testing:ids",
        "//slots/ledger:state",
        "@gtest",
    ],
)

cc_test(
    name = "control_addresses_sim_test",
    srcs = ["control_addresses_sim_test.cc"],
    size = "medium",
    program = "simulations",
    deps = [
        ":control_sim",
        "//gossip/sim:scheduler",
        "//slots:strings",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "member_search_test",
    size = "small",
    srcs = ["member_search_test.cc"],
    deps = [
        ":machine_sim",
        ":member_search",
        "//slots:strings",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "control_announce_test",
    size = "small",
    srcs = ["control_announce_test.cc"],
    deps = [
        ":control_sim",
        "//slots/ledger:view",
        "@absl",
        "@gtest",
    ],
)

cc_library(
    name = "control_safety_fixture",
    testonly = True,
    hdrs = ["testing/control_safety_fixture.h"],
    deps = [
        ":control_sim",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "control_memory_test",
    size = "medium",
    srcs = ["control_memory_test.cc"],
    program = "simulations",
    deps = [
        ":control_safety_fixture",
        "//gossip/sim:scheduler",
        "@gtest",
    ],
)

fuzz_test(
    name = "recovery_questions_fuzz_test",
    srcs = ["recovery_questions_fuzz_test.cc"],
    corpus = ["corpus/standing.bin"],
    deps = [
        ":recovery_machine",
        "//slots:check",
    ],
)

cc_test(
    name = "control_silence_test",
    size = "small",
    srcs = ["control_silence_test.cc"],
    deps = [
        ":control_safety_fixture",
        "@gtest",
    ],
)

cc_test(
    name = "databases_sim_test",
    size = "small",
    srcs = ["databases_sim_test.cc"],
    deps = [
        ":control_safety_fixture",
        "@gtest",
    ],
)

cc_test(
    name = "lost_data_sim_test",
    size = "small",
    srcs = ["lost_data_sim_test.cc"],
    program = "simulations",
    deps = [
        ":control_safety_fixture",
        "//gossip/sim:scheduler",
        "//node/cluster/policy:empty_primary",
        "//node/cluster/policy:lost_shard",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "control_safety_test",
    size = "small",
    srcs = ["control_safety_test.cc"],
    deps = [
        ":control_safety_fixture",
        "//slots:strings",
        "//slots/ledger:view",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "corpus_test",
    size = "small",
    srcs = ["corpus_test.cc"],
    data = glob(["corpus/protocol*.txt"]),
    deps = [
        ":config_file",
        ":config_questions",
        ":detour_frame",
        ":join",
        ":node_record",
        ":recovery_machine",
        "//bazel:corpus",
        "//gossip/sim:disk",
        "//node/cluster/link:library_digest",
        "//node/cluster/testing:ids",
        "//slots/ledger:log_disk_sim",
        "@gtest",
    ],
)

cc_library(
    name = "config_file",
    srcs = ["config_file.cc"],
    hdrs = ["config_file.h"],
    deps = [
        ":node_record",
        "//node/cluster/link:library_digest",
        "//node/cluster/link:shared_config",
        "//slots:check",
        "//slots:strings",
        "//slots/ledger:storage",
        "//slots/ledger:wire",
        "@absl",
    ],
)

cc_library(
    name = "config_questions",
    srcs = ["config_questions.cc"],
    hdrs = ["config_questions.h"],
    deps = [
        "//slots:slot_map",
        "//slots/ledger:entry",
        "//slots/ledger:wire",
        "@absl",
    ],
)

cc_library(
    name = "config_replicator",
    srcs = ["config_replicator.cc"],
    hdrs = ["config_replicator.h"],
    deps = [
        ":config_file",
        ":config_questions",
        ":control_facts",
        ":control_io",
        ":node_record",
        "//node/cluster/link:decision_status",
        "//node/cluster/link:library_digest",
        "//node/cluster/link:rotated_secret",
        "//slots:slot_map",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "control_config_test",
    size = "medium",
    srcs = ["control_config_test.cc"],
    program = "simulations",
    deps = [
        ":config_replicator",
        ":control_safety_fixture",
        "//gossip/sim:scheduler",
        "//slots:strings",
        "@gtest",
    ],
)

fuzz_test(
    name = "config_file_fuzz_test",
    srcs = ["config_file_fuzz_test.cc"],
    corpus = glob(["corpus/config_*.bin"]),
    deps = [
        ":config_file",
        ":config_questions",
        "//gossip/sim:disk",
        "//slots:check",
        "//slots/ledger:log_disk_sim",
        "//slots/ledger:wire",
    ],
)

cc_test(
    name = "config_file_test",
    size = "small",
    srcs = ["config_file_test.cc"],
    deps = [
        ":config_file",
        "//gossip/sim:disk",
        "//gossip/sim:scheduler",
        "//node/cluster/link:library_digest",
        "//node/cluster/testing:ids",
        "//slots:strings",
        "//slots/ledger:log_disk_sim",
        "@gtest",
    ],
)

compile_in_groups()
