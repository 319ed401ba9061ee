# What a member knows about its cluster, and the interface through which it is changed.
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:groups.bzl", "QUICK_TO_COMPILE", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//admin:__subpackages__",
    "//node/member:__pkg__",
])

cc_library(
    name = "health_report",
    srcs = ["health_report.cc"],
    hdrs = ["health_report.h"],
    visibility = ["//visibility:public"],
    deps = [
        "//node/cluster/link:peer_fault",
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
        "//slots:host_port",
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
        "//admin/load:events",
        "//admin/load:reports",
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
    visibility = [
        "//admin:__subpackages__",
        "//node/app:__pkg__",
        "//node/backup:__pkg__",
        "//node/member:__pkg__",
    ],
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
    name = "test_maps",
    testonly = True,
    hdrs = ["testing/test_maps.h"],
    deps = [
        "//slots:check",
        "//slots:ids",
        "//slots:slot_map",
        "//slots:slot_set",
    ],
)

cc_library(
    name = "test_view",
    testonly = True,
    hdrs = ["testing/test_view.h"],
    deps = [
        ":cluster_view",
        ":test_maps",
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
    name = "fake_control",
    testonly = True,
    hdrs = ["testing/fake_control.h"],
    deps = [
        ":cluster_control",
        ":test_maps",
        "//slots/ledger:voter_placement",
        "//slots/ledger:voter_policy",
        "@absl",
    ],
)

cc_library(
    name = "standing",
    srcs = ["standing.cc"],
    hdrs = ["standing.h"],
    deps = [
        ":cluster_view",
        "//slots:ids",
    ],
)

cc_library(
    name = "config_control",
    hdrs = ["config_control.h"],
    deps = [
        "//node/config:shared_edit",
        "@absl",
    ],
)

cc_library(
    name = "text_file",
    srcs = ["text_file.cc"],
    hdrs = ["text_file.h"],
    visibility = [
        "//admin:__subpackages__",
        "//node/backup:__pkg__",
        "//node/member:__pkg__",
    ],
    deps = [
        "//node/resp:text_lines",
        "@absl",
    ],
)

cc_library(
    name = "json_output",
    hdrs = ["json_output.h"],
    visibility = [
        "//admin:__subpackages__",
        "//node/app:__pkg__",
        "//node/member:__pkg__",
    ],
    deps = ["@nlohmann_json"],
)

cc_library(
    name = "info_fields",
    hdrs = ["info_fields.h"],
    deps = [
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups(copts = QUICK_TO_COMPILE)
