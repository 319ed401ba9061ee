# Derives findings from a view of the cluster. Pure functions.
load("//bazel:groups.bzl", "QUICK_TO_COMPILE", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//admin:__subpackages__"])

cc_library(
    name = "finding",
    srcs = ["finding.cc"],
    hdrs = ["finding.h"],
    visibility = ["//visibility:public"],
    deps = [
        "//slots:ids",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "check",
    srcs = [
        "check.cc",
        "check_backup.cc",
        "check_config.cc",
        "check_ledger.cc",
        "check_members.cc",
        "check_modules.cc",
        "check_parts.h",
        "check_peers.cc",
        "check_placement.cc",
        "check_service.cc",
        "check_shards.cc",
        "check_slots.cc",
        "check_standalone.cc",
        "check_words.cc",
    ],
    hdrs = [
        "check.h",
        "check_standalone.h",
    ],
    visibility = ["//visibility:public"],
    deps = [
        ":finding",
        ":shard_health",
        "//admin/view:cluster_view",
        "//admin/view:health_report",
        "//admin/view:info_fields",
        "//admin/view:ownership_text",
        "//admin/view:plain_text",
        "//admin/view:voters",
        "//slots:slot_map",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "check_peers_test",
    size = "small",
    srcs = ["check_peers_test.cc"],
    deps = [
        ":check",
        "//admin/view:test_view",
        "@gtest",
    ],
)

cc_test(
    name = "check_test",
    size = "small",
    srcs = ["check_test.cc"],
    data = ["//:docs/operating/outages.md"],
    deps = [
        ":check",
        "//admin/view:test_view",
        "//slots:strings",
        "@gtest",
    ],
)

cc_library(
    name = "shard_health",
    srcs = ["shard_health.cc"],
    hdrs = ["shard_health.h"],
    deps = [
        "//admin/planning:plan",
        "//admin/view:cluster_view",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups(copts = QUICK_TO_COMPILE)
