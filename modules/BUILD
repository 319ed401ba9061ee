# Redis modules: loading them, their commands, and the functions of the C interface (api/).
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")
load("//node/commands/testing:scripts.bzl", "script_test")

package(default_visibility = ["//modules:__subpackages__"])

cc_library(
    name = "api_table",
    hdrs = ["api_table.h"],
    deps = ["@absl"],
)

cc_library(
    name = "string",
    hdrs = ["string.h"],
    deps = ["//modules/sdk:abi"],
)

cc_library(
    name = "user",
    hdrs = ["user.h"],
    deps = [
        "//modules/sdk:abi",
        "//node/acl:users",
    ],
)

cc_library(
    name = "words",
    srcs = ["words.cc"],
    hdrs = ["words.h"],
    deps = [
        ":string",
        "//node/journal",
        "//node/resp:args",
        "@absl",
    ],
)

cc_library(
    name = "call_reply",
    srcs = ["call_reply.cc"],
    hdrs = ["call_reply.h"],
    deps = [
        "//modules/sdk:abi",
        "//node/clients:client",
        "//node/resp:numbers",
        "//node/resp:reply",
        "@absl",
    ],
)

cc_library(
    name = "elf_symbols",
    srcs = ["elf_symbols.cc"],
    hdrs = ["elf_symbols.h"],
    part = "elf",
)

