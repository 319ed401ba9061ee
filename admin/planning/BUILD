# Plans which slots and whole databases go where. Pure functions.
load("//bazel:groups.bzl", "QUICK_TO_COMPILE", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//admin:__subpackages__"])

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
        "//admin/view:test_maps",
        "//gossip/sim:scheduler",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "plan_test",
    size = "small",
    srcs = ["plan_test.cc"],
    deps = [
        ":plan",
        "//admin/view:test_maps",
        "@gtest",
        "@rapidcheck",
    ],
)

cc_library(
    name = "load_plan",
    srcs = [
        "excess_load.cc",
        "excess_load.h",
        "large_slots.cc",
        "large_slots.h",
        "load_board.cc",
        "load_board.h",
        "load_plan.cc",
    ],
    hdrs = ["load_plan.h"],
    deps = [
        ":plan",
        ":slot_choice",
        "//admin/load:reports",
        "//slots:slot_set",
    ],
)

cc_library(
    name = "slot_choice",
    srcs = ["slot_choice.cc"],
    hdrs = ["slot_choice.h"],
    deps = [
        "//slots:slot_set",
        "@absl",
    ],
)

cc_library(
    name = "skewed_shards",
    testonly = True,
    hdrs = ["testing/skewed_shards.h"],
    deps = [
        ":load_plan",
        "@absl",
    ],
)

cc_binary(
    name = "load_plan_bench",
    testonly = True,
    srcs = ["load_plan_bench.cc"],
    deps = [
        ":load_plan",
        ":skewed_shards",
        "@benchmark",
    ],
)

cc_test(
    name = "load_plan_test",
    size = "small",
    srcs = ["load_plan_test.cc"],
    deps = [
        ":load_plan",
        ":skewed_shards",
        "//gossip/sim:scheduler",
        "@gtest",
    ],
)

compile_in_groups(copts = QUICK_TO_COMPILE)
