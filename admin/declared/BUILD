# A cluster that forms, repairs and scales itself to match cluster-primaries and cluster-replicas.
load("//bazel:groups.bzl", "QUICK_TO_COMPILE", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//admin:__subpackages__",
    "//node/app:__pkg__",
])

cc_library(
    name = "declaration",
    srcs = ["declaration.cc"],
    hdrs = ["declaration.h"],
)

cc_library(
    name = "standing",
    srcs = ["standing.cc"],
    hdrs = ["standing.h"],
    deps = [
        "//admin:cluster_view",
        "//slots:ids",
    ],
)

cc_library(
    name = "forming",
    srcs = ["forming.cc"],
    hdrs = ["forming.h"],
    deps = [
        ":declaration",
        ":standing",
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
        "//admin:cluster_view",
        "//admin:plan",
        "//admin:shard_health",
        "//slots:strings",
    ],
)

cc_library(
    name = "layout",
    srcs = [
        "layout.cc",
        "staffing.cc",
        "staffing.h",
    ],
    hdrs = [
        "layout.h",
        "layout_step.h",
    ],
    deps = [
        ":declaration",
        ":roster",
        "//admin:cluster_view",
        "//admin:operations",
        "//admin:plan",
        "//admin:voters",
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
        ":standing",
        "//admin:cluster_view",
        "//admin:voters",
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
        "//admin:cluster_control",
        "//admin:operations",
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
        "test_cluster.h",
    ],
    deps = [
        ":layout",
        ":readiness",
        ":standing",
        "//admin:cluster_view",
        "//admin:database_plan",
        "//admin:testing",
        "//gossip/sim:scheduler",
        "//slots:strings",
        "@gtest",
    ],
)

compile_in_groups(copts = QUICK_TO_COMPILE)
