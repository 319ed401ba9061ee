# The command families, one library each; node/app says which of them a node serves.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")
load("//node/commands/testing:scripts.bzl", "script_test")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "lookup",
    hdrs = [
        "lookup.h",
        "prefetch.h",
    ],
    visibility = ["//visibility:private"],
    deps = [
        "//node/command:dispatcher",
        "//node/keyspace",
        "//node/keyspace:key_prefetch",
        "//node/resp:errors",
        "//node/resp:numbers",
    ],
)

cc_library(
    name = "blocking",
    srcs = ["blocking.cc"],
    hdrs = ["blocking.h"],
    visibility = ["//visibility:private"],
    deps = [
        "//node/command:dispatcher",
        "//node/resp:errors",
        "//node/resp:numbers",
    ],
)

cc_library(
    name = "multi_pop",
    srcs = ["multi_pop.cc"],
    hdrs = ["multi_pop.h"],
    visibility = ["//visibility:private"],
    deps = [
        ":lookup",
        "//slots:strings",
    ],
)

cc_library(
    name = "expiry_option",
    srcs = ["expiry_option.cc"],
    hdrs = ["expiry_option.h"],
    visibility = ["//visibility:private"],
    deps = [
        ":lookup",
        "//node/command:dispatcher",
        "//node/keyspace",
        "//node/resp:errors",
        "//node/stats:time_units",
        "//slots:strings",
    ],
)

