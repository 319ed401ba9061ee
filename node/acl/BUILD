# Users and their rules.
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "password",
    srcs = ["password.cc"],
    hdrs = ["password.h"],
    deps = [
        "@absl",
        "@openssl",
    ],
)

cc_library(
    name = "database_spec",
    srcs = ["database_spec.cc"],
    hdrs = ["database_spec.h"],
    deps = [
        "//node/resp:args",
        "//node/resp:numbers",
        "//slots:strings",
    ],
)

cc_library(
    name = "request",
    srcs = ["request.cc"],
    hdrs = ["request.h"],
    deps = [
        ":database_spec",
        "//node/resp:args",
        "//slots:bitmask",
        "//slots:key_spec",
        "@absl",
    ],
)

cc_library(
    name = "users",
    srcs = [
        "command_rules.cc",
        "database_rules.cc",
        "selector.cc",
        "texts.h",
        "user.cc",
        "users.cc",
        "users_text.cc",
    ],
    hdrs = [
        "command_rules.h",
        "commands.h",
        "database_rules.h",
        "selector.h",
        "user.h",
        "users.h",
        "users_text.h",
    ],
    deps = [
        ":password",
        ":request",
        "//node/resp:args",
        "//node/resp:glob",
        "//node/resp:text_lines",
        "//slots:check",
        "//slots:key_spec",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "fake_commands",
    testonly = True,
    hdrs = ["testing/fake_commands.h"],
    deps = [
        ":users",
        "//slots:strings",
    ],
)

cc_test(
    name = "user_test",
    size = "small",
    srcs = ["user_test.cc"],
    deps = [
        ":fake_commands",
        ":password",
        ":users",
        "@gtest",
    ],
)

cc_test(
    name = "users_test",
    size = "small",
    srcs = ["users_test.cc"],
    deps = [
        ":fake_commands",
        ":users",
        "@gtest",
    ],
)

fuzz_test(
    name = "users_fuzz_test",
    srcs = ["users_fuzz_test.cc"],
    corpus = ["corpus/users.acl"],
    runs = 5000,
    deps = [
        ":fake_commands",
        ":users",
        "//slots:check",
    ],
)

cc_library(
    name = "log",
    srcs = ["log.cc"],
    hdrs = ["log.h"],
    deps = [":request"],
)

cc_test(
    name = "log_test",
    size = "small",
    srcs = ["log_test.cc"],
    deps = [
        ":log",
        "@gtest",
    ],
)

compile_in_groups()
