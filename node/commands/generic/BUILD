# The commands for keys of any type.
load("//bazel:groups.bzl", "cc_library", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "generic",
    srcs = [
        "generic_dump.cc",
        "generic_expire.cc",
        "generic_handlers.h",
        "generic_keys.cc",
        "generic_move.cc",
        "generic_object.cc",
        "generic_scan.cc",
        "generic_table.cc",
    ],
    hdrs = ["generic.h"],
    deps = [
        "//node/acl:users",
        "//node/codec:rdb_format",
        "//node/commands/common:expiry_option",
        "//node/commands/common:key_scan",
        "//node/commands/common:lookup",
        "//node/commands/common:other_database",
        "//node/commands/common:random_key",
        "//node/commands/common:scan_request",
        "//node/engine",
        "//node/keyspace",
        "//node/keyspace:entry_codec",
        "//node/registry:spec",
        "//node/resp:glob",
        "//node/stats:log",
        "//node/types:module_values",
        "//slots:hash_slot",
        "//slots:slot_set",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
