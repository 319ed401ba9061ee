# The tool's side of backups: taking, fetching and verifying them.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//admin:__subpackages__",
])

cc_library(
    name = "fetch",
    srcs = ["fetch.cc"],
    hdrs = ["fetch.h"],
    deps = [
        ":workbench",
        "//admin/repository:contents",
        "//admin/repository:marks",
        "//admin/repository:restore_plan",
        "//admin/repository:time_text",
        "//admin/restore:saved_keys",
        "//admin/session",
        "//slots:slot_set",
        "@absl",
    ],
)

cc_library(
    name = "full_backup",
    srcs = ["full_backup.cc"],
    hdrs = ["full_backup.h"],
    deps = [
        ":shard_snapshot",
        ":slot_cover",
        "//admin/repository",
        "//admin/repository:contents",
        "//admin/repository:names",
        "//admin/repository:records",
        "//admin/repository:stored_file",
        "//admin/resp:locate",
        "//admin/restore:backup_calls",
        "//admin/session",
        "//node/threads:in_parallel",
        "@absl",
    ],
)

cc_library(
    name = "recording",
    srcs = ["recording.cc"],
    hdrs = ["recording.h"],
    deps = [
        "//admin/view:info_fields",
        "//admin/restore:backup_calls",
        "//admin/rpc:config_edits",
        "//admin/session",
        "@absl",
    ],
)

cc_library(
    name = "replay_log",
    srcs = ["replay_log.cc"],
    hdrs = ["replay_log.h"],
    deps = [
        "//admin/repository:marks",
        "//admin/repository:records",
        "//admin/repository:shard_log",
        "//node/persist:aof_commands",
        "//node/replication:stream_tap",
        "//node/resp:args",
        "//node/resp:request_text",
        "//slots:strings",
    ],
)

cc_library(
    name = "scratch_node",
    srcs = ["scratch_node.cc"],
    hdrs = ["scratch_node.h"],
    deps = [
        ":work_folder",
        "//admin/repository:records",
        "//admin/resp:resp_client",
        "//admin/session",
        "//admin/session:process",
        "//node/persist:aof_manifest",
        "//slots:whole_slots",
        "@absl",
    ],
)

cc_library(
    name = "shard_snapshot",
    srcs = ["shard_snapshot.cc"],
    hdrs = ["shard_snapshot.h"],
    deps = [
        "//admin/repository:records",
        "//admin/resp:locate",
        "//admin/restore:backup_calls",
        "//admin/session",
        "//node/resp:request_text",
        "@absl",
    ],
)

cc_library(
    name = "slot_cover",
    srcs = ["slot_cover.cc"],
    hdrs = ["slot_cover.h"],
    deps = [
        "//admin/repository:records",
        "//slots:slot_set",
    ],
)

cc_library(
    name = "target_access",
    srcs = ["target_access.cc"],
    hdrs = ["target_access.h"],
    deps = [
        ":workbench",
        "//admin/repository",
        "//admin/repository:names",
        "//admin/session",
        "//admin/store:crypto",
        "@absl",
    ],
)

cc_library(
    name = "verify",
    srcs = ["verify.cc"],
    hdrs = ["verify.h"],
    deps = [
        ":workbench",
        "//admin/repository:contents",
        "//admin/repository:names",
        "//admin/repository:stored_file",
        "//admin/restore:saved_keys",
        "//node/commands/server:digest",
        "@absl",
    ],
)

cc_library(
    name = "work_folder",
    srcs = ["work_folder.cc"],
    hdrs = ["work_folder.h"],
    deps = [
        "//admin/session",
        "@absl",
    ],
)

cc_library(
    name = "workbench",
    srcs = ["workbench.cc"],
    hdrs = ["workbench.h"],
    deps = [
        ":replay_log",
        ":scratch_node",
        ":work_folder",
        "//admin/repository",
        "//admin/repository:names",
        "//admin/repository:shard_log",
        "//admin/repository:stored_file",
        "//slots:whole_slots",
        "@absl",
    ],
)

cc_test(
    name = "replay_log_test",
    size = "small",
    srcs = ["replay_log_test.cc"],
    deps = [
        ":replay_log",
        "//admin/repository:marks",
        "//node/resp:request_text",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "slot_cover_test",
    size = "small",
    srcs = ["slot_cover_test.cc"],
    deps = [
        ":slot_cover",
        "@gtest",
    ],
)

compile_in_groups()
