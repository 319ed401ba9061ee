# The state that commands work on, its limits, and its interfaces to the cluster.
load("//bazel:groups.bzl", "cc_library", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "replication_state",
    hdrs = ["replication_state.h"],
)

cc_library(
    name = "peer_connection",
    hdrs = ["peer_connection.h"],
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
        ":engine",
        "//node/resp:numbers",
    ],
)

cc_library(
    name = "bus_faults",
    hdrs = ["bus_faults.h"],
    deps = ["//slots:ids"],
)

cc_library(
    name = "ignored_password",
    srcs = ["ignored_password.cc"],
    hdrs = ["ignored_password.h"],
    deps = [
        ":engine",
        "//slots:strings",
    ],
)

cc_library(
    name = "engine",
    srcs = [
        "access_changes.cc",
        "access_control.cc",
        "access_shared.cc",
        "client_limit.cc",
        "command_context.cc",
        "evictors.cc",
        "evictors.h",
        "keyspace_events.cc",
        "keyspace_listener.cc",
        "memory_limit.cc",
        "named_database.cc",
        "request_place.cc",
    ],
    hdrs = [
        "access_control.h",
        "announced_child.h",
        "client_limit.h",
        "command_context.h",
        "engine.h",
        "expiry_role.h",
        "flush.h",
        "forget_client.h",
        "keyspace_events.h",
        "keyspace_listener.h",
        "load_progress.h",
        "memory_limit.h",
        "named_database.h",
        "notify.h",
        "refusal.h",
        "request_filter.h",
        "request_place.h",
        "script_run.h",
        "server_observer.h",
        "shard_role.h",
        "single_port.h",
        "too_few_copies.h",
    ],
    deps = [
        ":replication_state",
        "//node/acl:log",
        "//node/acl:request",
        "//node/acl:users",
        "//node/clients:client",
        "//node/clients:messages",
        "//node/clients:waiting",
        "//node/config",
        "//node/config:config_store",
        "//node/config:maxmemory_policy",
        "//node/config:replace_file",
        "//node/journal",
        "//node/keyspace",
        "//node/keyspace:evictor",
        "//node/registry",
        "//node/registry:acl_commands",
        "//node/registry:spec",
        "//node/resp:args",
        "//node/resp:errors",
        "//node/resp:reply",
        "//node/stats:clock",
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
        "//slots:router",
        "//slots:slot_set",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "engine_settings",
    srcs = ["engine_settings.cc"],
    hdrs = ["engine_settings.h"],
    deps = [
        ":engine",
        "//node/config:config_store",
        "@absl",
    ],
)

cc_library(
    name = "shared_changes",
    srcs = ["shared_changes.cc"],
    hdrs = ["shared_changes.h"],
    deps = [
        ":engine",
        "//node/config:shared_edit",
        "@absl",
    ],
)

compile_in_groups()
