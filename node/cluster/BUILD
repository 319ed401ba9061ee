load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//node:__subpackages__"])

cc_library(
    name = "little_endian",
    hdrs = ["little_endian.h"],
    visibility = [
        "//functions:__subpackages__",
        "//node:__subpackages__",
    ],
    deps = ["//slots:varint"],
)

cc_library(
    name = "pubsub_tag",
    hdrs = ["pubsub_tag.h"],
    visibility = [
        "//functions:__subpackages__",
        "//node:__subpackages__",
    ],
)

cc_library(
    name = "library_digest",
    srcs = ["library_digest.cc"],
    hdrs = ["library_digest.h"],
    visibility = [
        "//functions:__subpackages__",
        "//node:__subpackages__",
    ],
    deps = [
        "//slots:ids",
        "@openssl",
    ],
)

cc_library(
    name = "peer_fault",
    hdrs = ["peer_fault.h"],
    visibility = [
        "//admin:__subpackages__",
        "//node:__subpackages__",
    ],
    deps = ["//slots:ids"],
)

cc_library(
    name = "request_needs",
    srcs = ["request_needs.cc"],
    hdrs = ["request_needs.h"],
    deps = [
        "//node/command:client",
        "//node/command:dispatcher",
        "//slots:key_spec",
        "//slots:router",
    ],
)

cc_library(
    name = "cluster_state",
    visibility = [
        "//functions:__subpackages__",
        "//node:__subpackages__",
    ],
    srcs = ["cluster_state.cc"],
    hdrs = [
        "cluster_state.h",
        "control_link.h",
        "peers.h",
    ],
    deps = [
        ":library_digest",
        ":peer_fault",
        ":request_needs",
        "//gossip:message",
        "//gossip/bus:transport",
        "//node/command:client",
        "//node/command:dispatcher",
        "//node/command:script_errors",
        "//node/resp:errors",
        "//slots:hash_slot",
        "//slots:ids",
        "//slots:key_spec",
        "//slots:open_slots",
        "//slots:redirect",
        "//slots:router",
        "//slots:slot_map",
        "//slots:slot_set",
        "//slots:strings",
        "//slots/ledger:entry",
        "//slots/ledger:view",
        "@absl",
    ],
)

cc_library(
    name = "in_sync",
    srcs = ["in_sync.cc"],
    hdrs = ["in_sync.h"],
    deps = [
        "//slots:check",
        "//slots/ledger:entry",
    ],
)

cc_test(
    name = "in_sync_test",
    size = "small",
    srcs = ["in_sync_test.cc"],
    deps = [
        ":in_sync",
        "@gtest",
    ],
)

cc_library(
    name = "held_slots",
    srcs = ["held_slots.cc"],
    hdrs = ["held_slots.h"],
    deps = [
        "//slots:slot_map",
        "//slots:slot_set",
        "//slots:strings",
        "//slots/ledger:entry",
        "//slots/ledger:view",
        "@absl",
    ],
)

cc_test(
    name = "held_slots_test",
    size = "small",
    srcs = ["held_slots_test.cc"],
    deps = [
        ":held_slots",
        "//node/cluster/testing:ids",
        "@gtest",
    ],
)

cc_library(
    name = "held_databases",
    srcs = ["held_databases.cc"],
    hdrs = ["held_databases.h"],
    deps = [
        "//slots:database_text",
        "//slots:slot_map",
        "//slots:slot_set",
        "//slots:strings",
        "//slots:whole_slots",
        "//slots/ledger:entry",
        "//slots/ledger:view",
        "@absl",
    ],
)

cc_test(
    name = "held_databases_test",
    size = "small",
    srcs = ["held_databases_test.cc"],
    deps = [
        ":held_databases",
        "//node/cluster/control:machine_sim",
        "@gtest",
    ],
)

cc_library(
    name = "whole_keys",
    hdrs = ["whole_keys.h"],
    deps = [
        "//node/keyspace",
        "//slots:slot_set",
    ],
)

cc_library(
    name = "emptied_shard",
    srcs = ["emptied_shard.cc"],
    hdrs = ["emptied_shard.h"],
    deps = [
        "//slots:slot_map",
        "//slots:strings",
        "//slots/ledger:entry",
        "//slots/ledger:view",
        "@absl",
    ],
)

cc_test(
    name = "emptied_shard_test",
    size = "small",
    srcs = ["emptied_shard_test.cc"],
    deps = [
        ":emptied_shard",
        "//node/cluster/testing:ids",
        "@gtest",
    ],
)

cc_library(
    name = "outage_log",
    srcs = ["outage_log.cc"],
    hdrs = ["outage_log.h"],
    deps = ["//slots:strings"],
)

cc_test(
    name = "outage_log_test",
    size = "small",
    srcs = ["outage_log_test.cc"],
    deps = [
        ":outage_log",
        "@gtest",
    ],
)

cc_library(
    name = "promotion",
    srcs = ["promotion.cc"],
    hdrs = ["promotion.h"],
    deps = [
        "//slots:slot_map",
        "//slots/ledger:entry",
        "//slots/ledger:view",
        "@absl",
    ],
)

cc_test(
    name = "promotion_test",
    size = "small",
    srcs = ["promotion_test.cc"],
    deps = [
        ":promotion",
        "//node/cluster/control:machine_sim",
        "@gtest",
    ],
)

cc_library(
    name = "empty_primary",
    srcs = ["empty_primary.cc"],
    hdrs = ["empty_primary.h"],
    deps = [
        ":cluster_state",
        ":promotion",
        "//slots:database_text",
        "//slots:strings",
        "//slots/ledger:entry",
    ],
)

