# Changes of a cluster that take several steps.
load("//bazel:groups.bzl", "QUICK_TO_COMPILE", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//admin:__subpackages__"])

cc_library(
    name = "operations",
    srcs = [
        "database_catalog.cc",
        "database_operations.cc",
        "load_planner.cc",
        "member_operations.cc",
        "operation.cc",
        "operations.cc",
        "plan_runner.cc",
    ],
    hdrs = [
        "database_catalog.h",
        "load_planner.h",
        "operation.h",
        "operations.h",
        "plan_runner.h",
    ],
    deps = [
        "//admin/diagnosis:check",
        "//admin/diagnosis:shard_health",
        "//admin/load:totals",
        "//admin/planning:database_plan",
        "//admin/planning:load_plan",
        "//admin/planning:plan",
        "//admin/view:cluster_control",
        "//admin/view:member_name",
        "//admin/view:ownership_text",
        "//admin/view:plain_text",
        "//admin/view:voters",
        "//slots:database_text",
        "//slots:host_port",
        "//slots:slot_map",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "outage_operations_test",
    size = "small",
    srcs = ["outage_operations_test.cc"],
    deps = [
        ":operations",
        "//admin/view:fake_control",
        "@gtest",
    ],
)

cc_test(
    name = "database_operations_test",
    size = "small",
    srcs = ["database_operations_test.cc"],
    deps = [
        ":operations",
        "//admin/view:fake_control",
        "@gtest",
    ],
)

cc_test(
    name = "operations_test",
    size = "small",
    srcs = ["operations_test.cc"],
    deps = [
        ":operations",
        "//admin/diagnosis:check",
        "//admin/view:fake_control",
        "@gtest",
    ],
)

cc_library(
    name = "rotate_secret",
    srcs = ["rotate_secret.cc"],
    hdrs = ["rotate_secret.h"],
    deps = [
        "//admin/diagnosis:finding",
        "//admin/view:config_control",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "rotate_secret_test",
    size = "small",
    srcs = ["rotate_secret_test.cc"],
    deps = [
        ":rotate_secret",
        "@gtest",
    ],
)

cc_library(
    name = "auto_balancer",
    srcs = ["auto_balancer.cc"],
    hdrs = ["auto_balancer.h"],
    visibility = [
        "//admin:__subpackages__",
        "//node/member:__pkg__",
    ],
    deps = [
        ":operations",
        "//admin/diagnosis:shard_health",
        "//admin/planning:load_plan",
        "//admin/view:cluster_control",
        "//slots:database_text",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "auto_balancer_test",
    size = "small",
    srcs = ["auto_balancer_test.cc"],
    deps = [
        ":auto_balancer",
        ":operations",
        "//admin/view:fake_control",
        "@gtest",
    ],
)

compile_in_groups(copts = QUICK_TO_COMPILE)
