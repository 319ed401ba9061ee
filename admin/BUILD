load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:groups.bzl", "QUICK_TO_COMPILE", "cc_library", "cc_test", "compile_in_groups")
load("//bazel:proto.bzl", "cc_grpc_library")

package(default_visibility = ["//admin:__subpackages__"])

cc_grpc_library(
    name = "admin_proto",
    srcs = ["admin.proto"],
)

cc_library(
    name = "health_report",
    srcs = ["health_report.cc"],
    hdrs = ["health_report.h"],
    visibility = ["//visibility:public"],
    deps = [
        "//node/cluster:peer_fault",
        "//slots:ids",
        "//slots/ledger:wire",
        "@absl",
    ],
)

cc_test(
    name = "health_report_test",
    size = "small",
    srcs = ["health_report_test.cc"],
    deps = [
        ":health_report",
        "//gossip:message",
        "@gtest",
    ],
)

fuzz_test(
    name = "health_report_fuzz_test",
    srcs = ["health_report_fuzz_test.cc"],
    corpus = ["corpus/health_report.bin"],
    deps = [
        ":health_report",
        "//slots:check",
    ],
)

cc_library(
    name = "cluster_view",
    srcs = ["cluster_view.cc"],
    hdrs = ["cluster_view.h"],
    visibility = ["//visibility:public"],
    deps = [
        ":health_report",
        "//slots:ids",
        "//slots:slot_map",
        "//slots:slot_set",
        "//slots:strings",
        "//slots:whole_slots",
        "@absl",
    ],
)

cc_library(
    name = "voters",
    srcs = ["voters.cc"],
    hdrs = ["voters.h"],
    visibility = ["//admin:__subpackages__"],
    deps = [
        ":cluster_view",
        "//slots/ledger:voter_placement",
        "//slots/ledger:voter_policy",
    ],
)

cc_library(
    name = "cluster_control",
    hdrs = ["cluster_control.h"],
    visibility = ["//visibility:public"],
    deps = [
        ":cluster_view",
        "//slots:ids",
        "//slots:slot_map",
        "//slots:slot_set",
        "//slots:whole_slots",
        "@absl",
    ],
)

cc_library(
    name = "urgent_control",
    hdrs = ["urgent_control.h"],
    visibility = ["//visibility:public"],
    deps = [
        ":cluster_view",
        "@absl",
    ],
)

cc_library(
    name = "plan",
    srcs = ["plan.cc"],
    hdrs = ["plan.h"],
    deps = [
        "//slots:check",
        "//slots:ids",
        "//slots:slot_map",
        "//slots:slot_set",
        "//slots:strings",
        "//slots:whole_slots",
        "@absl",
    ],
)

cc_library(
    name = "database_plan",
    srcs = ["database_plan.cc"],
    hdrs = ["database_plan.h"],
    deps = [
        ":plan",
        "//slots:ids",
        "//slots:slot_map",
        "//slots:whole_slots",
        "@absl",
    ],
)

cc_test(
    name = "database_plan_test",
    size = "small",
    srcs = ["database_plan_test.cc"],
    deps = [
        ":database_plan",
        ":testing",
        "//gossip/sim:scheduler",
        "//slots:strings",
        "@gtest",
    ],
)

cc_library(
    name = "ownership_text",
    srcs = ["ownership_text.cc"],
    hdrs = ["ownership_text.h"],
    deps = [
        ":cluster_view",
        "//slots:database_text",
        "//slots:slot_set",
        "//slots:strings",
        "//slots:whole_slots",
        "@absl",
    ],
)

cc_library(
    name = "plain_text",
    srcs = ["plain_text.cc"],
    hdrs = ["plain_text.h"],
    part = "text",
    deps = ["@absl"],
)

cc_test(
    name = "plain_text_test",
    size = "small",
    srcs = ["plain_text_test.cc"],
    deps = [
        ":plain_text",
        "@gtest",
        "@nlohmann_json",
        "@rapidcheck",
    ],
)

cc_library(
    name = "wire_text",
    srcs = ["wire_text.cc"],
    hdrs = ["wire_text.h"],
    part = "text",
    deps = [
        ":plain_text",
        "@protobuf",
    ],
)

cc_test(
    name = "wire_text_test",
    size = "small",
    srcs = ["wire_text_test.cc"],
    deps = [
        ":admin_proto",
        ":wire_text",
        "@gtest",
    ],
)

cc_library(
    name = "wire_names",
    hdrs = ["wire_names.h"],
    deps = [
        ":admin_proto",
        "//slots:whole_slots",
    ],
)

cc_library(
    name = "wire_finding",
    hdrs = ["wire_finding.h"],
    deps = [
        ":admin_proto",
        ":finding",
    ],
)

cc_library(
    name = "testing",
    testonly = True,
    hdrs = ["testing.h"],
    deps = [
        "//slots:check",
        "//slots:ids",
        "//slots:slot_map",
        "//slots:slot_set",
    ],
)

cc_test(
    name = "plan_test",
    size = "small",
    srcs = ["plan_test.cc"],
    deps = [
        ":plan",
        ":testing",
        "@gtest",
        "@rapidcheck",
    ],
)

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
        "check_ledger.cc",
        "check_members.cc",
        "check_modules.cc",
        "check_parts.h",
        "check_peers.cc",
        "check_placement.cc",
        "check_service.cc",
        "check_shards.cc",
        "check_slots.cc",
        "check_words.cc",
    ],
    hdrs = ["check.h"],
    visibility = ["//visibility:public"],
    deps = [
        ":cluster_view",
        ":finding",
        ":ownership_text",
        ":shard_health",
        ":voters",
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
        ":test_view",
        "@gtest",
    ],
)

