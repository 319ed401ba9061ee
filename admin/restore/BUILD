# Copies the keys of RDB files into a running cluster.
load("//bazel:groups.bzl", "cc_library", "compile_in_groups")

package(default_visibility = ["//admin:__subpackages__"])

cc_library(
    name = "expiry_shift",
    srcs = ["expiry_shift.cc"],
    hdrs = ["expiry_shift.h"],
    deps = [
        "//node/keyspace:entry",
        "//node/types:hash",
    ],
)

cc_library(
    name = "import_file",
    srcs = ["import_file.cc"],
    hdrs = ["import_file.h"],
    deps = [
        ":key_batches",
        ":rdb_source",
        "//admin/import",
        "//admin/session",
        "@absl",
    ],
)

cc_library(
    name = "key_batches",
    srcs = ["key_batches.cc"],
    hdrs = ["key_batches.h"],
    deps = [
        "//admin/import",
        "//admin/session",
        "//node/keyspace:entry",
        "//node/keyspace:entry_codec",
        "@absl",
    ],
)

cc_library(
    name = "rdb_source",
    srcs = ["rdb_source.cc"],
    hdrs = ["rdb_source.h"],
    deps = [
        "//admin/import",
        "//admin/session",
        "//functions/engine:flags",
        "//node/keyspace:entry",
        "//node/persist:mapped_file",
        "//node/persist:rdb_file_reader",
        "//node/persist:whole_databases",
        "//node/resp:numbers",
        "//node/stats:time_units",
        "//slots:whole_slots",
        "@absl",
    ],
)

cc_library(
    name = "restore",
    srcs = ["restore.cc"],
    hdrs = ["restore.h"],
    deps = [
        ":expiry_shift",
        ":key_batches",
        ":rdb_source",
        "//admin/import",
        "//admin/session",
        "//node/persist:rdb_file_reader",
        "//node/resp:glob",
        "//slots:hash_slot",
        "//slots:slot_set",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
