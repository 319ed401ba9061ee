# A cluster that forms, repairs and scales itself to match cluster-primaries and cluster-replicas.
load("//bazel:groups.bzl", "QUICK_TO_COMPILE", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//admin:__subpackages__",
    "//node/app:__pkg__",
    "//node/member:__pkg__",
])

cc_library(
    name = "declaration",
    srcs = ["declaration.cc"],
    hdrs = ["declaration.h"],
)

cc_library(
    name = "forming",
    srcs = ["forming.cc"],
    hdrs = ["forming.h"],
    deps = [
        ":declaration",
        "//admin/view:standing",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "roster",
    srcs = ["roster.cc"],
    hdrs = ["roster.h"],
    deps = [
        ":declaration",
        "//admin/diagnosis:shard_health",
        "//admin/planning:plan",
        "//admin/view:cluster_view",
        "//slots:strings",
    ],
)

cc_library(
    name = "layout",
    srcs = [
        "layout.cc",
        "member_placement.cc",
        "member_placement.h",
    ],
    hdrs = [
        "layout.h",
        "layout_step.h",
    ],
    deps = [
        ":declaration",
        ":roster",
        "//admin/operations",
        "//admin/planning:plan",
        "//admin/view:cluster_view",
        "//admin/view:voters",
        "//slots:ids",
        "//slots:slot_map",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "readiness",
    srcs = ["readiness.cc"],
    hdrs = ["readiness.h"],
    deps = [
        ":declaration",
        ":roster",
        "//admin/view:cluster_view",
        "//admin/view:standing",
        "//admin/view:voters",
    ],
)

cc_library(
    name = "reconciler",
    srcs = ["reconciler.cc"],
    hdrs = ["reconciler.h"],
    deps = [
        ":declaration",
        ":forming",
        ":layout",
        "//admin/operations",
        "//admin/view:cluster_control",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "forming_test",
    size = "small",
    srcs = ["forming_test.cc"],
    deps = [
        ":forming",
        "//gossip/sim:scheduler",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "layout_test",
    size = "small",
    srcs = [
        "layout_test.cc",
        "testing/test_cluster.h",
    ],
    deps = [
        ":layout",
        ":readiness",
        "//admin/planning:database_plan",
        "//admin/view:cluster_view",
        "//admin/view:standing",
        "//admin/view:test_maps",
        "//gossip/sim:scheduler",
        "//slots:strings",
        "@gtest",
    ],
)

compile_in_groups(copts = QUICK_TO_COMPILE)
