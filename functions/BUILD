# Scripts and functions: EVAL and FCALL, the libraries, the engines that run them.
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")
load("//node/commands/testing:scripts.bzl", "script_test")

package(default_visibility = ["//functions:__subpackages__"])

cc_library(
    name = "script_cache",
    srcs = ["script_cache.cc"],
    hdrs = ["script_cache.h"],
    deps = [
        "//functions/engine",
        "//functions/engine:flags",
        "//functions/engine:sha1_hex",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "library_registry",
    srcs = ["library_registry.cc"],
    hdrs = ["library_registry.h"],
    deps = [
        "//functions/engine",
        "//functions/engine:flags",
        "//slots:strings",
        "//slots:tenant_libraries",
        "@absl",
    ],
)

cc_library(
    name = "library_dump",
    srcs = ["library_dump.cc"],
    hdrs = ["library_dump.h"],
    deps = [
        ":library_registry",
        "//node/codec:dump",
        "//node/codec:rdb_format",
        "//node/codec:rdb_reader",
        "//node/codec:rdb_writer",
        "//slots:tenant_libraries",
        "@absl",
    ],
)

cc_library(
    name = "functions",
    srcs = [
        "eval_handlers.cc",
        "function_handlers.cc",
        "function_list.cc",
        "function_table.cc",
        "functions.cc",
        "handlers.h",
        "key_count.h",
        "script_handlers.cc",
        "script_table.cc",
    ],
    hdrs = ["functions.h"],
    visibility = [
        "//functions:__subpackages__",
        "//modules:__subpackages__",
        "//node:__subpackages__",
    ],
    deps = [
        ":library_dump",
        ":library_registry",
        ":script_cache",
        "//functions/engine",
        "//functions/engine:flags",
        "//functions/lua:lua_engine",
        "//functions/lua:watchdog",
        "//node/commands/common:help",
        "//node/commands/server",
        "//node/dispatch:script_errors",
        "//node/engine",
        "//node/engine:reply_from_all",
        "//node/journal",
        "//node/resp:errors",
        "//node/resp:glob",
        "//node/resp:numbers",
        "//node/stats:time_units",
        "//slots:hash_slot",
        "//slots:strings",
        "//slots:tenant_libraries",
        "@absl",
    ],
)

cc_library(
    name = "shared_scripts",
    srcs = ["shared_scripts.cc"],
    hdrs = ["shared_scripts.h"],
    visibility = [
        "//functions:__subpackages__",
        "//node/app:__subpackages__",
        "//node/member:__pkg__",
    ],
    deps = [
        ":functions",
        ":script_cache",
        "//functions/engine:sha1_hex",
        "//node/cluster/link:little_endian",
        "//node/cluster/link:pubsub_tag",
        "//slots:ids",
        "//slots:varint",
        "@absl",
    ],
)

cc_test(
    name = "shared_scripts_test",
    size = "small",
    srcs = ["shared_scripts_test.cc"],
    deps = [
        ":shared_scripts",
        "//functions/testing:fake_engine",
        "@gtest",
    ],
)

cc_library(
    name = "library_echoes",
    srcs = ["library_echoes.cc"],
    hdrs = ["library_echoes.h"],
    deps = [
        "//node/cluster/link:library_digest",
        "//slots/ledger:view",
    ],
)

cc_test(
    name = "library_echoes_test",
    size = "small",
    srcs = ["library_echoes_test.cc"],
    deps = [
        ":library_echoes",
        "@gtest",
    ],
)

cc_library(
    name = "cluster_libraries",
    srcs = ["cluster_libraries.cc"],
    hdrs = ["cluster_libraries.h"],
    visibility = [
        "//functions:__subpackages__",
        "//node/app:__subpackages__",
        "//node/member:__pkg__",
    ],
    deps = [
        ":functions",
        ":library_dump",
        ":library_echoes",
        ":library_registry",
        "//functions/engine:flags",
        "//node/cluster/link:library_digest",
        "//node/cluster/serving:cluster_state",
        "//node/engine:reply_from_all",
        "//node/journal",
        "//node/resp:errors",
        "//node/resp:numbers",
        "//slots:strings",
        "//slots:tenant_libraries",
        "@absl",
    ],
)

cc_test(
    name = "cluster_libraries_test",
    size = "small",
    srcs = ["cluster_libraries_test.cc"],
    deps = [
        ":cluster_libraries",
        ":library_dump",
        "//node/clients:client",
        "//node/cluster/testing:fake_control_link",
        "//node/commands/testing:test_engine",
        "//node/resp:errors",
        "//node/stats:log",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "script_cache_test",
    size = "small",
    srcs = ["script_cache_test.cc"],
    deps = [
        ":script_cache",
        "//functions/testing:fake_engine",
        "@gtest",
    ],
)

cc_test(
    name = "library_registry_test",
    size = "small",
    srcs = ["library_registry_test.cc"],
    deps = [
        ":library_dump",
        ":library_registry",
        "//functions/testing:fake_engine",
        "@gtest",
    ],
)

fuzz_test(
    name = "library_dump_fuzz_test",
    srcs = ["library_dump_fuzz_test.cc"],
    deps = [
        ":library_dump",
        "//node/codec:dump",
    ],
)

cc_test(
    name = "busy_test",
    size = "small",
    srcs = ["busy_test.cc"],
    deps = [
        ":functions",
        "//functions/testing:families",
        "//node/commands/generic",
        "//node/commands/strings",
        "//node/commands/testing:reply_text",
        "//node/commands/testing:server_family",
        "@gtest",
    ],
)

cc_test(
    name = "insecure_api_test",
    size = "small",
    srcs = ["insecure_api_test.cc"],
    deps = [
        ":functions",
        "//functions/testing:families",
        "//node/commands/testing:reply_text",
        "//node/commands/testing:server_family",
        "@gtest",
    ],
)

cc_test(
    name = "memory_test",
    size = "small",
    srcs = ["memory_test.cc"],
    deps = [
        ":functions",
        "//functions/testing:families",
        "//node/commands/generic",
        "//node/commands/strings",
        "//node/commands/testing:reply_text",
        "//node/commands/testing:server_family",
        "@gtest",
    ],
)

script_test(
    name = "function_script_test",
    srcs = ["function_script_test.cc"],
    scripts = glob(["scripts/*.script"]),
    deps = [
        ":functions",
        "//functions/testing:families",
        "//node/commands/generic",
        "//node/commands/hashes",
        "//node/commands/lists",
        "//node/commands/sets",
        "//node/commands/strings",
        "//node/commands/testing:server_family",
        "//node/commands/zsets",
    ],
)

cc_test(
    name = "metadata_test",
    size = "small",
    srcs = ["metadata_test.cc"],
    deps = [
        ":functions",
        "//node/commands/testing:metadata",
        "@gtest",
        "@nlohmann_json",
    ],
)

compile_in_groups()
