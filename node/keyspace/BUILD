load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

# Databases and their entries: what others include.
cc_library(
    name = "entry_codec",
    srcs = ["entry_codec.cc"],
    hdrs = ["entry_codec.h"],
    visibility = [
        "//admin/cli:__pkg__",
        "//admin/restore:__pkg__",
        "//modules:__subpackages__",
        "//node:__subpackages__",
    ],
    deps = [
        ":entry",
        "//node/codec:dump",
        "//node/codec:key_metadata",
        "//node/codec:rdb_reader",
        "//node/codec:rdb_writer",
        "//node/types:load_value",
        "//node/types:module_values",
        "//node/types:type_settings",
        "@absl",
    ],
)

cc_library(
    name = "keyspace",
    srcs = [
        "database.cc",
        "database_invariants.cc",
        "database_slots.cc",
        "keyspace.cc",
    ],
    hdrs = [
        "access_clock.h",
        "big_value_gate.h",
        "database.h",
        "keyspace.h",
        "observer.h",
        "shared_state.h",
    ],
    deps = [
        ":entry",
        ":hashed_key",
        ":slot_index",
        ":slot_table",
        "//node/data:hash",
        "//node/types:expiry_note",
        "//slots:check",
        "//slots:ids",
        "//slots:slot_set",
        "//slots:whole_slots",
        "@absl",
    ],
)

cc_library(
    name = "key_prefetch",
    srcs = ["key_prefetch.cc"],
    hdrs = ["key_prefetch.h"],
    deps = [
        ":hashed_key",
        ":keyspace",
        ":slot_table",
        "//node/data:prefetch",
        "//slots:check",
        "@absl",
    ],
)

cc_library(
    name = "entry",
    srcs = ["entry.cc"],
    hdrs = ["entry.h"],
    visibility = [
        "//admin/restore:__pkg__",
        "//functions:__subpackages__",
        "//modules:__subpackages__",
        "//node:__subpackages__",
    ],
    deps = [
        "//node/data:memory_mover",
        "//node/data:size_class",
        "//node/resp:string_buffer",
        "//node/types:module_values",
        "//node/types:unix_millis",
        "//node/types:value_type",
        "//slots:check",
    ],
)

cc_library(
    name = "slot_index",
    srcs = ["slot_index.cc"],
    hdrs = ["slot_index.h"],
    deps = ["//slots:check"],
)

cc_library(
    name = "hashed_key",
    hdrs = ["hashed_key.h"],
)

cc_library(
    name = "slot_table",
    srcs = [
        "byte_account.cc",
        "slot_table.cc",
    ],
    hdrs = [
        "byte_account.h",
        "slot_table.h",
        "whole_table.h",
    ],
    deps = [
        ":entry",
        ":hashed_key",
        "//node/data:hash",
        "//node/data:hash_table",
        "//slots:whole_slots",
        "@absl",
    ],
)

cc_library(
    name = "evictor",
    srcs = ["evictor.cc"],
    hdrs = ["evictor.h"],
    deps = [
        ":keyspace",
        "//slots:check",
        "@absl",
    ],
)

cc_test(
    name = "evictor_test",
    size = "small",
    srcs = ["evictor_test.cc"],
    deps = [
        ":evictor",
        "//slots:slot_set",
        "@gtest",
    ],
)

# Tested beside the snapshots that come in between (node/snapshot).
cc_library(
    name = "relocator",
    srcs = ["relocator.cc"],
    hdrs = ["relocator.h"],
    deps = [
        ":keyspace",
        "//node/data:memory_mover",
        "@absl",
    ],
)

cc_library(
    name = "reclaimers",
    srcs = ["reclaimers.cc"],
    hdrs = ["reclaimers.h"],
    linkopts = ["-lpthread"],
    deps = [
        ":keyspace",
        ":slot_table",
        "//node/threads:lazy_thread",
    ],
)

cc_library(
    name = "sliced_reclaimer",
    testonly = True,
    hdrs = ["testing/sliced_reclaimer.h"],
    deps = [
        ":keyspace",
        ":slot_table",
    ],
)

cc_binary(
    name = "keyspace_bench",
    testonly = True,
    srcs = ["keyspace_bench.cc"],
    deps = [
        ":key_prefetch",
        ":keyspace",
        "@benchmark",
        "@jemalloc",
    ],
)

cc_binary(
    name = "worst_case_bench",
    testonly = True,
    srcs = ["worst_case_bench.cc"],
    deps = [
        ":keyspace",
        "@jemalloc",
    ],
)

cc_library(
    name = "test_object",
    testonly = True,
    hdrs = ["testing/test_object.h"],
    deps = ["//node/types:value_type"],
)

cc_test(
    name = "entry_test",
    size = "small",
    srcs = ["entry_test.cc"],
    deps = [
        ":entry",
        ":test_object",
        "@gtest",
    ],
)

cc_test(
    name = "database_test",
    size = "small",
    srcs = ["database_test.cc"],
    deps = [
        ":keyspace",
        ":reclaimers",
        ":sliced_reclaimer",
        ":test_object",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "whole_database_test",
    size = "small",
    srcs = ["whole_database_test.cc"],
    deps = [
        ":keyspace",
        ":sliced_reclaimer",
        ":slot_table",
        "//node/types:hash",
        "//node/types:list",
        "//node/types:stream",
        "//slots:hash_slot",
        "@gtest",
    ],
)

cc_test(
    name = "memory_test",
    size = "small",
    srcs = ["memory_test.cc"],
    # The sanitizers bring an allocator of their own.
    program = "jemalloc",
    tags = ["no-sanitizer"],
    deps = [
        ":keyspace",
        "@gtest",
        "@jemalloc",
    ],
)

cc_test(
    name = "slot_index_test",
    size = "small",
    srcs = ["slot_index_test.cc"],
    deps = [
        ":slot_index",
        "@gtest",
    ],
)

cc_test(
    name = "slot_handover_test",
    size = "small",
    srcs = ["slot_handover_test.cc"],
    deps = [
        ":keyspace",
        "//slots:hash_slot",
        "//slots:slot_set",
        "@gtest",
    ],
)

cc_test(
    name = "key_prefetch_test",
    size = "small",
    srcs = ["key_prefetch_test.cc"],
    deps = [
        ":key_prefetch",
        ":keyspace",
        ":test_object",
        "@gtest",
    ],
)

compile_in_groups()
