# The Admin service that each member offers on its bus.
load("//bazel:groups.bzl", "QUICK_TO_COMPILE", "cc_library", "compile_in_groups")

package(default_visibility = ["//admin:__subpackages__"])

cc_library(
    name = "service",
    srcs = [
        "planned_stop.h",
        "service.cc",
    ],
    hdrs = ["service.h"],
    visibility = ["//visibility:public"],
    deps = [
        "//admin/declared:declaration",
        "//admin/diagnosis:check",
        "//admin/operations",
        "//admin/operations:rotate_secret",
        "//admin/rpc:admin_proto",
        "//admin/rpc:wire",
        "//admin/rpc:wire_config",
        "//admin/rpc:wire_names",
        "//admin/rpc:wire_text",
        "//admin/view:cluster_control",
        "//admin/view:config_control",
        "//admin/view:ownership_text",
        "//admin/view:urgent_control",
        "//gossip/bus:auth",
        "//gossip/bus:grpc_call",
        "//gossip/bus:transport",
        "//slots:strings",
        "@absl",
        "@grpc",
    ],
)

compile_in_groups(copts = QUICK_TO_COMPILE)
