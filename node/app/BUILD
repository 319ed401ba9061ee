load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//visibility:private"])

cc_library(
    name = "version",
    srcs = ["version.cc"],
    hdrs = ["version.h"],
    part = "version",
    visibility = ["//visibility:public"],
)

cc_library(
    name = "version_line",
    srcs = ["version_line.cc"],
    hdrs = ["version_line.h"],
    deps = [
        ":version",
        "//node/commands:server",
        "//node/config",
        "//node/stats:memory",
        "//slots:strings",
    ],
)

cc_library(
    name = "pid_file",
    srcs = ["pid_file.cc"],
    hdrs = ["pid_file.h"],
    deps = [
        "//node/stats:log",
        "//slots:strings",
    ],
)

cc_library(
    name = "file_log",
    srcs = ["file_log.cc"],
    hdrs = ["file_log.h"],
    deps = [
        "//node/config",
        "//node/stats:log",
        "//slots:strings",
        "@absl",
        "@nlohmann_json",
        "@spdlog",
    ],
)

cc_test(
    name = "file_log_test",
    size = "small",
    srcs = ["file_log_test.cc"],
    deps = [
        ":file_log",
        "@gtest",
    ],
)

cc_library(
    name = "datagram",
    srcs = ["datagram.cc"],
    hdrs = ["datagram.h"],
)

cc_library(
    name = "supervisor",
    srcs = ["supervisor.cc"],
    hdrs = ["supervisor.h"],
    deps = [
        ":datagram",
        "//node/config",
        "//node/stats:log",
        "//slots:strings",
    ],
)

cc_library(
    name = "cpu_list",
    srcs = ["cpu_list.cc"],
    hdrs = ["cpu_list.h"],
)

cc_test(
    name = "cpu_list_test",
    size = "small",
    srcs = ["cpu_list_test.cc"],
    deps = [
        ":cpu_list",
        "@gtest",
    ],
)