cc_library(
    name = "test_view",
    testonly = True,
    hdrs = ["test_view.h"],
    deps = [
        ":cluster_view",
        ":testing",
    ],
)

cc_test(
    name = "check_test",
    size = "small",
    srcs = ["check_test.cc"],
    data = ["OUTAGES.md"],
    deps = [
        ":check",
        ":test_view",
        "//slots:strings",
        "@gtest",
    ],
)

cc_library(
    name = "member_name",
    srcs = ["member_name.cc"],
    hdrs = ["member_name.h"],
    deps = ["@absl"],
)

cc_test(
    name = "member_name_test",
    size = "small",
    srcs = ["member_name_test.cc"],
    deps = [
        ":member_name",
        "@absl",
        "@gtest",
    ],
)

cc_library(
    name = "shard_health",
    srcs = ["shard_health.cc"],
    hdrs = ["shard_health.h"],
    deps = [
        ":cluster_view",
        ":plan",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "peer_calls",
    srcs = ["peer_calls.cc"],
    hdrs = ["peer_calls.h"],
    part = "server",
    visibility = ["//node/app:__pkg__"],
    deps = [
        ":admin_proto",
        ":cluster_control",
        "//admin/cli:client",
        "//admin/declared:standing",
        "//gossip/bus:auth",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "operations",
    srcs = [
        "database_operations.cc",
        "member_operations.cc",
        "operations.cc",
    ],
    hdrs = ["operations.h"],
    deps = [
        ":check",
        ":cluster_control",
        ":database_plan",
        ":member_name",
        ":ownership_text",
        ":plan",
        ":shard_health",
        ":voters",
        "//slots:database_text",
        "//slots:slot_map",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "fake_control",
    testonly = True,
    hdrs = ["fake_control.h"],
    deps = [
        ":cluster_control",
        ":testing",
        "//slots/ledger:voter_placement",
        "//slots/ledger:voter_policy",
        "@absl",
    ],
)

cc_test(
    name = "outage_operations_test",
    size = "small",
    srcs = ["outage_operations_test.cc"],
    deps = [
        ":fake_control",
        ":operations",
        "@gtest",
    ],
)

cc_test(
    name = "database_operations_test",
    size = "small",
    srcs = ["database_operations_test.cc"],
    deps = [
        ":fake_control",
        ":operations",
        "@gtest",
    ],
)

cc_test(
    name = "operations_test",
    size = "small",
    srcs = ["operations_test.cc"],
    deps = [
        ":check",
        ":fake_control",
        ":operations",
        "@gtest",
    ],
)

cc_library(
    name = "wire",
    srcs = ["wire.cc"],
    hdrs = ["wire.h"],
    part = "server",
    deps = [
        ":admin_proto",
        ":check",
        ":cluster_control",
        ":operations",
        ":urgent_control",
        ":wire_finding",
        ":wire_names",
        "//admin/declared:standing",
    ],
)

cc_library(
    name = "service",
    srcs = [
        "planned_stop.h",
        "service.cc",
    ],
    hdrs = ["service.h"],
    part = "server",
    visibility = ["//visibility:public"],
    deps = [
        ":admin_proto",
        ":check",
        ":cluster_control",
        ":operations",
        ":ownership_text",
        ":urgent_control",
        ":wire",
        ":wire_names",
        ":wire_text",
        "//gossip/bus:auth",
        "//gossip/bus:grpc_call",
        "//gossip/bus:transport",
        "//slots:strings",
        "@absl",
        "@grpc",
    ],
)

cc_library(
    name = "label_text",
    srcs = ["label_text.cc"],
    hdrs = ["label_text.h"],
    part = "server",
    deps = [":plain_text"],
)

cc_test(
    name = "label_text_test",
    size = "small",
    srcs = ["label_text_test.cc"],
    deps = [
        ":label_text",
        "@gtest",
    ],
)

cc_library(
    name = "required",
    hdrs = ["required.h"],
)

cc_library(
    name = "metrics",
    srcs = ["metrics.cc"],
    hdrs = ["metrics.h"],
    part = "server",
    visibility = ["//visibility:public"],
    deps = [
        ":finding",
        ":label_text",
        ":required",
        "//gossip/bus:transport",
        "@prometheus",
    ],
)

cc_library(
    name = "metrics_testing",
    testonly = True,
    hdrs = ["metrics_testing.h"],
    visibility = ["//visibility:public"],
    deps = [":metrics"],
)

exports_files(["monitoring/alerts.yml"])

cc_test(
    name = "metrics_test",
    size = "small",
    srcs = ["metrics_test.cc"],
    data = [
        "monitoring/alerts.yml",
        "monitoring/dashboard.json",
    ],
    deps = [
        ":metrics",
        ":metrics_testing",
        "@gtest",
    ],
)

cc_library(
    name = "page",
    srcs = ["page.cc"],
    hdrs = ["page.h"],
    part = "server",
    visibility = ["//visibility:public"],
    deps = [
        ":check",
        ":cluster_control",
        ":ownership_text",
        ":plain_text",
        "//slots:strings",
    ],
)

cc_test(
    name = "page_test",
    size = "small",
    srcs = ["page_test.cc"],
    deps = [
        ":check",
        ":fake_control",
        ":page",
        ":test_view",
        "@gtest",
    ],
)

cc_binary(
    name = "slotmesh",
    visibility = ["//visibility:public"],
    deps = ["//admin/cli:main"],
)

compile_in_groups(copts = QUICK_TO_COMPILE)
