# CLIENT, and the other commands about a connection.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "connection",
    srcs = ["connection.cc"],
    hdrs = ["connection.h"],
    deps = [
        "//node/dispatch:dispatcher",
        "//node/engine",
        "//node/resp:errors",
        "//node/resp:numbers",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "client_line",
    srcs = ["client_line.cc"],
    hdrs = ["client_line.h"],
    deps = [
        "//node/clients:client",
        "//node/engine",
        "//node/stats:time_units",
        "//slots:strings",
    ],
)

cc_library(
    name = "client_filter",
    srcs = ["client_filter.cc"],
    hdrs = ["client_filter.h"],
    visibility = ["//visibility:private"],
    deps = [
        ":client_line",
        "//node/acl:users",
        "//node/clients:client",
        "//node/resp:errors",
        "//node/resp:numbers",
        "//node/stats:time_units",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "client_filter_test",
    size = "small",
    srcs = ["client_filter_test.cc"],
    deps = [
        "//node/acl:fake_commands",
        "//node/acl:users",
        ":client_filter",
        ":client_line",
        "//slots:strings",
        "@gtest",
    ],
)

cc_library(
    name = "client",
    srcs = [
        "client_handlers.h",
        "client_others.cc",
        "client_pause.cc",
        "client_redirect.cc",
        "client_redirect.h",
        "client_self.cc",
        "client_table.cc",
        "client_tracking.cc",
    ],
    hdrs = ["client.h"],
    deps = [
        ":client_filter",
        ":client_line",
        ":connection",
        "//node/clients:client",
        "//node/commands/common:help",
        "//node/dispatch:every_node",
        "//node/engine",
        "//node/engine:all_nodes",
        "//node/engine:reply_from_all",
        "//node/resp:errors",
        "//node/resp:numbers",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