cc_test(
    name = "empty_primary_test",
    size = "small",
    srcs = ["empty_primary_test.cc"],
    deps = [
        ":empty_primary",
        "//node/cluster/testing:picture_maker",
        "@gtest",
    ],
)

cc_library(
    name = "lost_shard",
    srcs = ["lost_shard.cc"],
    hdrs = ["lost_shard.h"],
    deps = [
        ":cluster_state",
        ":promotion",
        "//slots:strings",
        "//slots/ledger:entry",
        "@absl",
    ],
)

cc_test(
    name = "lost_shard_test",
    size = "small",
    srcs = ["lost_shard_test.cc"],
    deps = [
        ":lost_shard",
        "//node/cluster/testing:picture_maker",
        "@gtest",
    ],
)

cc_library(
    name = "replica_migration",
    srcs = ["replica_migration.cc"],
    hdrs = ["replica_migration.h"],
    deps = [
        "//slots:slot_map",
        "//slots/ledger:entry",
        "@absl",
    ],
)

cc_test(
    name = "replica_migration_test",
    size = "small",
    srcs = ["replica_migration_test.cc"],
    deps = [
        ":replica_migration",
        "//node/cluster/testing:ids",
        "@gtest",
    ],
)

cc_library(
    name = "synced_writes",
    srcs = ["synced_writes.cc"],
    hdrs = ["synced_writes.h"],
    deps = [
        ":cluster_state",
        ":in_sync",
        "//node/command:dispatcher",
        "//node/replication:replica_watcher",
        "//node/stats:log",
        "//slots:posted_tasks",
        "//slots:strings",
    ],
)

cc_library(
    name = "slot_release",
    srcs = ["slot_release.cc"],
    hdrs = ["slot_release.h"],
    deps = [
        ":cluster_state",
        "//node/command:dispatcher",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "slot_handover",
    srcs = ["slot_handover.cc"],
    hdrs = ["slot_handover.h"],
    part = "commands",
    deps = [
        ":cluster_state",
        ":slot_release",
        "//node/cluster/control:decision_status",
        "//node/cluster/migration:frames",
        "//node/resp:errors",
        "//slots:posted_tasks",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "cluster_commands",
    srcs = [
        "cluster_change.cc",
        "cluster_failover.cc",
        "cluster_migrations.cc",
        "cluster_propose.cc",
        "cluster_propose.h",
        "cluster_read.cc",
        "cluster_scan.cc",
        "cluster_setslot.cc",
        "cluster_slot_stats.cc",
        "cluster_staged.cc",
        "cluster_tasks.cc",
        "cluster_table.cc",
        "cluster_topology.cc",
    ],
    hdrs = [
        "cluster_failover.h",
        "cluster_family.h",
        "cluster_migrations.h",
    ],
    part = "commands",
    deps = [
        ":cluster_state",
        ":held_slots",
        ":lost_shard",
        ":promotion",
        ":slot_handover",
        ":slot_release",
        ":whole_keys",
        "//node/cluster/control:decision_status",
        "//node/cluster/migration:migration_history",
        "//node/cluster/migration:slot_commands",
        "//node/cluster/migration:slot_journal",
        "//node/cluster/pubsub:forwarder",
        "//node/command:dispatcher",
        "//node/commands:key_scan",
        "//node/commands:scan_request",
        "//node/data:hash",
        "//node/resp:errors",
        "//node/resp:numbers",
        "//node/stats:time_units",
        "//slots:database_text",
        "//slots:hash_slot",
        "//slots:redirect",
        "//slots:slot_tag",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "cluster_read_test",
    size = "small",
    srcs = ["cluster_read_test.cc"],
    deps = [
        "//node/cluster/migration/testing:move_world",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "cluster_scan_test",
    size = "small",
    srcs = ["cluster_scan_test.cc"],
    deps = [
        "//node/cluster/migration/testing:move_world",
        "//slots:hash_slot",
        "//slots:slot_tag",
        "//slots:strings",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "cluster_setslot_test",
    size = "small",
    srcs = ["cluster_setslot_test.cc"],
    deps = [
        "//node/cluster/migration/testing:move_world",
        "//slots:hash_slot",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "cluster_slot_stats_test",
    size = "small",
    srcs = ["cluster_slot_stats_test.cc"],
    deps = [
        "//node/cluster/migration/testing:move_world",
        "//slots:hash_slot",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "reshard_sim_test",
    size = "medium",
    srcs = ["reshard_sim_test.cc"],
    deps = [
        "//node/cluster/migration/testing:move_world",
        "//node/commands:migrate",
        "//node/resp:reply_reader",
        "//slots:hash_slot",
        "//slots:strings",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "cluster_forming_test",
    size = "small",
    srcs = ["cluster_forming_test.cc"],
    deps = [
        ":cluster_commands",
        "//node/cluster/migration/testing:move_world",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "admission_test",
    size = "small",
    srcs = ["admission_test.cc"],
    deps = [
        "//node/cluster/migration/testing:move_world",
        "//node/command:dispatcher",
        "//node/commands:hyperloglog",
        "//slots:hash_slot",
        "//slots:strings",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "cluster_state_test",
    size = "small",
    srcs = ["cluster_state_test.cc"],
    deps = [
        "//node/cluster/migration/testing:move_world",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "cluster_whole_slots_test",
    size = "small",
    srcs = ["cluster_whole_slots_test.cc"],
    deps = [
        "//node/cluster/migration/testing:move_world",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "cluster_leave_test",
    size = "small",
    srcs = ["cluster_leave_test.cc"],
    deps = [
        "//node/cluster/migration/testing:move_world",
        "//slots:hash_slot",
        "//slots:strings",
        "@gtest",
    ],
)

compile_in_groups()
