# Settings: redis.conf files, command-line arguments, CONFIG.
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//visibility:public"])

cc_library(
    name = "config",
    hdrs = ["config.h"],
)

cc_library(
    name = "seed_address",
    srcs = ["seed_address.cc"],
    hdrs = ["seed_address.h"],
    deps = [
        "//node/resp:numbers",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "seed_address_test",
    size = "small",
    srcs = ["seed_address_test.cc"],
    deps = [
        ":directives",
        ":seed_address",
        "@gtest",
    ],
)

cc_library(
    name = "directives",
    srcs = [
        "directive.cc",
        "directives.cc",
        "enum_names.h",
        "special_fields.cc",
        "special_fields.h",
    ],
    hdrs = ["directives.h"],
    deps = [
        ":config",
        ":seed_address",
        "//node/resp:numbers",
        "//node/resp:split_args",
        "//slots:strings",
        "@absl",
    ],
)

exports_files(["directive_notes.yml"])

cc_library(
    name = "maxmemory_policy",
    srcs = ["maxmemory_policy.cc"],
    hdrs = ["maxmemory_policy.h"],
    deps = [
        ":config",
        ":directives",
    ],
)

cc_test(
    name = "directives_test",
    size = "small",
    srcs = ["directives_test.cc"],
    data = ["//e2e:peer_directives"],
    deps = [
        ":directives",
        "//bazel:peer_data",
        "//slots:strings",
        "@absl",
        "@gtest",
        "@nlohmann_json",
    ],
)

cc_library(
    name = "arguments",
    srcs = ["arguments.cc"],
    hdrs = ["arguments.h"],
    deps = [
        "//node/resp:split_args",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "arguments_test",
    size = "small",
    srcs = ["arguments_test.cc"],
    deps = [
        ":arguments",
        "@gtest",
    ],
)

cc_library(
    name = "replace_file",
    srcs = ["replace_file.cc"],
    hdrs = ["replace_file.h"],
    deps = ["@absl"],
)

cc_library(
    name = "config_store",
    srcs = [
        "config_rewrite.cc",
        "config_shared.cc",
        "config_store.cc",
    ],
    hdrs = [
        "config_extension.h",
        "config_store.h",
    ],
    deps = [
        ":arguments",
        ":config",
        ":directives",
        ":replace_file",
        "//node/resp:glob",
        "//node/resp:numbers",
        "//node/resp:split_args",
        "//node/resp:text_lines",
        "//slots:check",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "config_store_test",
    size = "small",
    srcs = ["config_store_test.cc"],
    deps = [
        ":config_store",
        "//slots:strings",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "config_rewrite_test",
    size = "small",
    srcs = ["config_rewrite_test.cc"],
    deps = [
        ":config_store",
        "@absl",
        "@gtest",
    ],
)

fuzz_test(
    name = "config_fuzz_test",
    srcs = ["config_fuzz_test.cc"],
    corpus = ["corpus/redis.conf"],
    runs = 5000,
    deps = [
        ":config_store",
        "//slots:check",
    ],
)

cc_library(
    name = "shared_edit",
    hdrs = ["shared_edit.h"],
)

cc_test(
    name = "config_shared_test",
    size = "small",
    srcs = ["config_shared_test.cc"],
    deps = [
        ":config_store",
        "@gtest",
    ],
)

compile_in_groups()
