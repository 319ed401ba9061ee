# The rows that describe commands, and the registry that finds them by name.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "spec",
    hdrs = ["command_spec.h"],
    deps = [
        "//node/acl:database_spec",
        "//node/resp:args",
        "//slots:bitmask",
        "//slots:key_spec",
        "@absl",
    ],
)

cc_library(
    name = "acl_categories",
    srcs = ["acl_categories.cc"],
    hdrs = ["acl_categories.h"],
    deps = [
        ":spec",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "acl_categories_test",
    srcs = ["acl_categories_test.cc"],
    deps = [
        ":acl_categories",
        "//slots:strings",
        "@gtest",
    ],
)

cc_library(
    name = "registry",
    srcs = ["registry.cc"],
    hdrs = ["registry.h"],
    deps = [
        ":acl_categories",
        ":argument_notation",
        ":spec",
        "//node/stats:latency_histogram",
        "//slots:check",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "registry_test",
    size = "small",
    srcs = ["registry_test.cc"],
    deps = [
        ":registry",
        "@gtest",
    ],
)

cc_library(
    name = "acl_commands",
    srcs = ["acl_commands.cc"],
    hdrs = ["acl_commands.h"],
    deps = [
        ":registry",
        "//node/acl:users",
        "//slots:strings",
    ],
)

cc_library(
    name = "argument_notation",
    srcs = ["argument_notation.cc"],
    hdrs = ["argument_notation.h"],
)

cc_test(
    name = "argument_notation_test",
    size = "small",
    srcs = ["argument_notation_test.cc"],
    deps = [
        ":argument_notation",
        "@gtest",
    ],
)

cc_library(
    name = "command_info",
    srcs = [
        "command_info.cc",
        "command_info_docs.cc",
    ],
    hdrs = [
        "command_info.h",
        "command_info_docs.h",
    ],
    deps = [
        ":acl_categories",
        ":argument_notation",
        ":registry",
        ":spec",
        "//node/resp:reply",
        "//slots:check",
        "//slots:key_spec",
        "//slots:strings",
    ],
)

compile_in_groups()