# What the files of api/ build on.
cc_library(
    name = "core",
    srcs = [
        "arg_frames.cc",
        "arriving_value.cc",
        "call_clients.cc",
        "callback_watch.cc",
        "command.cc",
        "command_info.cc",
        "context.cc",
        "data_type.cc",
        "defragmenter.cc",
        "key.cc",
        "key_metadata.cc",
        "library.cc",
        "memory_library.cc",
        "memory_library.h",
        "module.cc",
        "modules.cc",
        "process.cc",
        "shared_functions.cc",
    ],
    hdrs = [
        "arg_frames.h",
        "arriving_value.h",
        "blocked_client.h",
        "call_clients.h",
        "callback_watch.h",
        "cluster_view.h",
        "command.h",
        "command_info.h",
        "context.h",
        "data_type.h",
        "defragmenter.h",
        "get_api.h",
        "ignored_expiry.h",
        "io.h",
        "key.h",
        "key_metadata.h",
        "library.h",
        "module.h",
        "modules.h",
        "process.h",
        "shared_functions.h",
    ],
    linkopts = ["-ldl"],
    deps = [
        ":api_table",
        ":elf_symbols",
        ":string",
        "//modules/runtime:descriptors",
        "//modules/sdk:abi",
        "//node/clients:client",
        "//node/codec:key_metadata",
        "//node/codec:rdb_reader",
        "//node/codec:rdb_writer",
        "//node/codec:type_id",
        "//node/commands/server",
        "//node/commands/server:persistence",
        "//node/config:config_store",
        "//node/dispatch:dispatcher",
        "//node/engine",
        "//node/keyspace",
        "//node/persist:mapped_file",
        "//node/registry",
        "//node/registry:argument_notation",
        "//node/registry:spec",
        "//node/resp:errors",
        "//node/resp:split_args",
        "//node/stats:log",
        "//node/types:hash",
        "//node/types:module_values",
        "//node/types:stream",
        "//node/types:zset",
        "//slots:check",
        "//slots:key_spec",
        "//slots:posted_tasks",
        "//slots:slot_set",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "module_config",
    srcs = ["module_config.cc"],
    hdrs = ["module_config.h"],
    deps = [
        ":core",
        ":string",
        "//modules/sdk:abi",
        "//node/resp:numbers",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "modules",
    srcs = ["module_commands.cc"],
    visibility = [
        "//modules:__subpackages__",
        "//node/app:__pkg__",
        "//node/member:__pkg__",
    ],
    deps = [
        ":api_table",
        ":core",
        "//node/commands/common:help",
        "//node/commands/common:local_client",
        "//node/dispatch:every_node",
        "//node/resp:errors",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "call_reply_test",
    size = "small",
    srcs = ["call_reply_test.cc"],
    deps = [
        ":call_reply",
        "@gtest",
    ],
)

cc_test(
    name = "arg_frames_test",
    size = "small",
    srcs = ["arg_frames_test.cc"],
    deps = [
        ":core",
        ":string",
        "@gtest",
    ],
)

script_test(
    name = "waits_test",
    srcs = ["//modules/testing:script_test.cc"],
    data = ["//modules/testing:waits.so"],
    scripts = ["scripts/waits.script"],
    deps = ["//modules/testing:families"],
)

script_test(
    name = "later_test",
    srcs = ["//modules/testing:script_test.cc"],
    data = ["//modules/testing:later.so"],
    scripts = ["scripts/later.script"],
    deps = ["//modules/testing:families"],
)

script_test(
    name = "users_test",
    srcs = ["//modules/testing:script_test.cc"],
    data = ["//modules/testing:users.so"],
    scripts = ["scripts/users.script"],
    deps = ["//modules/testing:families"],
)

script_test(
    name = "languages_script_test",
    srcs = ["//modules/testing:script_test.cc"],
    data = ["//modules/testing:languages.so"],
    scripts = ["scripts/languages.script"],
    deps = ["//modules/testing:families"],
)

cc_test(
    name = "languages_test",
    size = "small",
    srcs = ["languages_test.cc"],
    data = ["//modules/testing:languages.so"],
    deps = [
        "//modules/testing:families",
        "//node/commands/testing:reply_text",
        "@gtest",
    ],
)

script_test(
    name = "keys_test",
    srcs = ["//modules/testing:script_test.cc"],
    data = ["//modules/testing:keys.so"],
    scripts = ["scripts/keys.script"],
    deps = ["//modules/testing:families"],
)

script_test(
    name = "watcher_test",
    srcs = ["//modules/testing:script_test.cc"],
    data = [
        "//modules/testing:gets.so",
        "//modules/testing:watcher.so",
    ],
    scripts = ["scripts/watcher.script"],
    deps = ["//modules/testing:families"],
)

script_test(
    name = "departures_test",
    srcs = ["//modules/testing:script_test.cc"],
    data = ["//modules/testing:departures.so"],
    scripts = ["scripts/departures.script"],
    deps = ["//modules/testing:families"],
)

script_test(
    name = "values_test",
    srcs = ["//modules/testing:script_test.cc"],
    data = ["//modules/testing:values.so"],
    scripts = ["scripts/values.script"],
    deps = ["//modules/testing:families"],
)

script_test(
    name = "index_test",
    srcs = ["//modules/testing:script_test.cc"],
    data = ["//modules/testing:index.so"],
    scripts = ["scripts/index.script"],
    deps = ["//modules/testing:families"],
)

script_test(
    name = "newer_interfaces_test",
    srcs = ["//modules/testing:script_test.cc"],
    data = [
        "//modules/testing:labels.so",
        "//modules/testing:redis8.so",
        "//modules/testing:valkey9.so",
    ],
    scripts = [
        "scripts/labels.script",
        "scripts/redis8.script",
        "scripts/valkey9.script",
    ],
    deps = ["//modules/testing:families"],
)

cc_test(
    name = "public_names_test",
    size = "small",
    srcs = ["public_names_test.cc"],
    data = ["//modules/sdk:public_names.txt"],
    deps = [
        ":core",
        "//modules/testing:families",
        "@gtest",
    ],
)

cc_test(
    name = "command_info_test",
    size = "small",
    srcs = ["command_info_test.cc"],
    deps = [
        ":core",
        "//node/registry:argument_notation",
        "@gtest",
    ],
)

cc_test(
    name = "data_type_test",
    size = "small",
    srcs = ["data_type_test.cc"],
    deps = [
        ":core",
        "@gtest",
    ],
)

fuzz_test(
    name = "elf_symbols_fuzz_test",
    srcs = ["elf_symbols_fuzz_test.cc"],
    corpus = ["//modules/testing:libbundled_library.so"],
    deps = [
        ":elf_symbols",
        "//slots:check",
    ],
)

fuzz_test(
    name = "value_fuzz_test",
    srcs = ["value_fuzz_test.cc"],
    corpus = glob(["corpus/*.bin"]),
    data = ["//modules/testing:values.so"],
    deps = [
        "//modules/testing:families",
        "//node/codec:dump",
        "//node/codec:rdb_reader",
        "//slots:check",
    ],
)

compile_in_groups()
