# The list of the data types' families, and tests that span families. Each family has a folder.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")
load("//node/commands/testing:scripts.bzl", "script_test")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_test(
    name = "flush_test",
    size = "small",
    srcs = ["flush_test.cc"],
    deps = [
        "//node/commands/testing:test_engine",
        "//node/engine",
        "//node/keyspace:sliced_reclaimer",
        "@gtest",
    ],
)

cc_test(
    name = "metadata_test",
    size = "small",
    srcs = ["metadata_test.cc"],
    deps = [
        "//node/commands/acl",
        "//node/commands/bitmaps",
        "//node/commands/connection",
        "//node/commands/connection:client",
        "//node/commands/generic",
        "//node/commands/geo",
        "//node/commands/hashes",
        "//node/commands/hyperloglog",
        "//node/commands/lists",
        "//node/commands/migrate",
        "//node/commands/pubsub",
        "//node/commands/server",
        "//node/commands/server:command_family",
        "//node/commands/sets",
        "//node/commands/sort",
        "//node/commands/streams",
        "//node/commands/strings",
        "//node/commands/testing:metadata",
        "//node/commands/transactions",
        "//node/commands/zsets",
        "@gtest",
        "@nlohmann_json",
    ],
)

script_test(
    name = "command_script_test",
    srcs = ["command_script_test.cc"],
    scripts = glob(["scripts/command*.script"]),
    deps = [
        "//node/commands/generic",
        "//node/commands/server:command_family",
        "//node/commands/strings",
    ],
)

script_test(
    name = "lists_script_test",
    srcs = ["lists_script_test.cc"],
    scripts = glob([
        "scripts/lists*.script",
        "scripts/sort*.script",
    ]),
    deps = [
        "//node/commands/generic",
        "//node/commands/hashes",
        "//node/commands/lists",
        "//node/commands/sets",
        "//node/commands/sort",
        "//node/commands/strings",
        "//node/commands/testing:server_family",
        "//node/commands/zsets",
    ],
)

script_test(
    name = "streams_script_test",
    srcs = ["streams_script_test.cc"],
    scripts = glob(["scripts/streams*.script"]),
    deps = [
        "//node/commands/generic",
        "//node/commands/streams",
        "//node/commands/strings",
        "//node/commands/testing:server_family",
    ],
)

script_test(
    name = "keys_script_test",
    srcs = ["keys_script_test.cc"],
    scripts = glob([
        "scripts/bitmaps*.script",
        "scripts/generic*.script",
        "scripts/strings*.script",
    ]),
    deps = [
        "//node/commands/bitmaps",
        "//node/commands/generic",
        "//node/commands/lists",
        "//node/commands/strings",
        "//node/commands/testing:server_family",
    ],
)

script_test(
    name = "session_script_test",
    srcs = ["session_script_test.cc"],
    scripts = glob([
        "scripts/acl*.script",
        "scripts/client*.script",
        "scripts/connection*.script",
        "scripts/monitor*.script",
        "scripts/pubsub*.script",
        "scripts/server*.script",
        "scripts/tracking*.script",
        "scripts/transactions*.script",
    ]),
    deps = [
        "//node/commands/generic",
        "//node/commands/pubsub",
        "//node/commands/strings",
        "//node/commands/testing:server_family",
    ],
)

cc_test(
    name = "leftover_test",
    size = "small",
    srcs = ["leftover_test.cc"],
    deps = [
        "//node/commands/generic",
        "//node/commands/strings",
        "//node/commands/testing:reply_text",
        "//node/commands/testing:test_engine",
        "//slots:hash_slot",
        "@gtest",
    ],
)

cc_test(
    name = "limits_test",
    size = "small",
    srcs = ["limits_test.cc"],
    deps = [
        "//node/commands/generic",
        "//node/commands/strings",
        "//node/commands/testing:reply_text",
        "//node/commands/testing:server_family",
        "@gtest",
    ],
)

cc_test(
    name = "database_limits_test",
    size = "small",
    srcs = ["database_limits_test.cc"],
    deps = [
        "//node/commands/generic",
        "//node/commands/lists",
        "//node/commands/strings",
        "//node/commands/testing:reply_text",
        "//node/commands/testing:server_family",
        "@gtest",
    ],
)

