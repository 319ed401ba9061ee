# Who owns what, decided once: the replicated log of ownership changes.
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")
load("//gossip/sim:copts.bzl", "SIMULATED")

package(default_visibility = ["//visibility:public"])

cc_library(
    name = "wire",
    srcs = ["wire.cc"],
    hdrs = ["wire.h"],
    copts = SIMULATED,
    deps = [
        "//slots:ids",
        "//slots:slot_set",
        "//slots:varint",
        "@absl",
        "@xxhash",
    ],
)

cc_library(
    name = "entry",
    srcs = [
        "entry.cc",
        "fields.h",
    ],
    hdrs = ["entry.h"],
    copts = SIMULATED,
    deps = [
        ":wire",
        "//slots:ids",
        "//slots:slot_map",
        "//slots:slot_set",
        "//slots:whole_slots",
        "@absl",
    ],
)

cc_library(
    name = "fields",
    hdrs = ["fields.h"],
    visibility = ["//visibility:private"],
    deps = [
        ":entry",
        ":wire",
    ],
)

cc_library(
    name = "view",
    srcs = ["view.cc"],
    hdrs = ["view.h"],
    copts = SIMULATED,
    deps = [
        ":entry",
        "//slots:slot_map",
        "//slots:whole_slots",
        "@absl",
    ],
)

cc_library(
    name = "protocol_in_use",
    hdrs = ["protocol_in_use.h"],
    deps = [
        ":entry",
        ":view",
        "//slots:tenant_libraries",
    ],
)

cc_library(
    name = "map_codec",
    srcs = ["map_codec.cc"],
    hdrs = ["map_codec.h"],
    copts = SIMULATED,
    deps = [
        ":fields",
        ":view",
        ":wire",
        "//slots:slot_map",
        "@absl",
    ],
)

cc_library(
    name = "refusal",
    hdrs = ["refusal.h"],
)

cc_library(
    name = "refusal_name",
    testonly = True,
    hdrs = ["testing/refusal_name.h"],
    visibility = ["//visibility:private"],
    deps = [":refusal"],
)

cc_library(
    name = "state",
    srcs = [
        "apply.cc",
        "apply.h",
        "state.cc",
        "state_config.cc",
        "state_databases.cc",
        "state_join.cc",
        "state_libraries.cc",
        "state_members.cc",
        "state_shards.cc",
        "state_slots.cc",
    ],
    hdrs = ["state.h"],
    copts = SIMULATED,
    deps = [
        ":entry",
        ":fields",
        ":map_codec",
        ":refusal",
        ":required_modules",
        ":view",
        ":wire",
        "//slots:check",
        "//slots:database_text",
        "//slots:host_port",
        "//slots:slot_map",
        "//slots:whole_slots",
        "@absl",
    ],
)

cc_library(
    name = "random_entries",
    testonly = True,
    srcs = ["testing/random_entries.cc"],
    hdrs = ["testing/random_entries.h"],
    copts = SIMULATED,
    visibility = ["//visibility:private"],
    deps = [
        ":entry",
        ":state",
        "@absl",
    ],
)

cc_test(
    name = "entry_test",
    size = "small",
    srcs = ["entry_test.cc"],
    deps = [
        ":entry",
        ":map_codec",
        ":random_entries",
        ":state",
        ":wire",
        "@gtest",
        "@rapidcheck",
    ],
)

