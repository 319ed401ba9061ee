# The single port: whole databases reached through any node. See docs/internals/relay.md.
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//node:__subpackages__"])

cc_library(
    name = "frames",
    srcs = ["frames.cc"],
    hdrs = ["frames.h"],
    deps = [
        "//node/clients:client",
        "//node/cluster/link:little_endian",
        "//node/resp:args",
        "//node/resp:request_text",
        "//slots:varint",
    ],
)

cc_library(
    name = "placement",
    srcs = ["placement.cc"],
    hdrs = ["placement.h"],
    deps = [
        "//node/cluster/link:control_link",
        "//slots/ledger:required_modules",
    ],
)

cc_library(
    name = "admission",
    srcs = [
        "admission.cc",
        "catalog.cc",
        "named_numbers.cc",
    ],
    hdrs = [
        "admission.h",
        "catalog.h",
        "named_numbers.h",
    ],
    deps = [
        "//node/acl:users",
        "//node/clients:client",
        "//node/cluster/serving:cluster_state",
        "//node/dispatch:dispatcher",
        "//node/engine",
        "//node/engine:all_nodes",
        "//node/keyspace",
        "//slots:posted_tasks",
        "//slots:slot_set",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "relay",
    srcs = [
        "creator.cc",
        "owner_link.cc",
        "relay.cc",
        "relayed_client.cc",
    ],
    hdrs = [
        "creator.h",
        "internal_login.h",
        "owner_link.h",
        "relay.h",
        "relayed_client.h",
    ],
    deps = [
        ":admission",
        ":after_delivery",
        ":frames",
        ":placement",
        "//node/clients:client",
        "//node/cluster/serving:cluster_state",
        "//node/dispatch:dispatcher",
        "//node/engine",
        "//node/engine:peer_connection",
        "//node/resp:errors",
        "//node/resp:parser",
        "//node/resp:request_text",
        "//node/stats:clock",
        "//node/stats:log",
        "//node/stats:time_units",
        "//slots:ids",
        "//slots:posted_tasks",
        "//slots:redirect",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "relay_host",
    srcs = [
        "proxy_client.cc",
        "relay_host.cc",
    ],
    hdrs = [
        "proxy_client.h",
        "relay_host.h",
        "reply_window.h",
    ],
    deps = [
        ":after_delivery",
        ":frames",
        "//node/clients:client",
        "//node/cluster/serving:cluster_state",
        "//node/dispatch:dispatcher",
        "//node/engine",
        "//node/registry:spec",
        "//slots:posted_tasks",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "cluster_single_port",
    srcs = ["cluster_single_port.cc"],
    hdrs = ["cluster_single_port.h"],
    deps = [
        ":admission",
        ":file_exports",
        ":relay",
        ":relay_host",
        ":sentinel_events",
        "//node/engine",
        "//slots:posted_tasks",
        "@absl",
    ],
)

cc_library(
    name = "after_delivery",
    hdrs = ["after_delivery.h"],
    deps = [
        "//node/engine",
        "//node/engine:all_nodes",
    ],
)

cc_library(
    name = "file_exports",
    srcs = [
        "file_exports.cc",
        "file_part.cc",
    ],
    hdrs = [
        "file_exports.h",
        "file_part.h",
    ],
    deps = [
        ":admission",
        ":relay",
        "//node/clients:client",
        "//node/cluster/link:little_endian",
        "//node/cluster/serving:cluster_state",
        "//node/codec:crc64",
        "//node/codec:rdb_format",
        "//node/codec:rdb_writer",
        "//node/engine",
        "//node/engine:peer_connection",
        "//node/resp:numbers",
        "//node/stats:time_units",
        "//slots:redirect",
        "//slots:strings",
        "//slots:tenant_libraries",
        "@absl",
    ],
)

cc_library(
    name = "sentinel_events",
    srcs = ["sentinel_events.cc"],
    hdrs = ["sentinel_events.h"],
    deps = [
        "//node/cluster/serving:cluster_state",
        "//node/commands/sentinel",
        "//node/engine",
        "//slots:strings",
    ],
)

cc_test(
    name = "frames_test",
    size = "small",
    srcs = ["frames_test.cc"],
    data = glob(["corpus/protocol*.txt"]),
    deps = [
        ":frames",
        "//bazel:corpus",
        "//node/resp:parser",
        "@gtest",
    ],
)

fuzz_test(
    name = "frames_fuzz_test",
    srcs = ["frames_fuzz_test.cc"],
    corpus = [
        "corpus/head.bin",
        "corpus/state.bin",
    ],
    deps = [
        ":frames",
        "//slots:check",
    ],
)

cc_test(
    name = "relayed_client_test",
    size = "small",
    srcs = ["relayed_client_test.cc"],
    deps = [
        ":relay",
        "//node/commands/testing:test_engine",
        "//slots:strings",
        "@gtest",
    ],
)

compile_in_groups()
