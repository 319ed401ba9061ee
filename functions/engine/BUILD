# The interface that a scripting language implements.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
])

cc_library(
    name = "flags",
    srcs = ["flags.cc"],
    hdrs = ["flags.h"],
    visibility = [
        "//admin/cli:__pkg__",
        "//admin/restore:__pkg__",
        "//functions:__subpackages__",
        "//node/app:__subpackages__",
        "//node/member:__pkg__",
    ],
    deps = [
        "//node/registry:spec",
        "//node/resp:split_args",
        "//slots:bitmask",
        "//slots:strings",
        "//slots:tenant_libraries",
        "@absl",
    ],
)

cc_library(
    name = "engine",
    srcs = ["engine.cc"],
    hdrs = ["engine.h"],
    deps = [
        ":flags",
        "//node/clients:client",
        "//node/dispatch:dispatcher",
        "//node/engine",
        "//node/stats:log",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "sha1_hex",
    srcs = ["sha1_hex.cc"],
    hdrs = ["sha1_hex.h"],
    deps = ["@openssl"],
)

cc_test(
    name = "flags_test",
    size = "small",
    srcs = ["flags_test.cc"],
    deps = [
        ":flags",
        "@gtest",
    ],
)

compile_in_groups()