cc_test(
    name = "state_libraries_test",
    size = "small",
    srcs = ["state_libraries_test.cc"],
    deps = [
        ":random_entries",
        ":refusal_name",
        ":state",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "state_labels_test",
    size = "small",
    srcs = ["state_labels_test.cc"],
    deps = [
        ":random_entries",
        ":refusal_name",
        ":state",
        "@absl",
        "@gtest",
    ],
)

cc_library(
    name = "state_fixture",
    testonly = True,
    hdrs = ["testing/state_fixture.h"],
    visibility = ["//visibility:private"],
    deps = [
        ":random_entries",
        ":refusal_name",
        ":state",
        "@gtest",
    ],
)

cc_test(
    name = "state_databases_test",
    size = "small",
    srcs = ["state_databases_test.cc"],
    deps = [
        ":state_fixture",
        "@gtest",
    ],
)

cc_test(
    name = "state_test",
    size = "small",
    srcs = ["state_test.cc"],
    deps = [
        ":random_entries",
        ":state",
        ":state_fixture",
        "@gtest",
    ],
)

cc_library(
    name = "raft",
    srcs = [
        "raft.cc",
        "raft_election.cc",
        "raft_log.cc",
        "raft_types.cc",
    ],
    hdrs = [
        "raft.h",
        "raft_log.h",
        "raft_types.h",
    ],
    copts = SIMULATED,
    deps = [
        ":entry",
        ":map_codec",
        ":wire",
        "//slots:check",
        "//slots:ids",
        "@absl",
    ],
)

cc_library(
    name = "storage",
    srcs = [
        "log_disk.cc",
        "storage.cc",
    ],
    hdrs = [
        "log_disk.h",
        "storage.h",
    ],
    copts = SIMULATED,
    deps = [
        ":entry",
        ":raft",
        ":wire",
        "//slots:check",
        "//slots:ids",
        "@absl",
    ],
)

cc_library(
    name = "voter_placement",
    srcs = ["voter_placement.cc"],
    hdrs = ["voter_placement.h"],
    copts = SIMULATED,
    deps = [
        "//slots:ids",
        "//slots:slot_map",
    ],
)

cc_library(
    name = "voter_policy",
    srcs = ["voter_policy.cc"],
    hdrs = ["voter_policy.h"],
    copts = SIMULATED,
    deps = [
        ":raft",
        ":voter_placement",
        "//slots:slot_map",
    ],
)

cc_library(
    name = "recent_changes",
    srcs = ["recent_changes.cc"],
    hdrs = ["recent_changes.h"],
    copts = SIMULATED,
    deps = ["//slots:slot_map"],
)

cc_test(
    name = "recent_changes_test",
    size = "small",
    srcs = ["recent_changes_test.cc"],
    deps = [
        ":recent_changes",
        "@gtest",
    ],
)

cc_library(
    name = "ledger_messages",
    srcs = ["ledger_messages.cc"],
    hdrs = ["ledger_messages.h"],
    copts = SIMULATED,
    visibility = ["//visibility:private"],
    deps = [
        ":entry",
        ":fields",
        ":map_codec",
        ":lease",
        ":raft",
        ":recent_changes",
        ":state",
        ":wire",
        "@absl",
    ],
)

cc_library(
    name = "lease",
    srcs = ["lease.cc"],
    hdrs = ["lease.h"],
    copts = SIMULATED,
    deps = [
        "//slots:ids",
        "@absl",
    ],
)

cc_library(
    name = "standing",
    srcs = ["standing.cc"],
    hdrs = ["standing.h"],
    deps = [
        ":raft",
        "//slots:ids",
    ],
)

cc_test(
    name = "standing_test",
    size = "small",
    srcs = ["standing_test.cc"],
    deps = [
        ":standing",
        "@gtest",
    ],
)

cc_library(
    name = "ledger",
    srcs = [
        "ledger.cc",
        "ledger_delivery.cc",
        "ledger_impl.h",
        "ledger_leases.cc",
        "ledger_recovery.cc",
        "ledger_peers.cc",
        "ledger_proposals.cc",
    ],
    hdrs = ["ledger.h"],
    copts = SIMULATED,
    deps = [
        ":entry",
        ":ledger_messages",
        ":lease",
        ":map_codec",
        ":protocol_in_use",
        ":raft",
        ":recent_changes",
        ":standing",
        ":state",
        ":voter_policy",
        ":wire",
        "//slots:check",
        "//slots:slot_map",
        "@absl",
    ],
)

cc_library(
    name = "ledger_driver",
    srcs = ["ledger_driver.cc"],
    hdrs = ["ledger_driver.h"],
    copts = SIMULATED,
    deps = [
        ":ledger",
        ":storage",
        "@absl",
    ],
)

cc_library(
    name = "log_disk_sim",
    testonly = True,
    hdrs = ["testing/log_disk_sim.h"],
    deps = [
        ":storage",
        "//gossip/sim:disk",
    ],
)

cc_library(
    name = "cluster_sim",
    testonly = True,
    srcs = ["testing/cluster_sim.cc"],
    hdrs = ["testing/cluster_sim.h"],
    copts = SIMULATED,
    visibility = ["//visibility:private"],
    deps = [
        ":ledger",
        ":ledger_driver",
        ":ledger_messages",
        ":random_entries",
        ":log_disk_sim",
        ":storage",
        ":voter_policy",
        "//gossip/sim:chaos",
        "//gossip/sim:disk",
        "//gossip/sim:hosts",
        "//gossip/sim:network",
        "//gossip/sim:scheduler",
        "//slots:check",
        "@absl",
    ],
)

cc_test(
    name = "ledger_delivery_test",
    size = "small",
    srcs = ["ledger_delivery_test.cc"],
    copts = SIMULATED,
    program = "simulations",
    deps = [
        ":cluster_sim",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "ledger_sim_test",
    size = "medium",
    srcs = ["ledger_sim_test.cc"],
    copts = SIMULATED,
    program = "simulations",
    shard_count = 4,
    deps = [
        ":cluster_sim",
        "//gossip/sim:chaos",
        "//gossip/sim:scheduler",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "slow_hosts_sim_test",
    size = "small",
    srcs = ["slow_hosts_sim_test.cc"],
    copts = SIMULATED,
    program = "simulations",
    deps = [
        ":cluster_sim",
        "//gossip/sim:scheduler",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "lease_test",
    size = "small",
    srcs = ["lease_test.cc"],
    deps = [
        ":lease",
        "//gossip/sim:hosts",
        "@gtest",
    ],
)

cc_test(
    name = "storage_test",
    size = "small",
    srcs = ["storage_test.cc"],
    deps = [
        ":random_entries",
        ":log_disk_sim",
        ":storage",
        "@gtest",
    ],
)

cc_test(
    name = "voter_policy_test",
    size = "small",
    srcs = ["voter_policy_test.cc"],
    deps = [
        ":random_entries",
        ":voter_policy",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "raft_test",
    size = "small",
    srcs = ["raft_test.cc"],
    deps = [
        ":raft",
        ":random_entries",
        "//gossip/sim:scheduler",
        "@gtest",
    ],
)

cc_test(
    name = "ledger_test",
    size = "small",
    srcs = ["ledger_test.cc"],
    deps = [
        ":ledger",
        ":ledger_messages",
        ":cluster_sim",
        ":wire",
        "@gtest",
    ],
)

fuzz_test(
    name = "ledger_fuzz_test",
    srcs = ["ledger_fuzz_test.cc"],
    deps = [
        ":entry",
        ":ledger_messages",
        ":map_codec",
        ":raft",
        ":state",
        ":wire",
        "//slots:check",
    ],
)

cc_test(
    name = "corpus_test",
    size = "small",
    srcs = ["corpus_test.cc"],
    data = glob(["corpus/protocol*.txt"]),
    deps = [
        ":ledger_messages",
        ":log_disk_sim",
        ":map_codec",
        ":random_entries",
        ":state",
        ":storage",
        ":wire",
        "//bazel:corpus",
        "//gossip/sim:disk",
        "@gtest",
    ],
)

cc_library(
    name = "required_modules",
    srcs = ["required_modules.cc"],
    hdrs = ["required_modules.h"],
    deps = [
        ":view",
        "@absl",
    ],
)

cc_test(
    name = "state_config_test",
    size = "small",
    srcs = ["state_config_test.cc"],
    deps = [
        ":map_codec",
        ":protocol_in_use",
        ":required_modules",
        ":state_fixture",
        "@gtest",
    ],
)

compile_in_groups()
