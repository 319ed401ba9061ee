# The metrics and the health texts, with the alerts and the dashboard that use them.
load("//bazel:groups.bzl", "QUICK_TO_COMPILE", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//admin:__subpackages__"])

exports_files(["alerts.yml"])

cc_library(
    name = "label_text",
    srcs = ["label_text.cc"],
    hdrs = ["label_text.h"],
    deps = ["//admin/view:plain_text"],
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
    visibility = ["//visibility:public"],
    deps = [
        ":label_text",
        ":required",
        "//admin/diagnosis:finding",
        "//gossip/bus:transport",
        "@prometheus",
    ],
)

cc_library(
    name = "full_snapshot",
    testonly = True,
    hdrs = ["testing/full_snapshot.h"],
    visibility = ["//node/app:__pkg__"],
    deps = [":metrics"],
)

cc_test(
    name = "metrics_test",
    size = "small",
    srcs = ["metrics_test.cc"],
    data = [
        "alerts.yml",
        "dashboard.json",
    ],
    deps = [
        ":full_snapshot",
        ":metrics",
        "@gtest",
    ],
)

cc_library(
    name = "health_text",
    srcs = ["health_text.cc"],
    hdrs = ["health_text.h"],
    visibility = [
        "//node/app:__pkg__",
        "//node/member:__pkg__",
    ],
    deps = [
        "//admin/diagnosis:finding",
        "//slots:strings",
    ],
)

cc_test(
    name = "health_text_test",
    size = "small",
    srcs = ["health_text_test.cc"],
    deps = [
        ":health_text",
        "//admin/diagnosis:check",
        "//admin/view:test_view",
        "@gtest",
    ],
)

compile_in_groups(copts = QUICK_TO_COMPILE)
