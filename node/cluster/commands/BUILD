# The handlers of CLUSTER.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//node:__subpackages__"])

cc_library(
    name = "served_ranges",
    srcs = ["served_ranges.cc"],
    hdrs = ["served_ranges.h"],
    visibility = ["//visibility:private"],
    deps = [
        "//slots:slot_map",
        "//slots:slot_set",
    ],
)

cc_library(
    name = "commands",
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
    deps = [
        ":served_ranges",
        "//node/cluster/link:control_link",
        "//node/cluster/link:decision_status",
        "//node/cluster/link:promotion",
        "//node/cluster/migration:migration_history",
        "//node/cluster/migration:slot_commands",
        "//node/cluster/migration:slot_handover",
        "//node/cluster/migration:slot_journal",
        "//node/cluster/policy:held_slots",
        "//node/cluster/policy:lost_shard",
        "//node/cluster/pubsub:forwarder",
        "//node/cluster/serving:cluster_state",
        "//node/cluster/serving:slot_release",
        "//node/cluster/serving:whole_keys",
        "//node/commands/common:key_scan",
        "//node/commands/common:scan_request",
        "//node/data:hash",
        "//node/engine",
        "//node/resp:errors",
        "//node/resp:numbers",
        "//node/stats:time_units",
        "//slots:database_text",
        "//slots:hash_slot",
        "//slots:redirect",
        "//slots:slot_tag",
        "//slots:strings",
        "//slots/ledger:required_modules",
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
        "//node/commands/migrate",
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
        ":commands",
        "//node/cluster/migration/testing:move_world",
        "//slots:strings",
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
