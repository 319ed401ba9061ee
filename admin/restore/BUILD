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
        ":opaque_modules",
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
        ":restore_config",
        ":restore_modules",
        ":restore_target",
        ":saved_keys",
        "//admin/import",
        "//admin/session",
        "//node/persist:rdb_file_reader",
        "//node/resp:glob",
        "//slots:hash_slot",
        "//slots:slot_set",
        "//slots:strings",
        "//slots:tenant_libraries",
        "@absl",
    ],
)

cc_library(
    name = "backup_calls",
    srcs = ["backup_calls.cc"],
    hdrs = ["backup_calls.h"],
    deps = [
        "//admin/repository:records",
        "//admin/resp:locate",
        "//admin/resp:resp_client",
        "@absl",
    ],
)

cc_library(
    name = "opaque_modules",
    srcs = ["opaque_modules.cc"],
    hdrs = ["opaque_modules.h"],
    deps = [
        "//node/codec:key_metadata",
        "//node/codec:rdb_reader",
        "//node/codec:rdb_writer",
        "//node/codec:type_id",
        "//node/types:module_values",
        "//node/types:value_loader",
        "//node/types:value_type",
    ],
)

cc_library(
    name = "rdb_export",
    srcs = ["rdb_export.cc"],
    hdrs = ["rdb_export.h"],
    deps = [
        ":key_batches",
        ":restore",
        ":saved_keys",
        "//admin/session",
        "//node/codec:crc64",
        "//node/persist:output_file",
        "//node/persist:rdb_save",
        "//slots:hash_slot",
        "//slots:tenant_libraries",
        "@absl",
    ],
)

cc_library(
    name = "restore_config",
    srcs = ["restore_config.cc"],
    hdrs = ["restore_config.h"],
    deps = [
        ":restore_target",
        "//admin/import",
        "//admin/repository:records",
        "//admin/rpc:config_edits",
        "//admin/rpc:wire_names",
        "//node/cluster/link:library_digest",
        "//node/config",
        "//node/config:directives",
        "//slots:tenant_libraries",
        "@absl",
    ],
)

cc_library(
    name = "restore_modules",
    srcs = ["restore_modules.cc"],
    hdrs = ["restore_modules.h"],
    deps = [
        ":restore_target",
        ":saved_keys",
        "//admin/session",
        "@absl",
    ],
)

cc_library(
    name = "restore_target",
    srcs = ["restore_target.cc"],
    hdrs = ["restore_target.h"],
    deps = [
        ":backup_calls",
        "//admin/import",
        "//admin/repository:records",
        "//admin/session",
        "//admin/view:info_fields",
        "//slots:database_text",
        "//slots:whole_slots",
        "@absl",
    ],
)

cc_library(
    name = "saved_keys",
    srcs = ["saved_keys.cc"],
    hdrs = ["saved_keys.h"],
    deps = [
        ":expiry_shift",
        ":rdb_source",
        "//admin/repository:records",
        "//admin/session",
        "//node/resp:glob",
        "//slots:hash_slot",
        "//slots:slot_set",
        "//slots:tenant_libraries",
        "@absl",
    ],
)

compile_in_groups()