cc_test(
    name = "refusals_test",
    size = "small",
    srcs = ["refusals_test.cc"],
    deps = [
        "//node/commands/strings",
        "//node/commands/testing:test_engine",
        "//node/commands/transactions",
        "//node/dispatch:dispatcher",
        "//node/engine",
        "@gtest",
    ],
)

cc_test(
    name = "pinned_reply_test",
    size = "small",
    srcs = ["pinned_reply_test.cc"],
    deps = [
        ":data_families",
        "//node/commands/generic",
        "//node/commands/testing:server_family",
        "//node/commands/testing:test_engine",
        "//node/keyspace:reclaimers",
        "//node/keyspace:relocator",
        "//node/resp:split_args",
        "//node/snapshot",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "freeing_test",
    size = "small",
    srcs = ["freeing_test.cc"],
    deps = [
        ":data_families",
        "//node/commands/generic",
        "//node/commands/sort",
        "//node/commands/testing:server_family",
        "//node/commands/testing:test_engine",
        "//node/keyspace:sliced_reclaimer",
        "//node/resp:split_args",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "sort_order_test",
    size = "small",
    srcs = ["sort_order_test.cc"],
    deps = [
        ":data_families",
        "//node/commands/sort",
        "//node/commands/testing:test_engine",
        "//node/resp:split_args",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "key_access_test",
    size = "small",
    srcs = ["key_access_test.cc"],
    deps = [
        ":data_families",
        "//node/acl:request",
        "//node/commands/generic",
        "//node/commands/migrate",
        "//node/commands/sort",
        "//node/commands/testing:random_requests",
        "//node/commands/testing:server_family",
        "//node/commands/testing:test_engine",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "memory_test",
    size = "small",
    srcs = ["memory_test.cc"],
    deps = [
        "//node/commands/server",
        "//node/commands/testing:server_family",
        "@gtest",
    ],
)

script_test(
    name = "sets_hashes_script_test",
    srcs = ["sets_hashes_script_test.cc"],
    scripts = glob([
        "scripts/hashes*.script",
        "scripts/sets*.script",
    ]),
    deps = [
        "//node/commands/generic",
        "//node/commands/hashes",
        "//node/commands/pubsub",
        "//node/commands/sets",
        "//node/commands/strings",
        "//node/commands/testing:server_family",
    ],
)

script_test(
    name = "arrays_script_test",
    srcs = ["arrays_script_test.cc"],
    scripts = glob(["scripts/arrays*.script"]),
    deps = [
        "//node/commands/arrays",
        "//node/commands/generic",
        "//node/commands/strings",
        "//node/commands/testing:server_family",
    ],
)

script_test(
    name = "zsets_script_test",
    srcs = ["zsets_script_test.cc"],
    scripts = glob([
        "scripts/zsets*.script",
        "scripts/geo*.script",
        "scripts/hyperloglog*.script",
    ]),
    deps = [
        "//node/commands/generic",
        "//node/commands/geo",
        "//node/commands/hyperloglog",
        "//node/commands/strings",
        "//node/commands/testing:server_family",
        "//node/commands/zsets",
    ],
)

script_test(
    name = "vector_sets_script_test",
    srcs = ["vector_sets_script_test.cc"],
    scripts = glob(["scripts/vector_sets*.script"]),
    deps = [
        "//node/commands/generic",
        "//node/commands/strings",
        "//node/commands/testing:server_family",
        "//node/commands/vector_sets",
    ],
)

# The families of all data types.
cc_library(
    name = "data_families",
    srcs = ["data_families.cc"],
    hdrs = ["data_families.h"],
    deps = [
        "//node/commands/arrays",
        "//node/commands/bitmaps",
        "//node/commands/geo",
        "//node/commands/hashes",
        "//node/commands/hyperloglog",
        "//node/commands/lists",
        "//node/commands/sets",
        "//node/commands/streams",
        "//node/commands/strings",
        "//node/commands/vector_sets",
        "//node/commands/zsets",
        "//node/registry:spec",
        "@absl",
    ],
)

compile_in_groups()
