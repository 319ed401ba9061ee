# Nodes that move slots among each other in one process.
load("//bazel:groups.bzl", "cc_library", "compile_in_groups")

package(
    default_testonly = True,
    default_visibility = ["//node:__subpackages__"],
)

cc_library(
    name = "big_value_requests",
    hdrs = ["big_value_requests.h"],
    deps = [
        "//node/types:unix_millis",
        "//slots:strings",
    ],
)

cc_library(
    name = "fake_move_driver",
    hdrs = ["fake_move_driver.h"],
    deps = [
        "//node/cluster/migration:frames",
        "//node/cluster/migration:move_driver",
    ],
)

cc_library(
    name = "planned_move",
    srcs = ["planned_move.cc"],
    hdrs = ["planned_move.h"],
    deps = [
        ":move_world",
        "//node/cluster/migration:move_reporter",
        "//node/cluster/migration:records",
        "//node/codec:dump",
        "//slots:check",
        "//slots:hash_slot",
        "//slots:slot_map",
        "//slots/ledger:view",
    ],
)

cc_library(
    name = "move_writers",
    srcs = ["move_writers.cc"],
    hdrs = ["move_writers.h"],
    deps = [
        ":move_world",
        "//node/types:unix_millis",
        "//slots:slot_set",
        "@gtest",
    ],
)

cc_library(
    name = "move_world",
    srcs = ["move_world.cc"],
    hdrs = ["move_world.h"],
    deps = [
        "//node/cluster/commands",
        "//node/cluster/migration:migration_history",
        "//node/cluster/migration:migration_manager",
        "//node/cluster/serving:cluster_state",
        "//node/cluster/testing:fake_control_link",
        "//node/commands/generic",
        "//node/commands/hashes",
        "//node/commands/lists",
        "//node/commands/migrate",
        "//node/commands/server:digest",
        "//node/commands/sets",
        "//node/commands/streams",
        "//node/commands/strings",
        "//node/commands/testing:server_family",
        "//node/commands/testing:test_engine",
        "//node/commands/transactions",
        "//node/commands/zsets",
        "//node/keyspace:entry_codec",
        "//node/keyspace:sliced_reclaimer",
        "//node/snapshot",
        "//slots:check",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
