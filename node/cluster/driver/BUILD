# Runs the control thread on the real bus and clock, and keeps its files.
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//node:__subpackages__"])

cc_library(
    name = "control_driver",
    srcs = ["control_driver.cc"],
    hdrs = ["control_driver.h"],
    deps = [
        ":node_directory",
        ":packet_filter",
        ":picture_handover",
        ":resolver",
        ":view_writer",
        "//gossip/bus:auth",
        "//gossip/bus:grpc_transport",
        "//gossip/bus:transport",
        "//node/cluster/control:control_node",
        "//node/cluster/control:incumbents",
        "//node/cluster/control:join",
        "//node/cluster/control:peer_faults",
        "//node/cluster/link:control_link",
        "//node/cluster/link:rotated_secret",
        "//node/cluster/pubsub:peer_frames",
        "//node/engine:bus_faults",
        "//node/stats:clock",
        "//node/stats:log",
        "//slots:host_port",
        "//slots:posted_tasks",
        "//slots:strings",
        "@absl",
        "@boost",
    ],
)

cc_library(
    name = "node_folders",
    srcs = ["node_folders.cc"],
    hdrs = ["node_folders.h"],
    deps = [
        ":nodes_conf_start",
        "//node/cluster/control:node_record",
        "//slots:strings",
        "//slots/ledger:storage",
        "@absl",
    ],
)

cc_test(
    name = "node_folders_test",
    size = "small",
    srcs = ["node_folders_test.cc"],
    deps = [
        ":node_folders",
        "//node/cluster/control:node_record",
        "//slots/ledger:storage",
        "@absl",
        "@gtest",
    ],
)

cc_library(
    name = "view_writer",
    srcs = ["view_writer.cc"],
    hdrs = ["view_writer.h"],
    deps = [
        "//node/cluster/control:view_file",
        "//node/stats:log",
        "//node/threads:paced_writer",
        "//slots:strings",
        "//slots/ledger:storage",
        "//slots/ledger:view",
        "@absl",
    ],
)

cc_test(
    name = "view_writer_test",
    size = "small",
    srcs = ["view_writer_test.cc"],
    deps = [
        ":view_writer",
        "//slots/ledger:map_codec",
        "@gtest",
    ],
)

cc_library(
    name = "packet_filter",
    srcs = ["packet_filter.cc"],
    hdrs = ["packet_filter.h"],
    deps = ["//gossip/bus:transport"],
)

cc_test(
    name = "packet_filter_test",
    size = "small",
    srcs = ["packet_filter_test.cc"],
    deps = [
        ":packet_filter",
        "@gtest",
    ],
)

cc_library(
    name = "node_directory",
    srcs = ["node_directory.cc"],
    hdrs = ["node_directory.h"],
    deps = [
        ":node_folders",
        ":nodes_conf_start",
        ":nodes_conf_writer",
        "//node/cluster/control:agreed_secret",
        "//node/cluster/control:config_file",
        "//node/cluster/control:control_io",
        "//node/cluster/control:control_node",
        "//node/cluster/control:node_record",
        "//node/config:seed_address",
        "//node/stats:log",
        "//slots/ledger:storage",
        "@absl",
    ],
)

cc_library(
    name = "nodes_conf_text",
    srcs = ["nodes_conf_text.cc"],
    hdrs = ["nodes_conf_text.h"],
    deps = [
        "//node/config:seed_address",
        "//node/resp:numbers",
        "//node/resp:text_lines",
        "//slots:ids",
        "//slots:slot_map",
        "//slots:strings",
        "//slots/ledger:view",
        "@absl",
    ],
)

cc_library(
    name = "nodes_conf_start",
    srcs = ["nodes_conf_start.cc"],
    hdrs = ["nodes_conf_start.h"],
    deps = [
        ":nodes_conf_text",
        "//node/cluster/control:node_record",
        "//slots:strings",
        "//slots/ledger:storage",
        "@absl",
    ],
)

cc_library(
    name = "nodes_conf_writer",
    srcs = ["nodes_conf_writer.cc"],
    hdrs = ["nodes_conf_writer.h"],
    deps = [
        ":nodes_conf_text",
        "//node/cluster/control:node_record",
        "//node/cluster/link:control_link",
        "//node/stats:log",
        "//node/threads:lazy_thread",
        "//slots:slot_map",
        "//slots:strings",
        "//slots/ledger:storage",
        "@absl",
    ],
)

cc_library(
    name = "resolver",
    srcs = ["resolver.cc"],
    hdrs = ["resolver.h"],
    visibility = [
        "//admin/cli:__pkg__",
        "//node:__subpackages__",
    ],
    deps = ["@absl"],
)

cc_test(
    name = "nodes_conf_text_test",
    size = "small",
    srcs = ["nodes_conf_text_test.cc"],
    deps = [
        ":nodes_conf_text",
        "//slots:strings",
        "@absl",
        "@gtest",
    ],
)

fuzz_test(
    name = "nodes_conf_text_fuzz_test",
    srcs = ["nodes_conf_text_fuzz_test.cc"],
    corpus = ["corpus/nodes.conf"],
    deps = [
        ":nodes_conf_text",
        "//slots:check",
    ],
)

cc_test(
    name = "nodes_conf_start_test",
    size = "small",
    srcs = ["nodes_conf_start_test.cc"],
    deps = [
        ":nodes_conf_start",
        "//gossip/sim:disk",
        "//node/cluster/control:node_record",
        "//slots/ledger:log_disk_sim",
        "@gtest",
    ],
)

cc_test(
    name = "nodes_conf_writer_test",
    size = "small",
    srcs = ["nodes_conf_writer_test.cc"],
    deps = [
        ":nodes_conf_writer",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "resolver_test",
    size = "small",
    srcs = ["resolver_test.cc"],
    deps = [
        ":resolver",
        "@absl",
        "@gtest",
    ],
)

cc_library(
    name = "picture_handover",
    srcs = ["picture_handover.cc"],
    hdrs = ["picture_handover.h"],
    deps = [
        "//node/cluster/link:control_link",
        "//slots:posted_tasks",
    ],
)

cc_test(
    name = "picture_handover_test",
    size = "small",
    srcs = ["picture_handover_test.cc"],
    deps = [
        ":picture_handover",
        "@gtest",
    ],
)

compile_in_groups()
