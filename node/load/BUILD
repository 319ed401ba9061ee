# A node measures its load, and answers questions about it.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//node:__subpackages__",
])

cc_library(
    name = "client_reports",
    srcs = ["client_reports.cc"],
    hdrs = ["client_reports.h"],
    deps = [
        "//admin/load:client_line",
        "//admin/load:reports",
        "//node/clients:client",
        "//node/commands/connection:client_line",
        "//node/engine",
        "@absl",
    ],
)

cc_library(
    name = "key_census",
    srcs = ["key_census.cc"],
    hdrs = ["key_census.h"],
    deps = [
        ":key_survey",
        "//admin/load:reports",
        "//node/engine",
        "//node/stats:time_units",
    ],
)

cc_library(
    name = "key_survey",
    srcs = ["key_survey.cc"],
    hdrs = ["key_survey.h"],
    deps = [
        "//admin/load:reports",
        "//node/engine",
        "//node/stats:time_units",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "load_commands",
    srcs = ["load_commands.cc"],
    hdrs = ["load_commands.h"],
    deps = [
        ":key_survey",
        ":load_reports",
        "//node/commands/common:help",
        "//node/engine",
        "//node/registry:spec",
        "//node/resp:errors",
        "//node/resp:numbers",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "load_recorder",
    srcs = ["load_recorder.cc"],
    hdrs = ["load_recorder.h"],
    deps = [
        "//admin/load:reports",
        "//node/clients:client",
        "//node/engine",
        "//node/stats:latency_histogram",
        "//node/stats:time_units",
    ],
)

cc_library(
    name = "load_reports",
    srcs = ["load_reports.cc"],
    hdrs = ["load_reports.h"],
    deps = [
        ":client_reports",
        ":key_census",
        ":load_recorder",
        "//admin/load:events",
        "//admin/load:reports",
        "//node/clients:client",
        "//node/dispatch:dispatcher",
        "//node/engine",
        "//node/engine:all_nodes",
        "//node/stats:time_units",
        "//slots:slot_set",
    ],
)

cc_test(
    name = "key_census_test",
    size = "small",
    srcs = ["key_census_test.cc"],
    deps = [
        ":key_census",
        "//node/commands/testing:test_engine",
        "//slots:strings",
        "@gtest",
    ],
)

compile_in_groups()
