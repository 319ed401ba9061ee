# Replication: the stream of a primary, those who follow it, and this node when it follows.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")
load("//node/commands/testing:scripts.bzl", "script_test")

package(default_visibility = [
    "//node/app:__pkg__",
    "//node/member:__pkg__",
])

cc_library(
    name = "backlog",
    srcs = ["backlog.cc"],
    hdrs = ["backlog.h"],
    visibility = [
        "//node/app:__pkg__",
        "//node/backup:__pkg__",
        "//node/member:__pkg__",
    ],
    deps = ["//slots:check"],
)

cc_library(
    name = "history",
    hdrs = ["history.h"],
    visibility = ["//node:__subpackages__"],
)

cc_library(
    name = "ack_waits",
    srcs = ["ack_waits.cc"],
    hdrs = ["ack_waits.h"],
    deps = ["//node/clients:client"],
)

cc_library(
    name = "replica_watcher",
    hdrs = ["replica_watcher.h"],
    visibility = ["//node:__subpackages__"],
    deps = ["//slots:ids"],
)

cc_library(
    name = "replica",
    srcs = [
        "replica.cc",
        "stream_output.cc",
    ],
    hdrs = [
        "replica.h",
        "stream_output.h",
    ],
    deps = [
        ":backlog",
        ":plain_stream",
        "//node/clients:client",
        "//node/persist:output_file",
        "//slots:ids",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "replicas",
    srcs = [
        "full_sync.cc",
        "replicas.cc",
    ],
    hdrs = [
        "full_sync.h",
        "replicas.h",
    ],
    deps = [
        ":ack_waits",
        ":backlog",
        ":history",
        ":replica",
        ":replica_watcher",
        ":stream_tap",
        "//node/engine",
        "//node/journal",
        "//node/persist:background_save",
        "//node/resp:request_text",
        "//node/snapshot",
        "//node/stats:log",
        "//node/stats:time_units",
        "//slots:posted_tasks",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "failover",
    srcs = ["failover.cc"],
    hdrs = ["failover.h"],
    deps = [
        ":replica",
        ":replicas",
        "//node/engine",
        "//node/stats:log",
        "//slots:strings",
    ],
)

cc_library(
    name = "discarded_tail",
    srcs = ["discarded_tail.cc"],
    hdrs = ["discarded_tail.h"],
    deps = [
        ":backlog",
        "//node/persist:aof_commands",
        "//slots:strings",
    ],
)

cc_test(
    name = "discarded_tail_test",
    size = "small",
    srcs = ["discarded_tail_test.cc"],
    deps = [
        ":discarded_tail",
        "@gtest",
    ],
)

cc_library(
    name = "stream_reader",
    srcs = ["stream_reader.cc"],
    hdrs = ["stream_reader.h"],
    deps = [
        ":stream_tap",
        "//node/clients:client",
        "//node/dispatch:dispatcher",
        "//node/persist:aof_commands",
        "//node/persist:slot_commands",
        "//node/persist:whole_databases",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "plain_stream",
    srcs = ["plain_stream.cc"],
    hdrs = ["plain_stream.h"],
    deps = [
        "//node/persist:aof_commands",
        "//node/resp:args",
        "//slots:check",
        "//slots:strings",
    ],
)

cc_test(
    name = "plain_stream_test",
    size = "small",
    srcs = ["plain_stream_test.cc"],
    deps = [
        ":plain_stream",
        "//node/persist:aof_commands",
        "//node/resp:request_text",
        "@absl",
        "@gtest",
    ],
)

cc_library(
    name = "copy_receiver",
    srcs = ["copy_receiver.cc"],
    hdrs = ["copy_receiver.h"],
    deps = [
        "//node/persist:copied_data",
        "//node/resp:numbers",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "replication",
    srcs = [
        "primary_link.cc",
        "replication.cc",
        "replication_commands.cc",
        "replication_info.cc",
        "single_port_handlers.cc",
        "single_port_handlers.h",
    ],
    hdrs = [
        "primary_link.h",
        "replication.h",
        "skipped_writes.h",
    ],
    visibility = [
        "//node/app:__pkg__",
        "//node/backup:__pkg__",
        "//node/cluster/shared:__pkg__",
        "//node/member:__pkg__",
    ],
    deps = [
        ":copy_receiver",
        ":discarded_tail",
        ":failover",
        ":history",
        ":replicas",
        ":stream_reader",
        "//node/clients:client",
        "//node/commands/server:replication_view",
        "//node/config:config_store",
        "//node/dispatch:dispatcher",
        "//node/engine",
        "//node/engine:peer_connection",
        "//node/persist:copied_data",
        "//node/persist:rdb_save",
        "//node/persist:slot_commands",
        "//node/registry",
        "//node/registry:spec",
        "//node/resp:errors",
        "//node/resp:numbers",
        "//node/resp:request_text",
        "//node/snapshot",
        "//node/stats:log",
        "//node/stats:time_units",
        "//slots:posted_tasks",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "world",
    testonly = True,
    srcs = ["testing/world.cc"],
    hdrs = ["testing/world.h"],
    deps = [
        ":replication",
        "//node/commands/generic",
        "//node/commands/hashes",
        "//node/commands/lists",
        "//node/commands/server:digest",
        "//node/commands/sets",
        "//node/commands/strings",
        "//node/commands/testing:server_family",
        "//node/commands/testing:test_engine",
        "//node/commands/zsets",
        "//node/persist:arriving_copy",
        "//node/persist:load_rdb",
        "//node/persist:rdb_load",
        "//node/resp:parser",
        "//node/snapshot",
        "//slots:check",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "replication_test",
    size = "small",
    srcs = ["replication_test.cc"],
    deps = [
        ":replica",
        ":replication",
        ":world",
        "//node/persist:output_file",
        "//node/persist:rdb_save",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "backlog_test",
    size = "small",
    srcs = ["backlog_test.cc"],
    deps = [
        ":backlog",
        "@gtest",
    ],
)

script_test(
    name = "replication_script_test",
    srcs = ["replication_script_test.cc"],
    scripts = glob(["scripts/*.script"]),
    deps = [
        ":replication",
        "//node/commands/strings",
        "//node/commands/testing:server_family",
    ],
)

cc_test(
    name = "metadata_test",
    size = "small",
    srcs = ["metadata_test.cc"],
    deps = [
        ":replication",
        "//node/commands/generic",
        "//node/commands/migrate",
        "//node/commands/sort",
        "//node/commands/testing:metadata",
        "@gtest",
        "@nlohmann_json",
    ],
)

cc_test(
    name = "failover_test",
    size = "small",
    srcs = ["failover_test.cc"],
    deps = [
        ":failover",
        ":world",
        "@gtest",
    ],
)

cc_test(
    name = "own_writes_test",
    size = "small",
    srcs = ["own_writes_test.cc"],
    deps = [
        ":world",
        "@gtest",
    ],
)

cc_library(
    name = "stream_tap",
    hdrs = ["stream_tap.h"],
    visibility = [
        "//admin/backup:__pkg__",
        "//admin/repository:__pkg__",
        "//node/app:__pkg__",
        "//node/backup:__pkg__",
        "//node/member:__pkg__",
    ],
    deps = ["//node/resp:args"],
)

compile_in_groups()
