# Clients without their sockets: their state, their waits and the messages that they get.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "client",
    hdrs = [
        "blocked_clients.h",
        "caller_modes.h",
        "client.h",
        "client_table.h",
        "owned_args.h",
        "single_port_state.h",
    ],
    deps = [
        "//node/registry",
        "//node/registry:spec",
        "//node/resp:errors",
        "//node/resp:output_buffer",
        "//node/resp:reply",
        "//node/resp:string_buffer",
        "//node/stats:slot_stats",
        "//slots:ids",
        "@absl",
    ],
)

cc_library(
    name = "waiting",
    srcs = [
        "key_waiters.cc",
        "parking_lot.cc",
        "watch_table.cc",
    ],
    hdrs = [
        "held_keys.h",
        "key_waiters.h",
        "parking_lot.h",
        "pause.h",
        "watch_table.h",
    ],
    deps = [
        ":client",
        "//node/types:value_type",
        "//slots:check",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "watch_table_test",
    size = "small",
    srcs = ["watch_table_test.cc"],
    deps = [
        ":waiting",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "key_waiters_test",
    size = "small",
    srcs = ["key_waiters_test.cc"],
    deps = [
        ":client",
        ":waiting",
        "@gtest",
    ],
)

cc_library(
    name = "messages",
    srcs = [
        "monitors.cc",
        "pubsub.cc",
        "tracking.cc",
    ],
    hdrs = [
        "messages.h",
        "monitors.h",
        "pubsub.h",
        "pushes.h",
        "tracking.h",
    ],
    deps = [
        ":client",
        "//node/resp:args",
        "//node/resp:errors",
        "//node/resp:glob",
        "//node/resp:reply",
        "//node/resp:split_args",
        "//node/stats:slot_stats",
        "//node/stats:time_units",
        "//slots:check",
        "//slots:hash_slot",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "pubsub_test",
    size = "small",
    srcs = ["pubsub_test.cc"],
    deps = [
        ":messages",
        "@gtest",
    ],
)

cc_test(
    name = "tracking_test",
    size = "small",
    srcs = ["tracking_test.cc"],
    deps = [
        ":messages",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "caller_modes_test",
    size = "small",
    srcs = ["caller_modes_test.cc"],
    deps = [
        ":client",
        "@gtest",
    ],
)

compile_in_groups()
