load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//node:__subpackages__"])

cc_library(
    name = "snapshot",
    srcs = [
        "child_encoder.cc",
        "snapshots.cc",
    ],
    hdrs = [
        "child_encoder.h",
        "snapshots.h",
    ],
    deps = [
        "//node/journal",
        "//node/keyspace",
        "//node/types:module_values",
        "//slots:check",
        "//slots:slot_set",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "snapshots_test",
    size = "small",
    srcs = ["snapshots_test.cc"],
    deps = [
        ":snapshot",
        "//node/journal",
        "//node/journal:memory_sink",
        "//node/keyspace",
        "//node/keyspace:sliced_reclaimer",
        "//slots:slot_set",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "relocation_test",
    size = "small",
    srcs = ["relocation_test.cc"],
    program = "relocation",
    deps = [
        ":snapshot",
        "//node/journal",
        "//node/keyspace",
        "//node/keyspace:relocator",
        "//node/types:hash",
        "//node/types:list",
        "//node/types:set",
        "//node/types:stream",
        "//node/types:zset",
        "@gtest",
    ],
)

compile_in_groups()
