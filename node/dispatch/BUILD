# The path of a request: its checks, the call of its handler and its accounting.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "script_errors",
    hdrs = ["script_errors.h"],
)

cc_library(
    name = "every_node",
    srcs = ["every_node.cc"],
    hdrs = ["every_node.h"],
    deps = [
        ":dispatcher",
        "//node/engine",
        "//node/engine:reply_from_all",
        "//slots:strings",
    ],
)

cc_library(
    name = "run_batch",
    srcs = [
        "lookahead.cc",
        "run_batch.cc",
    ],
    hdrs = [
        "lookahead.h",
        "run_batch.h",
    ],
    deps = [
        ":dispatcher",
        "//node/clients:client",
        "//node/engine",
        "//node/keyspace:key_prefetch",
        "//node/resp:parser",
        "@absl",
    ],
)

cc_library(
    name = "dispatcher",
    srcs = [
        "command_accounting.cc",
        "dispatcher.cc",
        "dispatcher_inner.cc",
        "dispatcher_messages.cc",
        "dispatcher_refusals.cc",
        "dispatcher_relay.cc",
        "dispatcher_waiters.cc",
        "hot_key_costs.cc",
        "module_hint.cc",
        "module_hint.h",
        "refusal_wording.cc",
        "request_checks.cc",
    ],
    hdrs = [
        "command_accounting.h",
        "dispatcher.h",
        "hot_key_costs.h",
        "module_call.h",
        "refusal_wording.h",
        "request_checks.h",
        "request_plan.h",
    ],
    deps = [
        ":script_errors",
        "//node/clients:client",
        "//node/engine",
        "//node/journal",
        "//node/keyspace:hashed_key",
        "//node/registry",
        "//node/resp:args",
        "//node/resp:errors",
        "//node/resp:request_text",
        "//node/stats:hot_keys",
        "//node/stats:load_meter",
        "//node/stats:recent_keys",
        "//node/stats:time_units",
        "//slots:check",
        "//slots:hash_slot",
        "//slots:key_spec",
        "//slots:strings",
        "//slots:whole_slots",
        "@absl",
    ],
)

cc_test(
    name = "command_accounting_test",
    size = "small",
    srcs = ["command_accounting_test.cc"],
    deps = [
        ":dispatcher",
        "//node/commands/testing:test_engine",
        "@gtest",
    ],
)

compile_in_groups()
