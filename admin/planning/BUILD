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

compile_in_groups(copts = QUICK_TO_COMPILE)
