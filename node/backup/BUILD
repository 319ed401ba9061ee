# The node's side of backups: snapshots for the tool, and continuous recording.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//node:__subpackages__",
])

cc_library(
    name = "backup_commands",
    srcs = ["backup_commands.cc"],
    hdrs = ["backup_commands.h"],
    deps = [
        ":backups",
        "//node/codec:rdb_reader",
        "//node/commands/common:help",
        "//node/engine",
        "//node/registry:spec",
        "//node/resp:errors",
        "//node/resp:numbers",
        "//node/types:module_values",
        "@absl",
    ],
)

cc_library(
    name = "backup_source",
    hdrs = ["backup_source.h"],
    deps = [
        "//admin/repository:records",
        "//node/clients:client",
    ],
)

cc_library(
    name = "backups",
    srcs = ["backups.cc"],
    hdrs = ["backups.h"],
    deps = [
        ":recorder",
        ":snapshot_readers",
        ":spool_notes",
        ":standalone_source",
        "//admin/view:plain_text",
        "//node/clients:client",
        "//node/commands/server:info_text",
        "//node/process:cpu_list",
        "//node/replication",
        "//node/stats:log",
        "//node/stats:time_units",
        "//slots:strings",
    ],
)

cc_library(
    name = "base_keeper",
    srcs = ["base_keeper.cc"],
    hdrs = ["base_keeper.h"],
    deps = [
        ":backup_source",
        ":housekeeper",
        ":local_snapshot",
        "//admin/repository:marks",
        "//node/stats:log",
        "//node/stats:time_units",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "housekeeper",
    srcs = ["housekeeper.cc"],
    hdrs = ["housekeeper.h"],
    deps = [
        ":local_file",
        ":target_worker",
        "//admin/repository:retention",
        "//admin/repository:shard_log",
        "//admin/repository:stored_file",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "local_file",
    srcs = ["local_file.cc"],
    hdrs = ["local_file.h"],
    deps = [
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "local_snapshot",
    srcs = ["local_snapshot.cc"],
    hdrs = ["local_snapshot.h"],
    deps = [
        ":local_file",
        "//node/persist:background_save",
        "//slots:slot_set",
        "@absl",
    ],
)

cc_library(
    name = "log_uploader",
    srcs = ["log_uploader.cc"],
    hdrs = ["log_uploader.h"],
    deps = [
        ":spool",
        ":target_worker",
        "//admin/repository:marks",
        "//admin/repository:names",
        "//node/persist:mapped_file",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "recorder",
    srcs = ["recorder.cc"],
    hdrs = ["recorder.h"],
    deps = [
        ":backup_source",
        ":base_keeper",
        ":log_uploader",
        ":spool",
        ":spool_notes",
        "//admin/repository:marks",
        "//admin/repository:stored_file",
        "//node/replication",
        "//node/replication:stream_tap",
        "//node/stats:log",
        "//node/stats:time_units",
        "//slots:posted_tasks",
        "//slots:strings",
    ],
)

cc_library(
    name = "snapshot_readers",
    srcs = ["snapshot_readers.cc"],
    hdrs = ["snapshot_readers.h"],
    deps = [
        ":backup_source",
        ":local_snapshot",
        "//admin/repository:records",
        "//node/clients:client",
        "//node/replication",
        "//node/stats:time_units",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "spool",
    srcs = ["spool.cc"],
    hdrs = ["spool.h"],
    deps = [
        ":local_file",
        "//node/replication:backlog",
        "//node/threads:lazy_thread",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "spool_notes",
    srcs = ["spool_notes.cc"],
    hdrs = ["spool_notes.h"],
    deps = [
        "//admin/view:text_file",
        "//node/persist:output_file",
    ],
)

cc_library(
    name = "standalone_source",
    srcs = ["standalone_source.cc"],
    hdrs = ["standalone_source.h"],
    deps = [
        ":backup_source",
        "//node/engine",
    ],
)

cc_library(
    name = "target_worker",
    srcs = ["target_worker.cc"],
    hdrs = ["target_worker.h"],
    deps = [
        "//admin/repository",
        "//admin/repository:names",
        "//admin/store:crypto",
        "//node/stats:clock",
        "//node/threads:lazy_thread",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