cc_library(
    name = "string_comparison",
    srcs = ["string_comparison.cc"],
    hdrs = ["string_comparison.h"],
    visibility = ["//visibility:private"],
    deps = [
        "//node/data:hash",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "strings",
    srcs = [
        "string_reply.h",
        "strings_change.cc",
        "strings_handlers.h",
        "strings_increx.cc",
        "strings_lcs.cc",
        "strings_read.cc",
        "strings_set.cc",
        "strings_table.cc",
        "strings_take.cc",
    ],
    hdrs = ["strings.h"],
    deps = [
        ":expiry_option",
        ":lookup",
        ":string_comparison",
        "//node/command:dispatcher",
        "//node/command:spec",
        "//slots:movable_keys",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "bitmaps",
    srcs = [
        "bitmaps.cc",
        "bitmaps_field.cc",
        "bitmaps_handlers.h",
        "bitmaps_table.cc",
    ],
    hdrs = ["bitmaps.h"],
    deps = [
        ":lookup",
        "//node/command:dispatcher",
        "//node/command:spec",
        "//node/data:bits",
        "//slots:movable_keys",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "sort",
    srcs = [
        "sort.cc",
        "sort_pattern.cc",
        "sort_pattern.h",
    ],
    hdrs = ["sort.h"],
    deps = [
        ":hash_change",
        ":lookup",
        ":text_order",
        "//node/command:dispatcher",
        "//node/command:spec",
        "//node/config:config_store",
        "//node/types:hash",
        "//node/types:list",
        "//slots:hash_slot",
        "//slots:movable_keys",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "text_order",
    srcs = ["text_order.cc"],
    hdrs = ["text_order.h"],
    visibility = ["//visibility:private"],
)

cc_test(
    name = "text_order_test",
    size = "small",
    srcs = ["text_order_test.cc"],
    deps = [
        ":text_order",
        "//slots:strings",
        "@gtest",
    ],
)

cc_library(
    name = "lists",
    srcs = [
        "lists_change.cc",
        "lists_handlers.h",
        "lists_move.cc",
        "lists_pop.cc",
        "lists_push.cc",
        "lists_read.cc",
        "lists_table.cc",
    ],
    hdrs = ["lists.h"],
    deps = [
        ":blocking",
        ":lookup",
        ":multi_pop",
        "//node/command:dispatcher",
        "//node/command:spec",
        "//node/types:list",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "streams",
    srcs = [
        "streams_add.cc",
        "streams_change.cc",
        "streams_claim.cc",
        "streams_groups.cc",
        "streams_handlers.h",
        "streams_info.cc",
        "streams_nack.cc",
        "streams_pending.cc",
        "streams_producers.cc",
        "streams_range.cc",
        "streams_read.cc",
        "streams_removal.cc",
        "streams_shared.cc",
        "streams_table.cc",
    ],
    hdrs = ["streams.h"],
    deps = [
        ":blocking",
        ":help",
        ":lookup",
        "//node/command:dispatcher",
        "//node/command:spec",
        "//node/types:stream",
        "//slots:movable_keys",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "pubsub",
    srcs = [
        "pubsub.cc",
        "pubsub_all_nodes.cc",
        "pubsub_handlers.h",
        "pubsub_table.cc",
    ],
    hdrs = ["pubsub.h"],
    deps = [
        ":help",
        "//node/command:dispatcher",
        "//node/command:reply_from_all",
        "//node/command:spec",
        "//node/resp:errors",
        "//node/resp:glob",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "other_database",
    hdrs = ["other_database.h"],
    deps = ["//node/command:dispatcher"],
)

cc_library(
    name = "generic",
    srcs = [
        "generic_dump.cc",
        "generic_expire.cc",
        "generic_handlers.h",
        "generic_keys.cc",
        "generic_move.cc",
        "generic_object.cc",
        "generic_scan.cc",
        "generic_table.cc",
    ],
    hdrs = ["generic.h"],
    deps = [
        ":other_database",
        ":random_key",
        ":expiry_option",
        ":key_scan",
        ":lookup",
        ":scan_request",
        "//node/acl:users",
        "//node/codec:rdb_format",
        "//node/command:dispatcher",
        "//node/command:spec",
        "//node/keyspace:entry_codec",
        "//node/keyspace",
        "//node/resp:glob",
        "//node/stats:log",
        "//node/types:module_values",
        "//slots:hash_slot",
        "//slots:slot_set",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "migrate_exchange",
    srcs = ["migrate_exchange.cc"],
    hdrs = ["migrate_exchange.h"],
    deps = [
        "//node/resp:args",
        "//node/resp:reply_reader",
        "//node/resp:request_text",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "migrate_exchange_test",
    size = "small",
    srcs = ["migrate_exchange_test.cc"],
    deps = [
        ":migrate_exchange",
        "@gtest",
    ],
)

cc_library(
    name = "migrate",
    srcs = [
        "migrate.cc",
        "migrator.cc",
    ],
    hdrs = [
        "migrate.h",
        "migrator.h",
    ],
    deps = [
        ":lookup",
        ":migrate_exchange",
        "//node/command:dispatcher",
        "//node/command:peer_connection",
        "//node/command:spec",
        "//node/keyspace",
        "//node/keyspace:entry_codec",
        "//slots:check",
        "//slots:movable_keys",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "flush_test",
    size = "small",
    srcs = ["flush_test.cc"],
    deps = [
        "//node/command:dispatcher",
        "//node/commands/testing:test_engine",
        "//node/keyspace:sliced_reclaimer",
        "@gtest",
    ],
)

cc_test(
    name = "migrator_test",
    size = "small",
    srcs = ["migrator_test.cc"],
    deps = [
        ":generic",
        ":lists",
        ":migrate",
        ":strings",
        ":transactions",
        "//node/commands/testing:test_engine",
        "//node/journal:memory_sink",
        "//slots:strings",
        "@gtest",
    ],
)

cc_library(
    name = "command_family",
    srcs = ["command_family.cc"],
    hdrs = ["command_family.h"],
    deps = [
        "//node/command:command_info",
        "//node/command:dispatcher",
        "//node/command:spec",
        "//node/resp:errors",
        "//node/resp:glob",
        "//slots:key_spec",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "metadata_test",
    size = "small",
    srcs = ["metadata_test.cc"],
    deps = [
        ":acl",
        ":bitmaps",
        ":client",
        ":command_family",
        ":connection",
        ":generic",
        ":hashes",
        ":lists",
        ":geo",
        ":hyperloglog",
        ":migrate",
        ":pubsub",
        ":server",
        ":sets",
        ":sort",
        ":streams",
        ":strings",
        ":transactions",
        ":zsets",
        "//node/commands/testing:metadata",
        "@gtest",
        "@nlohmann_json",
    ],
)

script_test(
    name = "command_script_test",
    srcs = ["command_script_test.cc"],
    scripts = glob(["scripts/command*.script"]),
    deps = [
        ":command_family",
        ":generic",
        ":strings",
    ],
)

script_test(
    name = "lists_script_test",
    srcs = ["lists_script_test.cc"],
    scripts = glob([
        "scripts/lists*.script",
        "scripts/sort*.script",
    ]),
    deps = [
        ":generic",
        ":hashes",
        ":lists",
        ":sets",
        ":sort",
        ":strings",
        ":zsets",
        "//node/commands/testing:server_family",
    ],
)

script_test(
    name = "streams_script_test",
    srcs = ["streams_script_test.cc"],
    scripts = glob(["scripts/streams*.script"]),
    deps = [
        ":generic",
        ":streams",
        ":strings",
        "//node/commands/testing:server_family",
    ],
)

script_test(
    name = "keys_script_test",
    srcs = ["keys_script_test.cc"],
    scripts = glob([
        "scripts/bitmaps*.script",
        "scripts/generic*.script",
        "scripts/strings*.script",
    ]),
    deps = [
        ":bitmaps",
        ":generic",
        ":lists",
        ":strings",
        "//node/commands/testing:server_family",
    ],
)

cc_library(
    name = "transactions",
    srcs = ["transactions.cc"],
    hdrs = ["transactions.h"],
    deps = [
        "//node/command:dispatcher",
        "//node/resp:errors",
        "@absl",
    ],
)

cc_library(
    name = "acl",
    srcs = [
        "acl_handlers.h",
        "acl_questions.cc",
        "acl_rows.cc",
        "acl_users.cc",
    ],
    hdrs = ["acl.h"],
    deps = [
        ":help",
        "//node/acl:users",
        "//node/command:dispatcher",
        "//node/command:every_node",
        "//node/command:ignored_password",
        "//node/command:reply_from_all",
        "//node/command:spec",
        "//node/resp:errors",
        "//node/resp:numbers",
        "//node/stats:log",
        "//node/stats:time_units",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "connection",
    srcs = ["connection.cc"],
    hdrs = ["connection.h"],
    deps = [
        "//node/command:dispatcher",
        "//node/resp:errors",
        "//node/resp:numbers",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "help",
    hdrs = ["help.h"],
    deps = [
        "//node/resp:reply",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "local_client",
    hdrs = ["local_client.h"],
    deps = [
        "//node/command:client",
        "//node/config",
    ],
)

cc_library(
    name = "client_line",
    srcs = ["client_line.cc"],
    hdrs = ["client_line.h"],
    deps = [
        "//node/command:client",
        "//node/command:dispatcher",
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
        "//node/command:client",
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
        "client_rows.cc",
        "client_self.cc",
        "client_tracking.cc",
    ],
    hdrs = ["client.h"],
    deps = [
        ":client_filter",
        ":client_line",
        ":connection",
        ":help",
        "//node/command:all_nodes",
        "//node/command:client",
        "//node/command:dispatcher",
        "//node/command:every_node",
        "//node/command:reply_from_all",
        "//node/resp:errors",
        "//node/resp:numbers",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "info_text",
    srcs = ["info_text.cc"],
    hdrs = ["info_text.h"],
    visibility = ["//visibility:private"],
    deps = [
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
        "//node/command:dispatcher",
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
        ":generic",
        ":shutdown",
        ":strings",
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
        "server_container_rows.cc",
        "server_debug.cc",
        "server_handlers.h",
        "server_hotkeys.cc",
        "server_info.cc",
        "server_keyspace.cc",
        "server_latency.cc",
        "server_logs.cc",
        "server_memory.cc",
        "server_process.cc",
        "server_rows.cc",
        "server_save.cc",
    ],
    hdrs = [
        "event_classes.h",
        "server.h",
    ],
    deps = [
        ":client_line",
        ":connection",
        ":digest",
        ":generic",
        ":help",
        ":info_text",
        ":local_client",
        ":other_database",
        ":persistence",
        ":replication_view",
        ":shutdown",
        "//node/command:all_nodes",
        "//node/command:bus_faults",
        "//node/command:client",
        "//node/command:dispatcher",
        "//node/command:every_node",
        "//node/command:reply_from_all",
        "//node/command:script_errors",
        "//node/config:config_store",
        "//node/config:directives",
        "//node/keyspace",
        "//node/keyspace:entry_codec",
        "//node/resp:errors",
        "//node/resp:glob",
        "//node/resp:numbers",
        "//node/stats:hot_keys",
        "//node/stats:latency_monitor",
        "//node/stats:log",
        "//node/stats:memory",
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

script_test(
    name = "session_script_test",
    srcs = ["session_script_test.cc"],
    scripts = glob([
        "scripts/acl*.script",
        "scripts/client*.script",
        "scripts/connection*.script",
        "scripts/monitor*.script",
        "scripts/pubsub*.script",
        "scripts/server*.script",
        "scripts/tracking*.script",
        "scripts/transactions*.script",
    ]),
    deps = [
        ":generic",
        ":pubsub",
        ":strings",
        "//node/commands/testing:server_family",
    ],
)

cc_test(
    name = "leftover_test",
    size = "small",
    srcs = ["leftover_test.cc"],
    deps = [
        ":generic",
        ":strings",
        "//node/commands/testing:reply_text",
        "//node/commands/testing:test_engine",
        "//slots:hash_slot",
        "@gtest",
    ],
)

cc_test(
    name = "limits_test",
    size = "small",
    srcs = ["limits_test.cc"],
    deps = [
        ":generic",
        ":strings",
        "//node/commands/testing:reply_text",
        "//node/commands/testing:server_family",
        "@gtest",
    ],
)

cc_test(
    name = "database_limits_test",
    size = "small",
    srcs = ["database_limits_test.cc"],
    deps = [
        ":generic",
        ":lists",
        ":strings",
        "//node/commands/testing:reply_text",
        "//node/commands/testing:server_family",
        "@gtest",
    ],
)

cc_test(
    name = "refusals_test",
    size = "small",
    srcs = ["refusals_test.cc"],
    deps = [
        ":strings",
        ":transactions",
        "//node/command:dispatcher",
        "//node/commands/testing:test_engine",
        "@gtest",
    ],
)

cc_test(
    name = "pinned_reply_test",
    size = "small",
    srcs = ["pinned_reply_test.cc"],
    deps = [
        ":data_families",
        ":generic",
        "//node/commands/testing:server_family",
        "//node/commands/testing:test_engine",
        "//node/keyspace:reclaimers",
        "//node/keyspace:relocator",
        "//node/resp:split_args",
        "//node/snapshot",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "freeing_test",
    size = "small",
    srcs = ["freeing_test.cc"],
    deps = [
        ":data_families",
        ":generic",
        ":sort",
        "//node/commands/testing:server_family",
        "//node/commands/testing:test_engine",
        "//node/keyspace:sliced_reclaimer",
        "//node/resp:split_args",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "key_access_test",
    size = "small",
    srcs = ["key_access_test.cc"],
    deps = [
        ":data_families",
        ":generic",
        ":migrate",
        ":sort",
        "//node/acl:request",
        "//node/commands/testing:random_requests",
        "//node/commands/testing:server_family",
        "//node/commands/testing:test_engine",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "memory_test",
    size = "small",
    srcs = ["memory_test.cc"],
    deps = [
        ":server",
        "//node/commands/testing:server_family",
        "@gtest",
    ],
)

cc_test(
    name = "transactions_test",
    size = "small",
    srcs = ["transactions_test.cc"],
    deps = [
        ":generic",
        ":strings",
        "//node/commands/testing:reply_text",
        "//node/commands/testing:server_family",
        "@gtest",
    ],
)

cc_library(
    name = "scan_request",
    srcs = ["scan_request.cc"],
    hdrs = ["scan_request.h"],
    visibility = ["//node/cluster:__pkg__"],
    deps = [
        ":lookup",
        "//node/command:dispatcher",
        "//node/data:hash",
        "//node/resp:errors",
        "//node/resp:glob",
        "//node/types:module_values",
        "//node/types:value_type",
        "//slots:ids",
        "//slots:strings",
    ],
)

cc_library(
    name = "key_scan",
    srcs = ["key_scan.cc"],
    hdrs = ["key_scan.h"],
    visibility = ["//node/cluster:__pkg__"],
    deps = [
        ":scan_request",
        "//node/command:dispatcher",
        "//slots:hash_slot",
        "//slots:slot_set",
        "//slots:strings",
    ],
)

cc_library(
    name = "random_count",
    hdrs = ["random_count.h"],
    visibility = ["//visibility:private"],
    deps = [
        ":lookup",
        "//slots:strings",
    ],
)

cc_library(
    name = "sets",
    srcs = [
        "sets_algebra.cc",
        "sets_handlers.h",
        "sets_members.cc",
        "sets_random.cc",
        "sets_table.cc",
    ],
    hdrs = ["sets.h"],
    deps = [
        ":lookup",
        ":random_count",
        ":scan_request",
        "//node/command:dispatcher",
        "//node/command:spec",
        "//node/types:set",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "hash_change",
    srcs = ["hash_change.cc"],
    hdrs = ["hash_change.h"],
    visibility = ["//visibility:private"],
    deps = [
        ":lookup",
        "//node/types:hash",
    ],
)

cc_library(
    name = "hashes",
    srcs = [
        "field_fate.cc",
        "field_fate.h",
        "hash_words.cc",
        "hash_words.h",
        "hashes_expire.cc",
        "hashes_fields.cc",
        "hashes_handlers.h",
        "hashes_read.cc",
        "hashes_table.cc",
        "hashes_write.cc",
    ],
    hdrs = ["hashes.h"],
    deps = [
        ":expiry_option",
        ":hash_change",
        ":lookup",
        ":random_count",
        ":scan_request",
        "//node/command:dispatcher",
        "//node/command:spec",
        "//node/types:hash",
        "//slots:movable_keys",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "field_expiry",
    srcs = ["field_expiry.cc"],
    hdrs = ["field_expiry.h"],
    deps = [
        "//node/command:dispatcher",
        "//node/types:hash",
    ],
)

cc_test(
    name = "field_expiry_test",
    size = "small",
    srcs = ["field_expiry_test.cc"],
    deps = [
        ":field_expiry",
        ":generic",
        ":hashes",
        ":strings",
        "//node/commands/testing:reply_text",
        "//node/commands/testing:test_engine",
        "//slots:strings",
        "@gtest",
    ],
)

script_test(
    name = "sets_hashes_script_test",
    srcs = ["sets_hashes_script_test.cc"],
    scripts = glob([
        "scripts/hashes*.script",
        "scripts/sets*.script",
    ]),
    deps = [
        ":generic",
        ":hashes",
        ":pubsub",
        ":sets",
        ":strings",
        "//node/commands/testing:server_family",
    ],
)

cc_library(
    name = "random_key",
    hdrs = ["random_key.h"],
    deps = ["//node/command:dispatcher"],
)

cc_library(
    name = "zsets_common",
    srcs = ["zsets_common.cc"],
    hdrs = ["zsets_common.h"],
    visibility = ["//modules:__subpackages__"],
    deps = [
        ":lookup",
        "//node/command:dispatcher",
        "//node/keyspace",
        "//node/resp:errors",
        "//node/resp:numbers",
        "//node/types:zset",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "zsets",
    srcs = [
        "zsets_change.cc",
        "zsets_combine.cc",
        "zsets_handlers.h",
        "zsets_pop.cc",
        "zsets_range.cc",
        "zsets_read.cc",
        "zsets_read_table.cc",
        "zsets_write_table.cc",
    ],
    hdrs = ["zsets.h"],
    deps = [
        ":blocking",
        ":lookup",
        ":multi_pop",
        ":random_count",
        ":scan_request",
        ":zsets_common",
        "//node/command:dispatcher",
        "//node/keyspace",
        "//node/resp:errors",
        "//node/resp:numbers",
        "//node/types:set",
        "//node/types:zset",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "geo",
    srcs = [
        "geo_handlers.h",
        "geo_places.cc",
        "geo_search.cc",
        "geo_table.cc",
    ],
    hdrs = ["geo.h"],
    deps = [
        ":zsets_common",
        "//node/command:dispatcher",
        "//node/data:geohash",
        "//node/resp:numbers",
        "//node/types:zset",
        "//slots:movable_keys",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "hyperloglog",
    srcs = [
        "hyperloglog.cc",
        "hyperloglog_debug.cc",
        "hyperloglog_handlers.h",
        "hyperloglog_table.cc",
    ],
    hdrs = ["hyperloglog.h"],
    deps = [
        ":lookup",
        "//node/command:dispatcher",
        "//node/data:hyperloglog",
        "//node/keyspace",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "arrays",
    srcs = [
        "arrays_aggregate.cc",
        "arrays_handlers.h",
        "arrays_insert.cc",
        "arrays_read.cc",
        "arrays_search.cc",
        "arrays_table.cc",
        "arrays_write.cc",
    ],
    hdrs = ["arrays.h"],
    deps = [
        ":lookup",
        "//node/command:dispatcher",
        "//node/keyspace",
        "//node/types:array",
        "//node/types:array_queries",
        "//slots:strings",
        "@absl",
    ],
)

script_test(
    name = "arrays_script_test",
    srcs = ["arrays_script_test.cc"],
    scripts = glob(["scripts/arrays*.script"]),
    deps = [
        ":arrays",
        ":generic",
        ":strings",
        "//node/commands/testing:server_family",
    ],
)

script_test(
    name = "zsets_script_test",
    srcs = ["zsets_script_test.cc"],
    scripts = glob([
        "scripts/zsets*.script",
        "scripts/geo*.script",
        "scripts/hyperloglog*.script",
    ]),
    deps = [
        ":generic",
        ":geo",
        ":hyperloglog",
        ":strings",
        ":zsets",
        "//node/commands/testing:server_family",
    ],
)

cc_library(
    name = "vector_sets",
    srcs = [
        "vector_sets_change.cc",
        "vector_sets_handlers.h",
        "vector_sets_read.cc",
        "vector_sets_search.cc",
        "vector_sets_table.cc",
        "vector_words.cc",
        "vector_words.h",
    ],
    hdrs = ["vector_sets.h"],
    deps = [
        ":lookup",
        ":random_count",
        "//node/command:dispatcher",
        "//node/keyspace",
        "//node/types:vector_filter",
        "//node/types:vector_set",
        "//slots:strings",
        "@absl",
    ],
)

script_test(
    name = "vector_sets_script_test",
    srcs = ["vector_sets_script_test.cc"],
    scripts = glob(["scripts/vector_sets*.script"]),
    deps = [
        ":generic",
        ":strings",
        ":vector_sets",
        "//node/commands/testing:server_family",
    ],
)

# The families of all data types.
cc_library(
    name = "data_families",
    srcs = ["data_families.cc"],
    hdrs = ["data_families.h"],
    deps = [
        ":arrays",
        ":bitmaps",
        ":geo",
        ":hashes",
        ":hyperloglog",
        ":lists",
        ":sets",
        ":streams",
        ":strings",
        ":vector_sets",
        ":zsets",
        "//node/command:spec",
        "@absl",
    ],
)

cc_library(
    name = "sentinel",
    srcs = ["sentinel.cc"],
    hdrs = ["sentinel.h"],
    deps = [
        ":client_line",
        ":help",
        ":server",
        "//node/command:dispatcher",
        "//node/command:reply_from_all",
        "//node/command:spec",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
