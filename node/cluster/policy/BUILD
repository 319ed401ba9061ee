# Changes of the cluster that a node proposes by itself, and the loss of a shard.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//node:__subpackages__"])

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
    name = "empty_primary",
    srcs = ["empty_primary.cc"],
    hdrs = ["empty_primary.h"],
    deps = [
        "//node/cluster/link:control_link",
        "//node/cluster/link:promotion",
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
        "//node/cluster/link:control_link",
        "//node/cluster/link:promotion",
        "//node/cluster/serving:cluster_state",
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

compile_in_groups()
