# The format of backups, and the plan for restoring one moment of them.
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//admin:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "contents",
    srcs = ["contents.cc"],
    hdrs = ["contents.h"],
    deps = [
        ":records",
        ":repository",
        ":shard_log",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "envelope",
    srcs = ["envelope.cc"],
    hdrs = ["envelope.h"],
    deps = [
        "//admin/store:crypto",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "marks",
    srcs = ["marks.cc"],
    hdrs = ["marks.h"],
    deps = [
        ":names",
        ":records",
        "//node/persist:aof_commands",
        "//node/replication:stream_tap",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "names",
    srcs = ["names.cc"],
    hdrs = ["names.h"],
    deps = [
        "//node/resp:numbers",
        "//slots:ids",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "records",
    srcs = ["records.cc"],
    hdrs = ["records.h"],
    deps = [
        ":names",
        "//slots:slot_set",
        "//slots:whole_slots",
        "@absl",
        "@nlohmann_json",
    ],
)

cc_library(
    name = "repository",
    srcs = ["repository.cc"],
    hdrs = ["repository.h"],
    deps = [
        ":envelope",
        ":names",
        "//admin/store:object_store",
        "//admin/store:open_store",
        "//admin/view:text_file",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "restore_plan",
    srcs = ["restore_plan.cc"],
    hdrs = ["restore_plan.h"],
    deps = [
        ":shard_log",
        "//slots:slot_set",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "retention",
    srcs = ["retention.cc"],
    hdrs = ["retention.h"],
    deps = [
        ":repository",
        ":shard_log",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "shard_log",
    srcs = ["shard_log.cc"],
    hdrs = ["shard_log.h"],
    deps = [
        ":names",
        ":records",
        ":repository",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "stored_file",
    srcs = ["stored_file.cc"],
    hdrs = ["stored_file.h"],
    deps = [
        ":records",
        ":repository",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "time_text",
    srcs = ["time_text.cc"],
    hdrs = ["time_text.h"],
    deps = [
        "//admin/view:plain_text",
        "//slots:strings",
        "@absl",
    ],
)

fuzz_test(
    name = "repository_fuzz_test",
    srcs = ["repository_fuzz_test.cc"],
    corpus = glob(["corpus/*.bin"]),
    deps = [
        ":envelope",
        ":marks",
        ":names",
        ":records",
        ":time_text",
        "//admin/store:s3_credentials",
        "//admin/store:s3_replies",
        "//slots:check",
    ],
)

cc_test(
    name = "envelope_test",
    size = "small",
    srcs = ["envelope_test.cc"],
    deps = [
        ":envelope",
        "@gtest",
    ],
)

cc_test(
    name = "restore_plan_test",
    size = "small",
    srcs = ["restore_plan_test.cc"],
    deps = [
        ":restore_plan",
        ":retention",
        "@gtest",
    ],
)

cc_test(
    name = "time_text_test",
    size = "small",
    srcs = ["time_text_test.cc"],
    deps = [
        ":time_text",
        "@gtest",
    ],
)

compile_in_groups()
