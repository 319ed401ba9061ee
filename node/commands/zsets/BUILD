# The commands of sorted sets.
load("//bazel:groups.bzl", "cc_library", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "zsets_common",
    srcs = ["zsets_common.cc"],
    hdrs = ["zsets_common.h"],
    deps = [
        "//node/commands/common:lookup",
        "//node/engine",
        "//node/keyspace",
        "//node/resp:errors",
        "//node/resp:numbers",
        "//node/types:zset",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "zsets",
    srcs = [
        "zsets_change.cc",
        "zsets_combine.cc",
        "zsets_handlers.h",
        "zsets_pop.cc",
        "zsets_range.cc",
        "zsets_read.cc",
        "zsets_read_table.cc",
        "zsets_write_table.cc",
    ],
    hdrs = ["zsets.h"],
    deps = [
        ":zsets_common",
        "//node/commands/common:blocking",
        "//node/commands/common:lookup",
        "//node/commands/common:multi_pop",
        "//node/commands/common:random_count",
        "//node/commands/common:scan_request",
        "//node/engine",
        "//node/keyspace",
        "//node/resp:errors",
        "//node/resp:numbers",
        "//node/types:set",
        "//node/types:zset",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
