load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//visibility:private"])

cc_library(
    name = "cron",
    srcs = ["cron.cc"],
    hdrs = ["cron.h"],
    deps = [
        "//node/commands/hashes:field_expiry",
        "//node/engine",
        "//node/net",
        "//node/stats:memory",
        "//node/stats:time_units",
        "@boost",
    ],
)

cc_test(
    name = "cron_test",
    size = "small",
    srcs = ["cron_test.cc"],
    deps = [
        ":cron",
        "//node/commands/testing:test_engine",
        "//slots:strings",
        "@gtest",
    ],
)

cc_library(
    name = "defragmentation",
    srcs = ["defragmentation.cc"],
    hdrs = ["defragmentation.h"],
    deps = [
        "//modules",
        "//node/engine",
        "//node/keyspace:relocator",
        "//node/stats:allocator_mover",
        "//node/stats:memory",
        "@boost",
    ],
)

cc_test(
    name = "defragmentation_test",
    size = "small",
    srcs = ["defragmentation_test.cc"],
    deps = [
        ":defragmentation",
        "@gtest",
    ],
)

cc_library(
    name = "file_libraries",
    srcs = ["file_libraries.cc"],
    hdrs = ["file_libraries.h"],
    deps = [
        "//functions",
        "//node/persist:function_texts",
        "@absl",
    ],
)

cc_library(
    name = "metrics_source",
    srcs = ["metrics_source.cc"],
    hdrs = ["metrics_source.h"],
    deps = [
        "//admin/monitoring:metrics",
        "//node/backup:backups",
        "//node/commands/server:persistence",
        "//node/engine",
        "//node/process:version",
        "//node/replication",
        "//node/stats:memory",
        "//node/stats:time_units",
        "//node/tls:certificates",
        "//slots:strings",
    ],
)

cc_library(
    name = "process_control",
    srcs = ["process_control.cc"],
    hdrs = ["process_control.h"],
    deps = [
        ":cron",
        "//node/commands/server",
        "//node/keyspace:reclaimers",
        "//node/net",
        "@boost",
    ],
)

