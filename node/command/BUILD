load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "spec",
    hdrs = ["command_spec.h"],
    deps = [
        "//node/acl:database_spec",
        "//node/resp:args",
        "//slots:bitmask",
        "//slots:key_spec",
        "@absl",
    ],
)

cc_library(
    name = "acl_categories",
    srcs = ["acl_categories.cc"],
    hdrs = ["acl_categories.h"],
    deps = [
        ":spec",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "acl_categories_test",
    srcs = ["acl_categories_test.cc"],
    deps = [
        ":acl_categories",
        "//slots:strings",
        "@gtest",
    ],
)

cc_library(
    name = "registry",
    srcs = ["registry.cc"],
    hdrs = ["registry.h"],
    deps = [
        ":acl_categories",
        ":argument_notation",
        ":spec",
        "//node/stats:latency_histogram",
        "//slots:check",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "client",
    hdrs = [
        "blocked_clients.h",
        "caller_modes.h",
        "client.h",
        "client_table.h",
        "owned_args.h",
        "replication_state.h",
        "single_port_state.h",
    ],
    deps = [
        ":registry",
        ":spec",
        "//node/resp:errors",
        "//node/resp:reply",
        "//node/resp:string_buffer",
        "//node/stats:slot_stats",
        "//slots:ids",
        "//slots:router",
        "@absl",
    ],
)

cc_test(
    name = "registry_test",
    size = "small",
    srcs = ["registry_test.cc"],
    deps = [
        ":registry",
        "@gtest",
    ],
)

cc_library(
    name = "peer_connection",
    hdrs = ["peer_connection.h"],
)

cc_library(
    name = "script_errors",
    hdrs = ["script_errors.h"],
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

cc_library(
    name = "all_nodes",
    hdrs = ["all_nodes.h"],
    deps = [
        "//node/resp:args",
        "//slots:ids",
        "//slots:slot_map",
    ],
)

cc_library(
    name = "reply_from_all",
    hdrs = ["reply_from_all.h"],
    deps = [
        ":all_nodes",
        ":dispatcher",
        "//node/resp:numbers",
    ],
)

cc_library(
    name = "every_node",
    srcs = ["every_node.cc"],
    hdrs = ["every_node.h"],
    deps = [
        ":dispatcher",
        ":reply_from_all",
        "//slots:strings",
    ],
)

cc_library(
    name = "bus_faults",
    hdrs = ["bus_faults.h"],
    deps = ["//slots:ids"],
)

cc_library(
    name = "run_batch",
    srcs = [
        "lookahead.cc",
        "run_batch.cc",
    ],
    hdrs = [
        "lookahead.h",
        "run_batch.h",
    ],
    deps = [
        ":client",
        ":dispatcher",
        "//node/keyspace:key_prefetch",
        "//node/resp:parser",
        "@absl",
    ],
)

cc_library(
    name = "ignored_password",
    srcs = ["ignored_password.cc"],
    hdrs = ["ignored_password.h"],
    deps = [
        ":dispatcher",
        "//slots:strings",
    ],
)

cc_library(
    name = "dispatcher",
    srcs = [
        "access_changes.cc",
        "access_control.cc",
        "acl_commands.cc",
        "client_limit.cc",
        "command_accounting.cc",
        "command_context.cc",
        "dispatcher.cc",
        "dispatcher_inner.cc",
        "dispatcher_messages.cc",
        "dispatcher_refusals.cc",
        "dispatcher_relay.cc",
        "dispatcher_waiters.cc",
        "evictors.cc",
        "evictors.h",
        "hot_key_costs.cc",
        "keyspace_events.cc",
        "keyspace_listener.cc",
        "memory_limit.cc",
        "module_hint.cc",
        "module_hint.h",
        "named_database.cc",
        "refusal_wording.cc",
        "request_checks.cc",
        "request_place.cc",
    ],
    hdrs = [
        "access_control.h",
        "acl_commands.h",
        "announced_child.h",
        "client_limit.h",
        "command_accounting.h",
        "command_context.h",
        "hot_key_costs.h",
        "dispatcher.h",
        "engine.h",
        "expiry_role.h",
        "flush.h",
        "forget_client.h",
        "keyspace_events.h",
        "keyspace_listener.h",
        "load_progress.h",
        "memory_limit.h",
        "module_call.h",
        "named_database.h",
        "notify.h",
        "refusal.h",
        "refusal_wording.h",
        "request_checks.h",
        "request_filter.h",
        "request_place.h",
        "request_plan.h",
        "script_run.h",
        "server_observer.h",
        "shard_role.h",
        "single_port.h",
        "too_few_copies.h",
    ],
    deps = [
        ":client",
        ":messages",
        ":registry",
        ":script_errors",
        ":spec",
        ":waiting",
        "//node/acl:log",
        "//node/acl:request",
        "//node/acl:users",
        "//node/config",
        "//node/config:config_store",
        "//node/config:maxmemory_policy",
        "//node/config:replace_file",
        "//node/journal",
        "//node/keyspace",
        "//node/keyspace:evictor",
        "//node/resp:args",
        "//node/resp:errors",
        "//node/resp:reply",
        "//node/resp:request_text",
        "//node/stats:clock",
        "//node/stats:hot_keys",
        "//node/stats:latency_monitor",
        "//node/stats:memory_gauge",
        "//node/stats:server_stats",
        "//node/stats:slot_stats",
        "//node/stats:slow_log",
        "//node/stats:time_units",
        "//node/types:type_settings",
        "//slots:check",
        "//slots:hash_slot",
        "//slots:ids",
        "//slots:key_spec",
        "//slots:router",
        "//slots:slot_set",
        "//slots:strings",
        "//slots:whole_slots",
        "@absl",
    ],
)

cc_test(
    name = "command_accounting_test",
    size = "small",
    srcs = ["command_accounting_test.cc"],
    deps = [
        ":dispatcher",
        "//node/commands/testing:test_engine",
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

cc_library(
    name = "argument_notation",
    srcs = ["argument_notation.cc"],
    hdrs = ["argument_notation.h"],
)

cc_test(
    name = "argument_notation_test",
    size = "small",
    srcs = ["argument_notation_test.cc"],
    deps = [
        ":argument_notation",
        "@gtest",
    ],
)

cc_library(
    name = "command_info",
    srcs = [
        "command_info.cc",
        "command_info_docs.cc",
    ],
    hdrs = [
        "command_info.h",
        "command_info_docs.h",
    ],
    deps = [
        ":acl_categories",
        ":argument_notation",
        ":registry",
        ":spec",
        "//node/resp:reply",
        "//slots:check",
        "//slots:key_spec",
        "//slots:strings",
    ],
)

cc_library(
    name = "engine_settings",
    srcs = ["engine_settings.cc"],
    hdrs = ["engine_settings.h"],
    deps = [
        ":dispatcher",
        "//node/config:config_store",
        "@absl",
    ],
)

compile_in_groups()
