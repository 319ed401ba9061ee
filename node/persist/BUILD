# RDB files: when the data is saved to disk, and how it comes back.
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//node/app:__pkg__",
    "//node/member:__pkg__",
    "//node/replication:__pkg__",
])

cc_library(
    name = "output_file",
    srcs = ["output_file.cc"],
    hdrs = ["output_file.h"],
    visibility = [
        "//admin/restore:__pkg__",
        "//admin/store:__pkg__",
        "//node/app:__pkg__",
        "//node/backup:__pkg__",
        "//node/member:__pkg__",
        "//node/replication:__pkg__",
    ],
    deps = [
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "memory_file",
    testonly = True,
    hdrs = ["testing/memory_file.h"],
    deps = [
        ":output_file",
        "@absl",
    ],
)

cc_library(
    name = "mapped_file",
    srcs = ["mapped_file.cc"],
    hdrs = ["mapped_file.h"],
    part = "readers",
    visibility = [
        "//admin/cli:__pkg__",
        "//admin/restore:__pkg__",
        "//modules:__pkg__",
        "//node/backup:__pkg__",
        "//node/replication:__pkg__",
    ],
    deps = [
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "rdb_save",
    srcs = [
        "chunk_packer.cc",
        "command_file_writer.cc",
        "element_commands.cc",
        "rdb_file_writer.cc",
        "rdb_output_thread.cc",
        "rdb_save.cc",
    ],
    hdrs = [
        "chunk_packer.h",
        "command_file_writer.h",
        "element_commands.h",
        "rdb_file_writer.h",
        "rdb_output_thread.h",
        "rdb_save.h",
        "snapshot_writer.h",
    ],
    visibility = [
        "//admin/restore:__pkg__",
        "//node/app:__pkg__",
        "//node/member:__pkg__",
        "//node/replication:__pkg__",
    ],
    deps = [
        ":output_file",
        "//node/codec:crc64",
        "//node/codec:rdb_format",
        "//node/codec:rdb_reader",
        "//node/codec:rdb_writer",
        "//node/data:listpack",
        "//node/keyspace",
        "//node/keyspace:entry_codec",
        "//node/resp:args",
        "//node/resp:numbers",
        "//node/resp:request_text",
        "//node/snapshot",
        "//node/types:module_values",
        "//node/types:type_settings",
        "//slots:check",
        "@absl",
    ],
)

cc_library(
    name = "slot_commands",
    hdrs = ["slot_commands.h"],
    visibility = ["//node:__subpackages__"],
    deps = [
        "//node/resp:args",
        "//slots:slot_set",
        "@absl",
    ],
)

cc_library(
    name = "rdb_file_reader",
    srcs = ["rdb_file_reader.cc"],
    hdrs = ["rdb_file_reader.h"],
    part = "readers",
    visibility = [
        "//admin/cli:__pkg__",
        "//admin/restore:__pkg__",
        "//node/replication:__pkg__",
    ],
    deps = [
        "//node/codec:crc64",
        "//node/codec:key_metadata",
        "//node/codec:rdb_header",
        "//node/codec:rdb_reader",
        "//node/keyspace",
        "//node/keyspace:entry_codec",
        "//node/resp:numbers",
        "//node/resp:split_args",
        "//node/stats:time_units",
        "//node/types:load_value",
        "//node/types:module_values",
        "//slots:slot_set",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "check_tools",
    srcs = [
        "aof_check.cc",
        "check_tools.cc",
        "rdb_check.cc",
    ],
    hdrs = [
        "aof_check.h",
        "check_tools.h",
        "rdb_check.h",
    ],
    part = "readers",
    visibility = [
        "//admin/cli:__pkg__",
        "//node/app:__pkg__",
    ],
    deps = [
        ":aof_commands",
        ":aof_manifest",
        ":mapped_file",
        ":rdb_file_reader",
        "//node/codec:rdb_format",
        "//node/codec:rdb_header",
        "//node/resp:numbers",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "whole_databases",
    srcs = ["whole_databases.cc"],
    hdrs = ["whole_databases.h"],
    visibility = [
        "//admin/restore:__pkg__",
        "//node:__subpackages__",
    ],
    deps = [
        "//node/keyspace",
        "//node/resp:args",
        "//slots:strings",
        "//slots:whole_slots",
        "@absl",
    ],
)

cc_library(
    name = "rdb_load",
    srcs = ["rdb_load.cc"],
    hdrs = ["rdb_load.h"],
    deps = [
        ":rdb_file_reader",
        ":whole_databases",
        "//node/data:prefetch",
        "//node/keyspace",
        "//node/resp:numbers",
        "//slots:hash_slot",
        "//slots:slot_set",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "load_rdb",
    testonly = True,
    hdrs = ["testing/load_rdb.h"],
    deps = [
        ":mapped_file",
        ":rdb_load",
        "//node/keyspace",
        "@absl",
    ],
)

cc_library(
    name = "rdb_stream_loader",
    srcs = [
        "rdb_records.cc",
        "rdb_stream_loader.cc",
    ],
    hdrs = [
        "rdb_records.h",
        "rdb_stream_loader.h",
    ],
    deps = [
        ":rdb_load",
        "//node/codec:key_metadata",
        "//node/codec:rdb_header",
        "//node/codec:rdb_reader",
        "//node/data:listpack",
        "//node/keyspace",
        "//node/resp:numbers",
        "//slots:check",
        "@absl",
    ],
)

cc_library(
    name = "arriving_copy",
    srcs = ["arriving_copy.cc"],
    hdrs = ["arriving_copy.h"],
    deps = [
        ":copied_data",
        ":rdb_load",
        ":rdb_stream_loader",
        "//node/engine",
        "//node/keyspace",
        "//slots:check",
        "@absl",
    ],
)

cc_library(
    name = "background_save",
    srcs = ["background_save.cc"],
    hdrs = ["background_save.h"],
    visibility = [
        "//node/app:__pkg__",
        "//node/backup:__pkg__",
        "//node/member:__pkg__",
        "//node/replication:__pkg__",
    ],
    deps = [
        ":output_file",
        ":rdb_save",
        "//node/engine",
        "//node/snapshot",
        "//node/stats:time_units",
        "//slots:posted_tasks",
        "@absl",
    ],
)

cc_library(
    name = "copied_data",
    hdrs = ["copied_data.h"],
    deps = [
        ":rdb_save",
        "//node/commands/server:persistence",
        "@absl",
    ],
)

cc_library(
    name = "rdb_files",
    srcs = ["rdb_files.cc"],
    hdrs = ["rdb_files.h"],
    deps = [
        ":arriving_copy",
        ":background_save",
        ":copied_data",
        ":disk_refusal",
        ":function_texts",
        ":mapped_file",
        ":output_file",
        ":rdb_load",
        ":rdb_save",
        ":slot_commands",
        ":whole_databases",
        "//node/commands/server:persistence",
        "//node/engine",
        "//node/resp:errors",
        "//node/snapshot",
        "//node/stats:log",
        "//node/stats:time_units",
        "//slots:posted_tasks",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "disk_refusal",
    hdrs = ["disk_refusal.h"],
    deps = ["//node/engine"],
)

cc_library(
    name = "function_texts",
    hdrs = ["function_texts.h"],
    deps = ["@absl"],
)

cc_library(
    name = "append_file",
    srcs = ["append_file.cc"],
    hdrs = ["append_file.h"],
    deps = [
        "//node/threads:lazy_thread",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "file_remover",
    srcs = ["file_remover.cc"],
    hdrs = ["file_remover.h"],
    deps = ["//node/threads:lazy_thread"],
)

cc_test(
    name = "file_remover_test",
    size = "small",
    srcs = ["file_remover_test.cc"],
    deps = [
        ":file_remover",
        "@gtest",
    ],
)

cc_library(
    name = "aof_manifest",
    srcs = ["aof_manifest.cc"],
    hdrs = ["aof_manifest.h"],
    part = "readers",
    visibility = [
        "//admin/backup:__pkg__",
        "//node/app:__pkg__",
        "//node/member:__pkg__",
        "//node/replication:__pkg__",
    ],
    deps = [
        "//node/resp:numbers",
        "//node/resp:split_args",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "aof_folder",
    srcs = ["aof_folder.cc"],
    hdrs = ["aof_folder.h"],
    deps = [
        ":aof_manifest",
        ":mapped_file",
        ":output_file",
        "//node/config",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "aof_folder_test",
    size = "small",
    srcs = ["aof_folder_test.cc"],
    deps = [
        ":aof_folder",
        "//node/config",
        "@absl",
        "@gtest",
    ],
)

cc_library(
    name = "aof_commands",
    srcs = ["aof_commands.cc"],
    hdrs = ["aof_commands.h"],
    part = "readers",
    visibility = [
        "//admin/backup:__pkg__",
        "//admin/repository:__pkg__",
        "//node/app:__pkg__",
        "//node/member:__pkg__",
        "//node/replication:__pkg__",
    ],
    deps = [
        "//node/codec:crc64",
        "@absl",
    ],
)

cc_test(
    name = "aof_commands_test",
    size = "small",
    srcs = ["aof_commands_test.cc"],
    deps = [
        ":aof_commands",
        "@gtest",
    ],
)

cc_library(
    name = "aof_log",
    srcs = ["aof_log.cc"],
    hdrs = ["aof_log.h"],
    deps = [
        ":aof_commands",
        ":append_file",
        "//node/codec:crc64",
        "//node/config:config_store",
        "//node/journal",
        "//node/stats:time_units",
        "@absl",
    ],
)

cc_library(
    name = "aof_files",
    srcs = [
        "aof_files.cc",
        "aof_load.cc",
    ],
    hdrs = [
        "aof_files.h",
        "aof_load.h",
    ],
    deps = [
        ":aof_commands",
        ":aof_folder",
        ":aof_log",
        ":aof_manifest",
        ":background_save",
        ":disk_refusal",
        ":file_remover",
        ":function_texts",
        ":mapped_file",
        ":output_file",
        ":rdb_load",
        ":rdb_save",
        ":slot_commands",
        ":whole_databases",
        "//node/clients:client",
        "//node/codec:rdb_header",
        "//node/commands/server:persistence",
        "//node/dispatch:dispatcher",
        "//node/engine",
        "//node/resp:errors",
        "//node/snapshot",
        "//node/stats:log",
        "//slots:posted_tasks",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "outdated_mark",
    srcs = ["outdated_mark.cc"],
    hdrs = ["outdated_mark.h"],
    deps = [
        ":mapped_file",
        ":output_file",
        "//node/codec:crc64",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "data_files",
    srcs = ["data_files.cc"],
    hdrs = ["data_files.h"],
    deps = [
        ":aof_files",
        ":copied_data",
        ":outdated_mark",
        ":output_file",
        ":rdb_files",
        "//node/commands/server:persistence",
        "//node/engine",
        "//node/stats:log",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "data_files_test",
    size = "small",
    srcs = ["data_files_test.cc"],
    deps = [
        ":data_files",
        ":output_file",
        "//node/commands/strings",
        "//node/commands/testing:server_family",
        "//node/commands/testing:test_engine",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "aof_test",
    size = "small",
    srcs = ["aof_test.cc"],
    deps = [
        ":aof_commands",
        ":aof_log",
        ":aof_manifest",
        "//node/config:config_store",
        "//node/journal",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "aof_load_test",
    size = "small",
    srcs = ["aof_load_test.cc"],
    deps = [
        ":aof_files",
        "//node/commands/lists",
        "//node/commands/strings",
        "//node/commands/testing:server_family",
        "//node/commands/testing:test_engine",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "check_tools_test",
    size = "small",
    srcs = ["check_tools_test.cc"],
    deps = [
        ":aof_commands",
        ":check_tools",
        ":rdb_save",
        "//node/codec:crc64",
        "//node/keyspace",
        "//slots:strings",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "rdb_output_thread_test",
    size = "small",
    srcs = ["rdb_output_thread_test.cc"],
    deps = [
        ":output_file",
        ":rdb_save",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "big_values_test",
    size = "small",
    srcs = ["big_values_test.cc"],
    deps = [
        ":aof_commands",
        ":load_rdb",
        ":memory_file",
        ":rdb_load",
        ":rdb_save",
        "//node/commands/arrays",
        "//node/commands/bitmaps",
        "//node/commands/generic",
        "//node/commands/geo",
        "//node/commands/hashes",
        "//node/commands/hyperloglog",
        "//node/commands/lists",
        "//node/commands/server",
        "//node/commands/server:digest",
        "//node/commands/sets",
        "//node/commands/sort",
        "//node/commands/streams",
        "//node/commands/strings",
        "//node/commands/testing:random_requests",
        "//node/commands/testing:server_family",
        "//node/commands/testing:test_engine",
        "//node/commands/zsets",
        "//node/keyspace:entry_codec",
        "//slots:strings",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "rdb_files_test",
    size = "small",
    srcs = ["rdb_files_test.cc"],
    deps = [
        ":memory_file",
        ":rdb_files",
        ":rdb_save",
        "//node/commands/testing:test_engine",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "whole_databases_test",
    size = "small",
    srcs = ["whole_databases_test.cc"],
    deps = [
        ":load_rdb",
        ":memory_file",
        ":rdb_load",
        ":rdb_save",
        ":whole_databases",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "rdb_test",
    size = "small",
    srcs = ["rdb_test.cc"],
    data = glob(["testdata/*.rdb"]) + ["//e2e:peer_files"],
    deps = [
        ":aof_commands",
        ":load_rdb",
        ":mapped_file",
        ":memory_file",
        ":rdb_load",
        ":rdb_save",
        ":rdb_stream_loader",
        "//bazel:peer_data",
        "//bazel:shared_data",
        "//node/codec:crc64",
        "//node/codec:rdb_format",
        "//node/codec:rdb_writer",
        "//node/commands:data_families",
        "//node/commands/generic",
        "//node/commands/server:digest",
        "//node/commands/testing:server_family",
        "//node/commands/testing:test_engine",
        "//node/keyspace:entry_codec",
        "//slots:strings",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "rdb_versions_test",
    size = "small",
    srcs = ["rdb_versions_test.cc"],
    deps = [
        ":mapped_file",
        ":rdb_stream_loader",
        "//bazel:shared_data",
        "//node/codec:dump",
        "//node/commands:data_families",
        "//node/commands/generic",
        "//node/commands/testing:reply_text",
        "//node/commands/testing:server_family",
        "//node/commands/testing:test_engine",
        "//node/data:listpack",
        "//node/journal:memory_sink",
        "//slots:strings",
        "@gtest",
    ],
)

fuzz_test(
    name = "rdb_file_fuzz_test",
    srcs = ["rdb_file_fuzz_test.cc"],
    corpus = glob([
        "corpus/*.rdb",
        "testdata/*.rdb",
    ]),
    deps = [
        ":check_tools",
        ":load_rdb",
        ":rdb_load",
        ":rdb_stream_loader",
        "//node/commands/server:digest",
        "//node/keyspace:entry_codec",
        "//slots:check",
    ],
)

fuzz_test(
    name = "aof_fuzz_test",
    srcs = ["aof_fuzz_test.cc"],
    corpus = [
        "corpus/increment.aof",
        "corpus/manifest.txt",
    ],
    deps = [
        ":aof_commands",
        ":aof_manifest",
        "//slots:check",
    ],
)

cc_test(
    name = "chunk_packer_test",
    size = "small",
    srcs = ["chunk_packer_test.cc"],
    deps = [
        ":rdb_save",
        "//node/codec:rdb_writer",
        "@gtest",
    ],
)

cc_test(
    name = "background_save_test",
    size = "small",
    srcs = ["background_save_test.cc"],
    deps = [
        ":background_save",
        ":memory_file",
        "//node/commands/testing:test_engine",
        "//slots:strings",
        "@gtest",
    ],
)

compile_in_groups()
