# MIGRATE, and its exchange with the target.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "migrate_exchange",
    srcs = ["migrate_exchange.cc"],
    hdrs = ["migrate_exchange.h"],
    deps = [
        "//node/resp:args",
        "//node/resp:reply_reader",
        "//node/resp:request_text",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "migrate_exchange_test",
    size = "small",
    srcs = ["migrate_exchange_test.cc"],
    deps = [
        ":migrate_exchange",
        "@gtest",
    ],
)

cc_library(
    name = "migrate",
    srcs = [
        "migrate.cc",
        "migrator.cc",
    ],
    hdrs = [
        "migrate.h",
        "migrator.h",
    ],
    deps = [
        ":migrate_exchange",
        "//node/commands/common:lookup",
        "//node/dispatch:dispatcher",
        "//node/engine:peer_connection",
        "//node/keyspace",
        "//node/keyspace:entry_codec",
        "//node/registry:spec",
        "//slots:check",
        "//slots:movable_keys",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "migrator_test",
    size = "small",
    srcs = ["migrator_test.cc"],
    deps = [
        ":migrate",
        "//node/commands/generic",
        "//node/commands/lists",
        "//node/commands/strings",
        "//node/commands/testing:test_engine",
        "//node/commands/transactions",
        "//node/journal:memory_sink",
        "//slots:strings",
        "@gtest",
    ],
)

compile_in_groups()
