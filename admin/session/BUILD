# How the command line reaches a member: options, profiles, addresses and secrets.
load("//bazel:groups.bzl", "QUICK_TO_COMPILE", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//admin:__subpackages__"])

cc_library(
    name = "choose",
    srcs = ["choose.cc"],
    hdrs = ["choose.h"],
    deps = [
        "//admin/rpc:admin_proto",
        "//admin/view:member_name",
        "//slots:host_port",
        "@absl",
    ],
)

cc_library(
    name = "session",
    srcs = [
        "connect.cc",
        "newcomer.cc",
        "session.cc",
    ],
    hdrs = [
        "advice.h",
        "connect.h",
        "environment.h",
        "newcomer.h",
        "session.h",
    ],
    deps = [
        ":choose",
        "//admin/resp:locate",
        "//admin/rpc:client",
        "//admin/view:member_name",
        "//admin/view:text_file",
        "//gossip/bus:auth",
        "//node/threads:in_parallel",
        "//slots:slot_set",
        "//slots:strings",
        "@absl",
        "@grpc",
        "@protobuf",
    ],
)

cc_library(
    name = "client_probe",
    srcs = ["client_probe.cc"],
    hdrs = ["client_probe.h"],
    deps = [
        "//admin/resp:locate",
        "//slots:ids",
        "//slots:slot_tag",
        "@absl",
    ],
)

cc_library(
    name = "blocked_node",
    srcs = ["blocked_node.cc"],
    hdrs = ["blocked_node.h"],
    deps = [
        ":choose",
        ":client_probe",
        ":session",
        "//admin/resp:locate",
        "//admin/view:member_name",
        "//slots:ids",
        "@absl",
    ],
)

cc_library(
    name = "profile",
    srcs = ["profile.cc"],
    hdrs = ["profile.h"],
    deps = [
        ":session",
        "//admin/view:text_file",
        "//node/resp:split_args",
        "//node/resp:text_lines",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "profile_test",
    size = "small",
    srcs = ["profile_test.cc"],
    deps = [
        ":profile",
        "//node/resp:split_args",
        "@gtest",
    ],
)

cc_library(
    name = "process",
    srcs = ["process.cc"],
    hdrs = ["process.h"],
    deps = ["@absl"],
)

compile_in_groups(copts = QUICK_TO_COMPILE)