cc_library(
    name = "certificate_login",
    srcs = ["certificate_login.cc"],
    hdrs = ["certificate_login.h"],
    deps = [
        "//node/engine",
        "//node/stats:log",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "certificate_login_test",
    size = "small",
    srcs = ["certificate_login_test.cc"],
    deps = [
        ":certificate_login",
        "//node/commands/testing:test_engine",
        "@gtest",
    ],
)

cc_library(
    name = "connection_log",
    srcs = ["connection_log.cc"],
    hdrs = ["connection_log.h"],
    deps = [
        "//node/net",
        "//node/stats:log",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "http_access",
    srcs = ["http_access.cc"],
    hdrs = ["http_access.h"],
    deps = [
        "//admin/http:http_server",
        "//gossip/bus:auth",
        "//node/acl:users",
        "//node/engine",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "http_access_test",
    size = "small",
    srcs = ["http_access_test.cc"],
    deps = [
        ":http_access",
        "//node/commands/testing:test_engine",
        "@absl",
        "@gtest",
    ],
)

cc_library(
    name = "http_probes",
    srcs = ["http_probes.cc"],
    hdrs = ["http_probes.h"],
    deps = [
        "//admin/diagnosis:finding",
        "//admin/http:http_server",
        "//admin/monitoring:health_text",
        "//node/engine",
        "//node/process:engine_pulse",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "http_probes_test",
    size = "small",
    srcs = ["http_probes_test.cc"],
    deps = [
        ":http_probes",
        "//node/commands/testing:test_engine",
        "//node/engine",
        "//slots:strings",
        "@gtest",
    ],
)

cc_library(
    name = "settings",
    srcs = ["settings.cc"],
    hdrs = ["settings.h"],
    deps = [
        "//node/config:config_store",
        "//node/engine",
        "//node/engine:engine_settings",
        "//node/engine:ignored_password",
        "//node/net",
        "//node/process:cpu_list",
        "//node/process:oom_score",
        "//node/process:open_files",
        "//node/stats:allocator_mover",
        "//node/stats:log",
        "//node/stats:memory",
        "//node/stats:time_units",
        "//node/tls",
        "//slots:strings",
    ],
)

cc_test(
    name = "settings_test",
    size = "small",
    srcs = ["settings_test.cc"],
    deps = [
        ":settings",
        "//node/commands/testing:test_engine",
        "//slots:strings",
        "@boost",
        "@gtest",
    ],
)

cc_library(
    name = "config_check",
    srcs = ["config_check.cc"],
    hdrs = ["config_check.h"],
    deps = [
        "//admin/http:http_server",
        "//gossip/bus:auth",
        "//node/config",
        "//node/member:bus_access",
        "//node/member:cluster_settings",
        "//node/member:declared_cluster",
        "//slots:strings",
        "@absl",
        "@boost",
    ],
)

cc_library(
    name = "server_log",
    srcs = ["server_log.cc"],
    hdrs = ["server_log.h"],
    deps = [
        "//node/engine",
        "//node/process:log_ring",
        "//node/registry:spec",
        "//node/resp:errors",
        "//node/resp:numbers",
        "@absl",
    ],
)

cc_library(
    name = "node",
    srcs = [
        "node.cc",
        "node_parts.cc",
        "node_parts.h",
    ],
    hdrs = ["node.h"],
    deps = [
        ":certificate_login",
        ":config_check",
        ":connection_log",
        ":console_routes",
        ":cron",
        ":defragmentation",
        ":file_libraries",
        ":http_access",
        ":http_probes",
        ":metrics_source",
        ":process_control",
        ":server_log",
        ":settings",
        "//admin/http:http_server",
        "//admin/monitoring:health_text",
        "//functions",
        "//modules",
        "//modules/api",
        "//modules/net:asio_descriptors",
        "//node/backup:backup_commands",
        "//node/backup:backups",
        "//node/clients:client",
        "//node/cluster/migration:slot_commands",
        "//node/commands:data_families",
        "//node/commands/acl",
        "//node/commands/connection",
        "//node/commands/connection:client",
        "//node/commands/connection:client_line",
        "//node/commands/generic",
        "//node/commands/migrate",
        "//node/commands/pubsub",
        "//node/commands/sentinel",
        "//node/commands/server",
        "//node/commands/server:command_family",
        "//node/commands/sort",
        "//node/commands/transactions",
        "//node/config:config_store",
        "//node/data:hash",
        "//node/dispatch:dispatcher",
        "//node/dispatch:every_node",
        "//node/engine",
        "//node/keyspace",
        "//node/keyspace:reclaimers",
        "//node/load:load_commands",
        "//node/load:load_reports",
        "//node/member:bus_access",
        "//node/member:cluster_node",
        "//node/member:cluster_settings",
        "//node/member:urgent_tasks",
        "//node/net",
        "//node/net:migrate_connections",
        "//node/net:peer_connections",
        "//node/persist:aof_files",
        "//node/persist:data_files",
        "//node/persist:disk_refusal",
        "//node/persist:output_file",
        "//node/persist:rdb_files",
        "//node/process:cpu_list",
        "//node/process:engine_pulse",
        "//node/process:file_claims",
        "//node/process:huge_pages",
        "//node/process:log_ring",
        "//node/process:stop_signals",
        "//node/process:supervisor",
        "//node/process:version",
        "//node/replication",
        "//node/snapshot",
        "//node/stats:clock",
        "//node/stats:log",
        "//node/stats:memory",
        "//node/stats:process",
        "//node/tls",
        "//slots:posted_tasks",
        "//slots:strings",
        "@absl",
        "@boost",
    ],
)

cc_binary(
    name = "print_tables",
    testonly = True,
    srcs = ["testing/print_tables.cc"],
    copts = ["-O0"],
    visibility = ["//bazel/reference:__pkg__"],
    deps = [
        ":node",
        "//admin/diagnosis:finding",
        "//admin/monitoring:full_snapshot",
        "//admin/monitoring:metrics",
        "//node/config:config_store",
        "//node/config:directives",
        "//node/engine",
        "//node/process:stop_signals",
        "//node/process:supervisor",
        "//node/registry:argument_notation",
        "//node/stats:log",
        "//node/stats:system_clock",
        "@absl",
        "@nlohmann_json",
    ],
)

cc_binary(
    name = "slotmesh-node",
    srcs = ["main.cc"],
    linkopts = [
        # Modules may use libm without naming it.
        "-Wl,--no-as-needed,-lm,--as-needed",
    ] + select({
        # A sanitizer replaces malloc.
        "//bazel:libc_malloc": ["-Wl,--exclude-libs,ALL"],
        "//conditions:default": [
            "-Wl,--export-dynamic,--version-script,$(location exports.lds)",
        ],
    }),
    visibility = ["//node:__pkg__"],
    deps = [
        ":config_check",
        ":node",
        "//node/cluster/driver:node_directory",
        "//node/cluster/shared:config_follower",
        "//node/config:config_store",
        "//node/persist:check_tools",
        "//node/process:crash_report",
        "//node/process:file_log",
        "//node/process:open_files",
        "//node/process:own_command",
        "//node/process:pid_file",
        "//node/process:process_title",
        "//node/process:stop_signals",
        "//node/process:supervisor",
        "//node/process:temporary_files",
        "//node/process:version",
        "//node/process:version_line",
        "//node/stats:memory",
        "//node/stats:system_clock",
        "//slots:strings",
        "@absl",
    ] + select({
        "//bazel:libc_malloc": [],
        "//conditions:default": [
            "exports.lds",
            "@static_libraries",
        ],
    }),
)

cc_library(
    name = "console_routes",
    srcs = ["console_routes.cc"],
    hdrs = ["console_routes.h"],
    deps = [
        ":http_access",
        "//admin/console:answers_json",
        "//admin/console:cluster_json",
        "//admin/console:files",
        "//admin/http:http_server",
        "//admin/view:cluster_view",
        "//admin/view:json_output",
        "//admin/view:plain_text",
        "//node/acl:users",
        "//node/commands/server",
        "//node/load:load_reports",
        "//node/stats:time_units",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
