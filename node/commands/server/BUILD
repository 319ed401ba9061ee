# The commands about the server, such as INFO, CONFIG, DEBUG and SHUTDOWN.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "command_family",
    srcs = [
        "command_family.cc",
        "command_listings.cc",
    ],
    hdrs = [
        "command_family.h",
        "command_listings.h",
    ],
    deps = [
        "//node/engine",
        "//node/registry:command_info",
        "//node/registry:spec",
        "//node/resp:errors",
        "//node/resp:glob",
        "//slots:key_spec",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "info_text",
    srcs = ["info_text.cc"],
    hdrs = ["info_text.h"],
    visibility = ["//node/backup:__pkg__"],
    deps = [
        "//node/resp:numbers",
        "//node/resp:output_buffer",
        "//node/stats:time_units",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "info_text_test",
    size = "small",
    srcs = ["info_text_test.cc"],
    deps = [
        ":info_text",
        "@gtest",
    ],
)

cc_library(
    name = "digest",
    srcs = ["digest.cc"],
    hdrs = ["digest.h"],
    visibility = [
        "//admin/backup:__pkg__",
        "//functions:__subpackages__",
        "//modules:__subpackages__",
        "//node:__subpackages__",
    ],
    deps = [
        "//node/keyspace:entry",
        "//slots:strings",
        "@absl",
        "@openssl",
    ],
)

cc_test(
    name = "digest_test",
    size = "small",
    srcs = ["digest_test.cc"],
    deps = [
        ":digest",
        "@gtest",
    ],
)

cc_library(
    name = "persistence",
    hdrs = ["persistence.h"],
    deps = ["@absl"],
)

cc_library(
    name = "replication_view",
    hdrs = ["replication_view.h"],
    deps = [":info_text"],
)

cc_library(
    name = "shutdown",
    srcs = ["shutdown.cc"],
    hdrs = ["shutdown.h"],
    deps = [
        ":persistence",
        ":replication_view",
        "//node/engine",
        "//node/stats:log",
        "//node/stats:time_units",
        "//slots:strings",
    ],
)

cc_test(
    name = "shutdown_test",
    size = "small",
    srcs = ["shutdown_test.cc"],
    deps = [
        ":shutdown",
        "//node/commands/generic",
        "//node/commands/strings",
        "//node/commands/testing:reply_text",
        "//node/commands/testing:server_family",
        "@gtest",
    ],
)

cc_library(
    name = "server",
    srcs = [
        "debug_bus.cc",
        "debug_bus.h",
        "debug_protocol.cc",
        "debug_protocol.h",
        "event_classes.cc",
        "info_key_sizes.cc",
        "info_sections.cc",
        "info_sections.h",
        "info_single_port.cc",
        "info_single_port.h",
        "info_statistics.cc",
        "memory_report.cc",
        "memory_report.h",
        "server_config.cc",
        "server_container_table.cc",
        "server_debug.cc",
        "server_handlers.h",
        "server_hotkeys.cc",
        "server_info.cc",
        "server_keyspace.cc",
        "server_latency.cc",
        "server_logs.cc",
        "server_memory.cc",
        "server_process.cc",
        "server_save.cc",
        "server_table.cc",
    ],
    hdrs = [
        "event_classes.h",
        "server.h",
    ],
    deps = [
        ":digest",
        ":info_text",
        ":persistence",
        ":replication_view",
        ":shutdown",
        "//node/clients:client",
        "//node/commands/common:help",
        "//node/commands/common:local_client",
        "//node/commands/common:other_database",
        "//node/commands/connection",
        "//node/commands/connection:client_line",
        "//node/commands/generic",
        "//node/config:config_store",
        "//node/config:directives",
        "//node/dispatch:dispatcher",
        "//node/dispatch:every_node",
        "//node/dispatch:script_errors",
        "//node/engine",
        "//node/engine:all_nodes",
        "//node/engine:bus_faults",
        "//node/engine:reply_from_all",
        "//node/engine:shared_changes",
        "//node/keyspace",
        "//node/keyspace:entry_codec",
        "//node/resp:errors",
        "//node/resp:glob",
        "//node/resp:numbers",
        "//node/stats:hot_keys",
        "//node/stats:latency_monitor",
        "//node/stats:log",
        "//node/stats:memory",
        "//node/stats:memory_sampler",
        "//node/stats:process",
        "//node/stats:slow_log",
        "//node/stats:time_units",
        "//node/tls:certificates",
        "//node/types:hash",
        "//node/types:list",
        "//node/types:set",
        "//node/types:zset",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
