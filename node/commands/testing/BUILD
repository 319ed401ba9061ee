# What tests of commands share: an engine in memory, and golden scripts.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(
    default_testonly = True,
    default_visibility = [
        "//functions:__subpackages__",
        "//modules:__subpackages__",
        "//node:__subpackages__",
    ],
)

cc_library(
    name = "test_engine",
    srcs = ["test_engine.cc"],
    hdrs = ["test_engine.h"],
    deps = [
        "//node/clients:client",
        "//node/config:config_store",
        "//node/dispatch:dispatcher",
        "//node/engine",
        "//node/engine:engine_settings",
        "//node/journal:memory_sink",
        "//slots:check",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "reply_text",
    srcs = ["reply_text.cc"],
    hdrs = ["reply_text.h"],
    deps = [
        "//node/resp:numbers",
        "//node/resp:split_args",
        "//slots:strings",
    ],
)

cc_test(
    name = "reply_text_test",
    size = "small",
    srcs = ["reply_text_test.cc"],
    deps = [
        ":reply_text",
        "@gtest",
    ],
)

cc_library(
    name = "script_runner",
    srcs = ["script_runner.cc"],
    hdrs = ["script_runner.h"],
    deps = [
        ":reply_text",
        ":test_engine",
        "//node/resp:numbers",
        "//node/resp:split_args",
        "//slots:strings",
    ],
)

cc_library(
    name = "server_family",
    srcs = ["server_family.cc"],
    hdrs = ["server_family.h"],
    deps = [
        ":test_engine",
        "//node/commands/acl",
        "//node/commands/connection",
        "//node/commands/connection:client",
        "//node/commands/server",
        "//node/commands/transactions",
        "//slots:strings",
    ],
)

cc_library(
    name = "random_requests",
    srcs = ["random_requests.cc"],
    hdrs = ["random_requests.h"],
    deps = [
        "//node/registry:argument_notation",
        "//node/registry:spec",
        "//slots:check",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "metadata",
    srcs = [
        "metadata.cc",
        "reference_commands.cc",
    ],
    hdrs = [
        "metadata.h",
        "reference_commands.h",
    ],
    data = ["//e2e:peer_commands"],
    deps = [
        "//bazel:peer_data",
        "//node/registry",
        "//node/registry:argument_notation",
        "//node/registry:command_info",
        "//node/registry:spec",
        "//slots:strings",
        "@absl",
        "@gtest",
        "@nlohmann_json",
    ],
)

compile_in_groups()
