# Decides which requests this node may serve, and when their replies may leave.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//node:__subpackages__"])

cc_library(
    name = "request_needs",
    srcs = ["request_needs.cc"],
    hdrs = ["request_needs.h"],
    deps = [
        "//node/clients:client",
        "//node/dispatch:dispatcher",
        "//node/engine",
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
    hdrs = ["cluster_state.h"],
    deps = [
        ":request_needs",
        "//node/cluster/link:control_link",
        "//node/engine",
        "//node/resp:errors",
        "//slots:hash_slot",
        "//slots:open_slots",
        "//slots:redirect",
        "//slots:router",
        "//slots:slot_map",
        "//slots:slot_set",
        "//slots:strings",
        "//slots:whole_slots",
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
    name = "whole_keys",
    hdrs = ["whole_keys.h"],
    deps = [
        "//node/keyspace",
        "//slots:slot_set",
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
    name = "synced_writes",
    srcs = ["synced_writes.cc"],
    hdrs = ["synced_writes.h"],
    deps = [
        ":cluster_state",
        ":in_sync",
        "//node/engine",
        "//node/replication:replica_watcher",
        "//node/stats:log",
        "//slots:posted_tasks",
        "//slots:strings",
        "//slots/ledger:required_modules",
    ],
)

cc_library(
    name = "slot_release",
    srcs = ["slot_release.cc"],
    hdrs = ["slot_release.h"],
    deps = [
        ":cluster_state",
        "//node/engine",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "admission_test",
    size = "small",
    srcs = ["admission_test.cc"],
    deps = [
        "//node/cluster/migration/testing:move_world",
        "//node/commands/hyperloglog",
        "//node/dispatch:dispatcher",
        "//node/engine",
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

compile_in_groups()
