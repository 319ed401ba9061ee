# Slot moves: what the two ends say to each other, their step machines, and what drives them.
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//node:__subpackages__"])

cc_library(
    name = "frames",
    srcs = ["frames.cc"],
    hdrs = ["frames.h"],
    deps = [
        "//node/cluster/link:little_endian",
        "//slots:ids",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "records",
    srcs = ["records.cc"],
    hdrs = ["records.h"],
    deps = [
        "//node/cluster/link:little_endian",
        "//node/codec:crc64",
        "//node/codec:rdb_format",
        "//node/keyspace:entry",
        "//node/resp:args",
        "//slots:varint",
        "@absl",
    ],
)

cc_library(
    name = "entry_parts",
    srcs = ["entry_parts.cc"],
    hdrs = ["entry_parts.h"],
    deps = [
        ":records",
        "//node/codec:rdb_writer",
        "//node/keyspace:entry",
        "//node/keyspace:entry_codec",
        "//node/snapshot",
        "//node/types:load_value",
        "//node/types:value_type",
    ],
)

cc_library(
    name = "out_stream",
    srcs = ["out_stream.cc"],
    hdrs = ["out_stream.h"],
)

cc_library(
    name = "machines",
    srcs = [
        "source.cc",
        "target.cc",
    ],
    hdrs = [
        "source.h",
        "target.h",
    ],
    deps = [
        ":frames",
        ":out_stream",
        ":records",
        "//node/cluster/serving:cluster_state",
        "//slots:check",
        "//slots:strings",
        "//slots/ledger:entry",
        "//slots/ledger:view",
        "@absl",
    ],
)

cc_library(
    name = "staged_phase",
    hdrs = ["staged_phase.h"],
)

cc_test(
    name = "staged_phase_test",
    size = "small",
    srcs = ["staged_phase_test.cc"],
    deps = [
        ":migration_manager",
        ":records",
        ":slot_commands",
        ":staged_phase",
        ":staging",
        "//node/cluster/migration/testing:move_world",
        "//node/codec:dump",
        "//slots:hash_slot",
        "//slots:strings",
        "@gtest",
    ],
)

cc_library(
    name = "staging",
    srcs = [
        "staged_moves.cc",
        "staging.cc",
        "string_arrival.cc",
    ],
    hdrs = [
        "staged_moves.h",
        "staging.h",
        "string_arrival.h",
    ],
    deps = [
        ":machines",
        ":records",
        ":slot_journal",
        ":staged_phase",
        "//node/codec:dump",
        "//node/codec:rdb_reader",
        "//node/dispatch:dispatcher",
        "//node/engine",
        "//node/keyspace:entry_codec",
        "//node/persist:whole_databases",
        "//node/stats:log",
        "//node/types:load_value",
        "//node/types:module_values",
        "//node/types:value_loader",
        "//slots:hash_slot",
        "//slots:key_spec",
        "//slots:slot_map",
        "//slots:slot_set",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "migration_history",
    srcs = ["migration_history.cc"],
    hdrs = ["migration_history.h"],
    deps = [
        "//node/stats:latency_histogram",
        "//slots:check",
        "//slots:ids",
        "//slots:slot_set",
    ],
)

cc_library(
    name = "slot_journal",
    srcs = ["slot_journal.cc"],
    hdrs = ["slot_journal.h"],
    deps = [
        ":entry_parts",
        ":records",
        "//node/engine",
        "//node/keyspace",
        "//node/keyspace:entry_codec",
        "//slots:hash_slot",
        "//slots:slot_map",
        "//slots:slot_set",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "slot_commands",
    srcs = [
        "slot_command_runner.cc",
        "staged_command.cc",
    ],
    hdrs = [
        "slot_command_runner.h",
        "staged_command.h",
    ],
    deps = [
        ":slot_journal",
        ":staging",
        "//node/engine",
        "//node/persist:slot_commands",
        "//node/resp:errors",
        "//node/resp:numbers",
        "//node/stats:log",
        "//slots:hash_slot",
        "//slots:slot_set",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "slot_commands_test",
    size = "small",
    srcs = ["slot_commands_test.cc"],
    deps = [
        ":records",
        ":slot_commands",
        "//node/codec:dump",
        "//node/commands/generic",
        "//node/commands/strings",
        "//node/commands/testing:test_engine",
        "//slots:hash_slot",
        "@gtest",
    ],
)

cc_library(
    name = "move_driver",
    hdrs = ["move_driver.h"],
    deps = [
        "//slots:ids",
        "//slots/ledger:entry",
    ],
)

cc_library(
    name = "move_outcome",
    srcs = ["move_outcome.cc"],
    hdrs = ["move_outcome.h"],
    part = "manager",
    deps = [
        "//node/cluster/link:control_link",
        "//slots:slot_map",
        "//slots/ledger:view",
    ],
)

cc_test(
    name = "move_outcome_test",
    size = "small",
    srcs = ["move_outcome_test.cc"],
    deps = [
        ":move_outcome",
        "//node/cluster/migration/testing:planned_move",
        "@gtest",
    ],
)

cc_library(
    name = "move_reporter",
    srcs = ["move_reporter.cc"],
    hdrs = ["move_reporter.h"],
    part = "manager",
    deps = [
        ":migration_history",
        ":move_outcome",
        "//node/engine",
        "//node/resp:args",
        "//slots:ids",
        "//slots:slot_map",
        "//slots/ledger:view",
    ],
)

cc_test(
    name = "move_reporter_test",
    size = "small",
    srcs = ["move_reporter_test.cc"],
    deps = [
        ":move_reporter",
        "//node/cluster/migration/testing:planned_move",
        "@gtest",
    ],
)

cc_library(
    name = "slot_export",
    srcs = ["slot_export.cc"],
    hdrs = ["slot_export.h"],
    part = "manager",
    deps = [
        ":entry_parts",
        ":frames",
        ":machines",
        ":migration_history",
        ":move_driver",
        ":move_outcome",
        ":move_reporter",
        ":slot_journal",
        ":staged_phase",
        ":staging",
        "//node/cluster/serving:cluster_state",
        "//node/engine",
        "//node/journal",
        "//node/keyspace:entry_codec",
        "//node/snapshot",
        "//node/stats:log",
        "//node/stats:time_units",
        "//slots:check",
        "//slots:key_spec",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "slot_export_test",
    size = "small",
    srcs = ["slot_export_test.cc"],
    deps = [
        ":records",
        ":slot_export",
        "//node/cluster/migration/testing:fake_move_driver",
        "//node/cluster/migration/testing:planned_move",
        "//slots:strings",
        "@gtest",
    ],
)

cc_library(
    name = "slot_import",
    srcs = ["slot_import.cc"],
    hdrs = ["slot_import.h"],
    part = "manager",
    deps = [
        ":entry_parts",
        ":frames",
        ":machines",
        ":migration_history",
        ":move_driver",
        ":move_outcome",
        ":move_reporter",
        ":slot_journal",
        ":staged_phase",
        ":staging",
        "//node/cluster/serving:cluster_state",
        "//node/engine",
        "//node/stats:log",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "slot_import_test",
    size = "small",
    srcs = ["slot_import_test.cc"],
    deps = [
        ":slot_import",
        "//node/cluster/migration/testing:fake_move_driver",
        "//node/cluster/migration/testing:planned_move",
        "@gtest",
    ],
)

cc_library(
    name = "staged_recovery",
    srcs = ["staged_recovery.cc"],
    hdrs = ["staged_recovery.h"],
    part = "manager",
    deps = [
        ":move_outcome",
        ":slot_journal",
        ":staging",
        "//node/cluster/serving:cluster_state",
        "//node/engine",
        "//node/stats:log",
        "//slots:ids",
        "//slots:slot_map",
        "//slots:slot_set",
        "//slots:strings",
    ],
)

cc_test(
    name = "staged_recovery_test",
    size = "small",
    srcs = ["staged_recovery_test.cc"],
    deps = [
        ":staged_recovery",
        "//node/cluster/migration/testing:planned_move",
        "@gtest",
    ],
)

cc_library(
    name = "migration_manager",
    srcs = ["migration_manager.cc"],
    hdrs = [
        "migration_manager.h",
        "peer_outbox.h",
    ],
    part = "manager",
    deps = [
        ":entry_parts",
        ":frames",
        ":migration_history",
        ":move_driver",
        ":move_outcome",
        ":move_reporter",
        ":slot_export",
        ":slot_handover",
        ":slot_import",
        ":staged_recovery",
        ":staging",
        "//node/cluster/link:control_link",
        "//node/cluster/serving:cluster_state",
        "//node/dispatch:dispatcher",
        "//node/engine",
        "//node/journal",
        "//node/keyspace",
        "//node/resp:errors",
        "//node/snapshot",
        "//node/stats:log",
        "//node/stats:time_units",
        "//slots:check",
        "//slots:key_spec",
        "//slots:posted_tasks",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "move_sim_test",
    size = "medium",
    srcs = ["move_sim_test.cc"],
    copts = ["-O1"],
    program = "simulations",
    shard_count = 2,
    deps = [
        "//node/cluster/migration/testing:move_writers",
        "//slots:hash_slot",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "big_value_sim_test",
    size = "medium",
    srcs = ["big_value_sim_test.cc"],
    copts = ["-O1"],
    program = "simulations",
    deps = [
        "//node/cluster/migration/testing:big_value_requests",
        "//node/cluster/migration/testing:move_writers",
        "//slots:hash_slot",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "whole_move_test",
    size = "medium",
    srcs = ["whole_move_test.cc"],
    copts = ["-O1"],
    program = "simulations",
    deps = [
        ":entry_parts",
        ":records",
        "//node/cluster/migration/testing:big_value_requests",
        "//node/cluster/migration/testing:move_world",
        "//node/cluster/migration/testing:move_writers",
        "//node/engine",
        "//slots:hash_slot",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "entry_parts_test",
    size = "small",
    srcs = ["entry_parts_test.cc"],
    deps = [
        ":entry_parts",
        ":staging",
        "//node/cluster/migration/testing:big_value_requests",
        "//node/cluster/migration/testing:move_world",
        "//node/keyspace:entry_codec",
        "//node/keyspace:sliced_reclaimer",
        "//slots:hash_slot",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "crash_sim_test",
    size = "medium",
    srcs = ["crash_sim_test.cc"],
    copts = ["-O1"],
    program = "simulations",
    deps = [
        "//node/cluster/migration/testing:move_world",
        "//slots:hash_slot",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "safety_test",
    size = "medium",
    srcs = ["safety_test.cc"],
    program = "simulations",
    deps = [
        "//node/cluster/migration/testing:move_world",
        "//node/resp:errors",
        "//slots:hash_slot",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "waiting_clients_test",
    size = "small",
    srcs = ["waiting_clients_test.cc"],
    deps = [
        "//node/cluster/migration/testing:move_world",
        "//slots:hash_slot",
        "@gtest",
    ],
)

cc_test(
    name = "stream_test",
    size = "small",
    srcs = ["stream_test.cc"],
    deps = [
        ":frames",
        ":out_stream",
        ":records",
        "@gtest",
    ],
)

fuzz_test(
    name = "stream_fuzz_test",
    srcs = ["stream_fuzz_test.cc"],
    corpus = [
        "corpus/frame.bin",
        "corpus/records.bin",
        "corpus/values.bin",
    ],
    deps = [
        ":frames",
        ":records",
        "//node/codec:rdb_reader",
        "//node/types:load_value",
        "//slots:check",
    ],
)

cc_test(
    name = "machines_test",
    size = "small",
    srcs = ["machines_test.cc"],
    deps = [
        ":machines",
        "//gossip/bus:grpc_transport",
        "@gtest",
    ],
)

cc_test(
    name = "commands_test",
    size = "small",
    srcs = ["commands_test.cc"],
    deps = [
        "//node/cluster/migration/testing:move_world",
        "//slots:hash_slot",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "corpus_test",
    size = "small",
    srcs = ["corpus_test.cc"],
    data = glob(["corpus/protocol*.txt"]),
    deps = [
        ":frames",
        ":records",
        "//bazel:corpus",
        "@gtest",
    ],
)

cc_library(
    name = "slot_handover",
    srcs = ["slot_handover.cc"],
    hdrs = ["slot_handover.h"],
    deps = [
        ":frames",
        "//node/cluster/link:decision_status",
        "//node/cluster/serving:cluster_state",
        "//node/cluster/serving:slot_release",
        "//node/resp:errors",
        "//slots:posted_tasks",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
