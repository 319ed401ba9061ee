# Lua as a script engine.
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//functions:__subpackages__"])

cc_library(
    name = "lua_headers",
    hdrs = ["lua_headers.h"],
    deps = ["@luajit"],
)

cc_library(
    name = "watchdog",
    srcs = ["watchdog.cc"],
    hdrs = ["watchdog.h"],
    deps = ["//node/threads:lazy_thread"],
)

cc_library(
    name = "values",
    srcs = ["values.cc"],
    hdrs = ["values.h"],
    deps = [
        ":lua_headers",
        "//node/resp:numbers",
        "//node/resp:reply",
        "//slots:check",
        "//slots:strings",
    ],
)

cc_library(
    name = "binary",
    srcs = [
        "cmsgpack.cc",
        "struct_pack.cc",
    ],
    hdrs = [
        "cmsgpack.h",
        "struct_pack.h",
    ],
    deps = [":lua_headers"],
)

fuzz_test(
    name = "cmsgpack_fuzz_test",
    srcs = ["cmsgpack_fuzz_test.cc"],
    corpus = ["corpus/cmsgpack.bin"],
    deps = [
        ":binary",
        ":lua_headers",
        "//slots:check",
    ],
)

cc_library(
    name = "json",
    srcs = [
        "json.cc",
        "json_decode.cc",
        "json_encode.cc",
    ],
    hdrs = [
        "json.h",
        "json_decode.h",
        "json_encode.h",
        "json_options.h",
    ],
    deps = [
        ":lua_headers",
        "//slots:strings",
    ],
)

fuzz_test(
    name = "json_fuzz_test",
    srcs = ["json_fuzz_test.cc"],
    corpus = ["corpus/json.txt"],
    deps = [
        ":json",
        ":lua_headers",
        "//slots:check",
    ],
)

cc_library(
    name = "nested_calls",
    srcs = [
        "float_format.cc",
        "nested_calls.cc",
    ],
    hdrs = [
        "float_format.h",
        "nested_calls.h",
    ],
    deps = [
        ":lua_headers",
        "//slots:check",
    ],
)

cc_library(
    name = "lua51_source",
    srcs = ["lua51_source.cc"],
    hdrs = ["lua51_source.h"],
    deps = ["//slots:strings"],
)

cc_library(
    name = "sandbox",
    srcs = ["sandbox.cc"],
    hdrs = ["sandbox.h"],
    deps = [
        ":lua51_source",
        ":binary",
        ":json",
        ":lua_headers",
        ":nested_calls",
        ":values",
    ],
)

cc_library(
    name = "lua_engine",
    srcs = [
        "library_loader.cc",
        "lua_engine.cc",
        "server_api.cc",
        "tail_calls.cc",
    ],
    hdrs = [
        "library_loader.h",
        "lua_engine.h",
        "server_api.h",
        "tail_calls.h",
    ],
    deps = [
        ":lua51_source",
        ":lua_headers",
        ":nested_calls",
        ":sandbox",
        ":values",
        ":watchdog",
        "//functions/engine",
        "//functions/engine:sha1_hex",
        "//node/engine",
        "//node/resp:numbers",
        "//slots:check",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "watchdog_test",
    size = "small",
    srcs = ["watchdog_test.cc"],
    deps = [
        ":watchdog",
        "@gtest",
    ],
)

cc_test(
    name = "lua51_source_test",
    size = "small",
    srcs = ["lua51_source_test.cc"],
    deps = [
        ":lua51_source",
        "@gtest",
    ],
)

compile_in_groups()
