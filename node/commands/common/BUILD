# What the handlers of several families share.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "lookup",
    hdrs = [
        "lookup.h",
        "prefetch.h",
    ],
    deps = [
        "//node/engine",
        "//node/keyspace",
        "//node/keyspace:key_prefetch",
        "//node/resp:errors",
        "//node/resp:numbers",
    ],
)

cc_library(
    name = "blocking",
    srcs = ["blocking.cc"],
    hdrs = ["blocking.h"],
    deps = [
        "//node/engine",
        "//node/resp:errors",
        "//node/resp:numbers",
    ],
)

cc_library(
    name = "multi_pop",
    srcs = ["multi_pop.cc"],
    hdrs = ["multi_pop.h"],
    deps = [
        ":lookup",
        "//slots:strings",
    ],
)

cc_library(
    name = "expiry_option",
    srcs = ["expiry_option.cc"],
    hdrs = ["expiry_option.h"],
    deps = [
        ":lookup",
        "//node/engine",
        "//node/keyspace",
        "//node/resp:errors",
        "//node/stats:time_units",
        "//slots:strings",
    ],
)

cc_library(
    name = "string_comparison",
    srcs = ["string_comparison.cc"],
    hdrs = ["string_comparison.h"],
    deps = [
        "//node/data:hash",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "text_order",
    srcs = ["text_order.cc"],
    hdrs = ["text_order.h"],
)

cc_test(
    name = "text_order_test",
    size = "small",
    srcs = ["text_order_test.cc"],
    deps = [
        ":text_order",
        "//slots:strings",
        "@gtest",
    ],
)

cc_library(
    name = "other_database",
    hdrs = ["other_database.h"],
    deps = ["//node/engine"],
)

cc_library(
    name = "help",
    hdrs = ["help.h"],
    deps = [
        "//node/resp:reply",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "local_client",
    hdrs = ["local_client.h"],
    deps = [
        "//node/clients:client",
        "//node/config",
    ],
)

cc_library(
    name = "scan_request",
    srcs = ["scan_request.cc"],
    hdrs = ["scan_request.h"],
    deps = [
        ":lookup",
        "//node/data:hash",
        "//node/engine",
        "//node/resp:errors",
        "//node/resp:glob",
        "//node/types:module_values",
        "//node/types:value_type",
        "//slots:ids",
        "//slots:strings",
    ],
)

cc_library(
    name = "key_scan",
    srcs = ["key_scan.cc"],
    hdrs = ["key_scan.h"],
    deps = [
        ":scan_request",
        "//node/engine",
        "//slots:hash_slot",
        "//slots:slot_set",
        "//slots:strings",
    ],
)

cc_library(
    name = "random_count",
    hdrs = ["random_count.h"],
    deps = [
        ":lookup",
        "//slots:strings",
    ],
)

cc_library(
    name = "random_key",
    hdrs = ["random_key.h"],
    deps = ["//node/engine"],
)

compile_in_groups()
