# The messages of the Admin service, and its clients.
load("//bazel:groups.bzl", "QUICK_TO_COMPILE", "cc_library", "cc_test", "compile_in_groups")
load("//bazel:proto.bzl", "cc_grpc_library")

package(default_visibility = ["//admin:__subpackages__"])

cc_grpc_library(
    name = "admin_proto",
    srcs = ["admin.proto"],
)

cc_library(
    name = "wire_text",
    srcs = ["wire_text.cc"],
    hdrs = ["wire_text.h"],
    deps = [
        "//admin/view:plain_text",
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
        "//admin/diagnosis:finding",
    ],
)

cc_library(
    name = "peer_calls",
    srcs = ["peer_calls.cc"],
    hdrs = ["peer_calls.h"],
    visibility = ["//node/member:__pkg__"],
    deps = [
        ":admin_proto",
        ":client",
        "//admin/view:cluster_control",
        "//admin/view:standing",
        "//gossip/bus:auth",
        "//slots:host_port",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "wire",
    srcs = ["wire.cc"],
    hdrs = ["wire.h"],
    deps = [
        ":admin_proto",
        ":wire_finding",
        ":wire_names",
        "//admin/diagnosis:check",
        "//admin/operations",
        "//admin/view:cluster_control",
        "//admin/view:standing",
        "//admin/view:urgent_control",
    ],
)

cc_library(
    name = "client",
    srcs = ["client.cc"],
    hdrs = ["client.h"],
    deps = [
        ":admin_proto",
        ":wire_text",
        "//gossip/bus:auth",
        "//gossip/bus:grpc_call",
        "//gossip/bus:grpc_credentials",
        "//gossip/bus:grpc_loop",
        "//slots:check",
        "@absl",
        "@grpc",
        "@protobuf",
    ],
)

cc_library(
    name = "wire_config",
    srcs = ["wire_config.cc"],
    hdrs = ["wire_config.h"],
    deps = [
        ":admin_proto",
        "//admin/view:config_control",
        "@absl",
    ],
)

cc_library(
    name = "config_edits",
    hdrs = ["config_edits.h"],
    deps = [
        ":admin_proto",
        "@absl",
    ],
)

compile_in_groups(copts = QUICK_TO_COMPILE)