cc_library(
    name = "own_command",
    srcs = ["own_command.cc"],
    hdrs = ["own_command.h"],
    deps = [
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "temporary_files",
    srcs = ["temporary_files.cc"],
    hdrs = ["temporary_files.h"],
    deps = [
        "//node/stats:log",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "file_claims",
    srcs = ["file_claims.cc"],
    hdrs = ["file_claims.h"],
    deps = [
        "//node/codec:crc64",
        "//node/config",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "file_claims_test",
    size = "small",
    srcs = ["file_claims_test.cc"],
    deps = [
        ":file_claims",
        "@gtest",
    ],
)

cc_library(
    name = "oom_score",
    srcs = ["oom_score.cc"],
    hdrs = ["oom_score.h"],
    deps = [
        "//node/config",
        "@absl",
    ],
)

cc_test(
    name = "oom_score_test",
    size = "small",
    srcs = ["oom_score_test.cc"],
    deps = [
        ":oom_score",
        "@gtest",
    ],
)

cc_library(
    name = "cron",
    srcs = ["cron.cc"],
    hdrs = ["cron.h"],
    deps = [
        "//node/command:dispatcher",
        "//node/commands:field_expiry",
        "//node/net",
        "//node/stats:memory",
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
        "//node/command:dispatcher",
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
    name = "log_ring",
    hdrs = ["log_ring.h"],
    deps = [
        "//node/stats:clock",
        "//node/stats:log",
    ],
)

cc_library(
    name = "bus_access",
    srcs = ["bus_access.cc"],
    hdrs = ["bus_access.h"],
    deps = [
        "//gossip/bus:auth",
        "//node/acl:password",
        "//node/command:dispatcher",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "bus_access_test",
    size = "small",
    srcs = ["bus_access_test.cc"],
    deps = [
        ":bus_access",
        "//node/commands/testing:test_engine",
        "@gtest",
    ],
)

cc_library(
    name = "cluster_metrics",
    srcs = ["cluster_metrics.cc"],
    hdrs = ["cluster_metrics.h"],
    deps = [
        "//admin:metrics",
        "//node/cluster:cluster_state",
        "//node/cluster/migration:migration_manager",
        "//node/command:dispatcher",
    ],
)

cc_test(
    name = "cluster_settings_test",
    size = "small",
    srcs = ["cluster_settings_test.cc"],
    deps = [
        ":cluster_settings",
        "@gtest",
    ],
)

cc_library(
    name = "cluster_settings",
    srcs = ["cluster_settings.cc"],
    hdrs = ["cluster_settings.h"],
    deps = [
        "//gossip:machine",
        "//node/cluster:cluster_state",
        "//node/cluster/control:control_node",
        "//node/config",
        "//slots:slot_map",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "holdings",
    srcs = ["holdings.cc"],
    hdrs = ["holdings.h"],
    deps = [
        "//admin:cluster_control",
        "//node/command:dispatcher",
        "//node/config",
        "//node/persist:outdated_mark",
        "//slots:slot_map",
        "//slots:slot_set",
        "//slots:strings",
    ],
)

cc_library(
    name = "engine_pulse",
    hdrs = ["engine_pulse.h"],
    deps = [
        "//node/config",
        "//node/stats:clock",
        "@absl",
    ],
)

cc_library(
    name = "member_role",
    srcs = ["member_role.cc"],
    hdrs = ["member_role.h"],
    deps = [
        ":engine_pulse",
        ":holdings",
        "//node/cluster:cluster_state",
        "//node/cluster:promotion",
        "//node/cluster:synced_writes",
        "//node/cluster/migration:migration_manager",
        "//node/cluster/net:control_driver",
        "//node/command:dispatcher",
        "//node/replication",
        "//slots:redirect",
        "//slots:strings",
    ],
)

cc_library(
    name = "own_health",
    srcs = ["own_health.cc"],
    hdrs = ["own_health.h"],
    deps = [
        ":version",
        "//admin:health_report",
        "//node/cluster:cluster_state",
        "//node/cluster/migration:migration_book",
        "//node/command:dispatcher",
        "//node/persist:data_files",
        "//node/replication",
        "//node/tls:certificates",
        "//slots/ledger:wire",
    ],
)

cc_library(
    name = "lasting_faults",
    srcs = ["lasting_faults.cc"],
    hdrs = ["lasting_faults.h"],
    deps = [
        ":own_health",
        "//admin:health_report",
        "//node/cluster/net:node_folders",
        "//node/command:dispatcher",
        "//node/stats:time_units",
        "//slots:ids",
        "//slots:strings",
    ],
)

cc_library(
    name = "member_settings",
    srcs = ["member_settings.cc"],
    hdrs = ["member_settings.h"],
    deps = [
        "//admin:urgent_control",
        "//node/acl:password",
        "//node/acl:users",
        "//node/config:config_store",
        "//slots:strings",
        "//slots/ledger:wire",
        "@absl",
    ],
)

cc_test(
    name = "member_settings_test",
    size = "small",
    srcs = ["member_settings_test.cc"],
    deps = [
        ":member_settings",
        "//node/commands/testing:test_engine",
        "@gtest",
    ],
)

cc_library(
    name = "urgent_tasks",
    hdrs = ["urgent_tasks.h"],
)

cc_test(
    name = "urgent_tasks_test",
    size = "small",
    srcs = ["urgent_tasks_test.cc"],
    deps = [
        ":urgent_tasks",
        "@gtest",
    ],
)

cc_library(
    name = "urgent_admin",
    srcs = ["urgent_admin.cc"],
    hdrs = ["urgent_admin.h"],
    deps = [
        ":member_settings",
        ":own_health",
        ":urgent_tasks",
        "//admin:urgent_control",
        "//gossip/bus:auth",
        "//node/command:dispatcher",
        "//node/config:config_store",
        "//node/stats:log",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "peer_conditions",
    srcs = ["peer_conditions.cc"],
    hdrs = ["peer_conditions.h"],
    deps = [
        "//admin:cluster_view",
        "//admin:health_report",
        "//node/cluster:cluster_state",
        "//slots:ids",
        "@absl",
    ],
)

cc_test(
    name = "peer_conditions_test",
    size = "small",
    srcs = ["peer_conditions_test.cc"],
    deps = [
        ":peer_conditions",
        "@gtest",
    ],
)

cc_library(
    name = "cluster_observer",
    srcs = ["cluster_observer.cc"],
    hdrs = ["cluster_observer.h"],
    deps = [
        ":lasting_faults",
        ":member_role",
        ":own_health",
        ":peer_conditions",
        "//admin:cluster_control",
        "//admin:cluster_view",
        "//gossip/bus:transport",
    ],
)

cc_library(
    name = "used_bytes",
    srcs = ["used_bytes.cc"],
    hdrs = ["used_bytes.h"],
    deps = [
        "//admin:cluster_control",
        "//admin:health_report",
        "//node/cluster:cluster_state",
        "//node/command:dispatcher",
        "//node/keyspace",
        "//slots:ids",
    ],
)

cc_library(
    name = "database_changes",
    srcs = ["database_changes.cc"],
    hdrs = ["database_changes.h"],
    deps = [
        ":used_bytes",
        "//node/cluster:cluster_state",
        "//node/cluster/single:placement",
        "//node/command:all_nodes",
        "//node/command:dispatcher",
        "//node/config:maxmemory_policy",
        "//slots:strings",
    ],
)

cc_library(
    name = "library_states",
    srcs = ["library_states.cc"],
    hdrs = ["library_states.h"],
    deps = [
        "//admin:cluster_control",
        "//functions:cluster_libraries",
        "//node/cluster:cluster_state",
        "//node/cluster:library_digest",
        "//slots/ledger:view",
    ],
)

cc_library(
    name = "declared_cluster",
    srcs = ["declared_cluster.cc"],
    hdrs = ["declared_cluster.h"],
    deps = [
        "//admin:cluster_control",
        "//admin:peer_calls",
        "//admin/declared:declaration",
        "//admin/declared:forming",
        "//admin/declared:reconciler",
        "//gossip/bus:auth",
        "//node/cluster/net:resolver",
        "//node/config",
        "//node/config:seed_address",
        "//node/stats:clock",
        "@absl",
    ],
)

cc_library(
    name = "cluster_node",
    srcs = [
        "cluster_admin.cc",
        "cluster_node.cc",
        "module_cluster.cc",
        "own_proposals.cc",
        "script_sharing.cc",
    ],
    hdrs = [
        "cluster_admin.h",
        "cluster_node.h",
        "member_network.h",
        "module_cluster.h",
        "own_proposals.h",
        "script_sharing.h",
    ],
    deps = [
        ":bus_access",
        ":cluster_metrics",
        ":cluster_observer",
        ":cluster_settings",
        ":database_changes",
        ":declared_cluster",
        ":holdings",
        ":library_states",
        ":log_ring",
        ":member_role",
        ":synced_wiring",
        ":urgent_admin",
        ":used_bytes",
        ":version",
        "//admin:check",
        "//admin:cluster_control",
        "//admin:metrics",
        "//admin:page",
        "//admin:peer_calls",
        "//admin:service",
        "//admin/declared:declaration",
        "//admin/declared:readiness",
        "//admin/declared:standing",
        "//functions",
        "//functions:cluster_libraries",
        "//functions:flags",
        "//functions:shared_scripts",
        "//gossip:machine",
        "//gossip/bus:auth",
        "//modules",
        "//node/cluster:cluster_commands",
        "//node/cluster:cluster_state",
        "//node/cluster:emptied_shard",
        "//node/cluster:empty_primary",
        "//node/cluster:held_databases",
        "//node/cluster:held_slots",
        "//node/cluster:little_endian",
        "//node/cluster:lost_shard",
        "//node/cluster:outage_log",
        "//node/cluster:promotion",
        "//node/cluster:replica_migration",
        "//node/cluster:synced_writes",
        "//node/cluster:whole_keys",
        "//node/cluster/all_nodes:exchange",
        "//node/cluster/all_nodes:frames",
        "//node/cluster/migration:migration_book",
        "//node/cluster/migration:migration_manager",
        "//node/cluster/migration:slot_journal",
        "//node/cluster/net:control_driver",
        "//node/cluster/net:resolver",
        "//node/cluster/pubsub:monitor_relay",
        "//node/cluster/pubsub:peer_frames",
        "//node/cluster/pubsub:relay",
        "//node/cluster/single:placement",
        "//node/cluster/single:single_address",
        "//node/command:dispatcher",
        "//node/keyspace",
        "//node/keyspace:reclaimers",
        "//node/net",
        "//node/persist:data_files",
        "//node/snapshot",
        "//node/stats:log",
        "//node/stats:memory",
        "//slots:redirect",
        "//slots:strings",
        "@absl",
        "@boost",
    ],
)

cc_library(
    name = "metrics_source",
    srcs = ["metrics_source.cc"],
    hdrs = ["metrics_source.h"],
    deps = [
        ":version",
        "//admin:metrics",
        "//node/command:dispatcher",
        "//node/commands:persistence",
        "//node/replication",
        "//node/stats:memory",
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
        "//node/commands:server",
        "//node/keyspace:reclaimers",
        "//node/net",
        "@boost",
    ],
)

cc_library(
    name = "open_files",
    srcs = ["open_files.cc"],
    hdrs = ["open_files.h"],
    deps = [
        "//node/config:config_store",
        "//node/stats:log",
        "//slots:strings",
    ],
)

cc_library(
    name = "stop_signals",
    srcs = ["stop_signals.cc"],
    hdrs = ["stop_signals.h"],
)

cc_test(
    name = "stop_signals_test",
    size = "small",
    srcs = ["stop_signals_test.cc"],
    deps = [
        ":stop_signals",
        "@gtest",
    ],
)

cc_library(
    name = "elf_symbols",
    srcs = ["elf_symbols.cc"],
    hdrs = ["elf_symbols.h"],
    deps = [":mapped_files"],
)

cc_test(
    name = "elf_symbols_test",
    size = "small",
    srcs = ["elf_symbols_test.cc"],
    deps = [
        ":elf_symbols",
        "@gtest",
    ],
)

cc_library(
    name = "mapped_files",
    srcs = ["mapped_files.cc"],
    hdrs = ["mapped_files.h"],
)

cc_test(
    name = "mapped_files_test",
    size = "small",
    srcs = ["mapped_files_test.cc"],
    deps = [
        ":mapped_files",
        "@gtest",
    ],
)

cc_library(
    name = "signal_context",
    srcs = ["signal_context.cc"],
    hdrs = ["signal_context.h"],
    deps = ["@absl"],
)

cc_test(
    name = "signal_context_test",
    size = "small",
    srcs = ["signal_context_test.cc"],
    deps = [
        ":signal_context",
        "@gtest",
    ],
)

cc_library(
    name = "crash_report",
    srcs = ["crash_report.cc"],
    hdrs = ["crash_report.h"],
    deps = [
        ":datagram",
        ":elf_symbols",
        ":mapped_files",
        ":signal_context",
        "//node/command:argument_notation",
        "//node/command:dispatcher",
        "//node/commands:server",
        "//node/config:config_store",
        "//slots:strings",
    ],
)

cc_library(
    name = "certificate_login",
    srcs = ["certificate_login.cc"],
    hdrs = ["certificate_login.h"],
    deps = [
        "//node/command:dispatcher",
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
        "//node/command:dispatcher",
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
    name = "settings",
    srcs = ["settings.cc"],
    hdrs = ["settings.h"],
    deps = [
        ":cpu_list",
        ":oom_score",
        ":open_files",
        "//node/command:dispatcher",
        "//node/command:engine_settings",
        "//node/command:ignored_password",
        "//node/config:config_store",
        "//node/net",
        "//node/stats:allocator_mover",
        "//node/stats:log",
        "//node/stats:memory",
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
    name = "synced_wiring",
    srcs = ["synced_wiring.cc"],
    hdrs = ["synced_wiring.h"],
    deps = [
        "//node/cluster:synced_writes",
        "//node/config:config_store",
        "//node/net",
        "//node/replication",
        "@absl",
    ],
)

cc_library(
    name = "config_check",
    srcs = ["config_check.cc"],
    hdrs = ["config_check.h"],
    deps = [
        ":bus_access",
        ":cluster_settings",
        ":declared_cluster",
        "//admin/http:http_server",
        "//gossip/bus:auth",
        "//node/config",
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
        ":log_ring",
        "//node/command:dispatcher",
        "//node/command:spec",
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
        ":bus_access",
        ":certificate_login",
        ":cluster_node",
        ":cluster_settings",
        ":config_check",
        ":connection_log",
        ":cpu_list",
        ":cron",
        ":defragmentation",
        ":engine_pulse",
        ":file_claims",
        ":file_libraries",
        ":http_access",
        ":log_ring",
        ":metrics_source",
        ":process_control",
        ":server_log",
        ":settings",
        ":stop_signals",
        ":supervisor",
        ":urgent_tasks",
        ":version",
        "//admin:page",
        "//admin/http:http_server",
        "//functions",
        "//modules",
        "//modules/net:asio_descriptors",
        "//node/cluster/migration:slot_commands",
        "//node/command:client",
        "//node/command:dispatcher",
        "//node/command:every_node",
        "//node/commands:acl",
        "//node/commands:client",
        "//node/commands:client_line",
        "//node/commands:command_family",
        "//node/commands:connection",
        "//node/commands:data_families",
        "//node/commands:generic",
        "//node/commands:migrate",
        "//node/commands:pubsub",
        "//node/commands:sentinel",
        "//node/commands:server",
        "//node/commands:sort",
        "//node/commands:transactions",
        "//node/config:config_store",
        "//node/data:hash",
        "//node/keyspace",
        "//node/keyspace:reclaimers",
        "//node/net",
        "//node/net:migrate_connections",
        "//node/net:peer_connections",
        "//node/persist:aof_files",
        "//node/persist:data_files",
        "//node/persist:disk_refusal",
        "//node/persist:output_file",
        "//node/persist:rdb_files",
        "//node/replication",
        "//node/snapshot",
        "//node/stats:clock",
        "//node/stats:log",
        "//node/stats:memory",
        "//node/tls",
        "//slots:strings",
        "@absl",
        "@boost",
    ],
)

cc_library(
    name = "process_title",
    srcs = ["process_title.cc"],
    hdrs = ["process_title.h"],
    deps = [
        "//node/config",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "process_title_test",
    size = "small",
    srcs = ["process_title_test.cc"],
    deps = [
        ":process_title",
        "@gtest",
    ],
)

cc_binary(
    name = "print_tables",
    testonly = True,
    srcs = ["print_tables.cc"],
    copts = ["-O0"],
    visibility = ["//bazel/reference:__pkg__"],
    deps = [
        ":node",
        ":stop_signals",
        ":supervisor",
        "//admin:finding",
        "//admin:metrics",
        "//admin:metrics_testing",
        "//node/command:argument_notation",
        "//node/command:dispatcher",
        "//node/config:config_store",
        "//node/config:directives",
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
        ":crash_report",
        ":file_log",
        ":node",
        ":open_files",
        ":own_command",
        ":pid_file",
        ":process_title",
        ":stop_signals",
        ":supervisor",
        ":temporary_files",
        ":version",
        ":version_line",
        "//node/config:config_store",
        "//node/persist:check_tools",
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

compile_in_groups()
