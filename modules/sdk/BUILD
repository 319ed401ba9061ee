# The module interface: its types and functions as data (api.txt), and what modules include.
load("//bazel:folder.bzl", "cc_tests")
load("//bazel:python.bzl", "python_test")
load("//modules/sdk:module.bzl", "slotmesh_module")

package(default_visibility = ["//visibility:public"])

exports_files([
    "api.txt",
    "module.lds",
    "public_names.txt",
])

# Types and constants: for the server, too.
cc_library(
    name = "abi",
    hdrs = [
        "abi.h",
        "abi_constants.h",
        "abi_redis.h",
        "abi_valkey.h",
    ],
)

# What a module includes.
cc_library(
    name = "slotmesh_module",
    hdrs = [
        "counted_new.hpp",
        "redismodule.h",
        "slotmesh_module.h",
        "slotmesh_module.hpp",
        "valkeymodule.h",
    ],
    includes = ["."],
    textual_hdrs = [
        "api.inc",
        "valkey_names.inc",
    ],
    deps = [":abi"],
)

# What types the server's functions must have.
cc_library(
    name = "signatures",
    testonly = True,
    hdrs = ["signatures.h"],
    textual_hdrs = ["api.inc"],
    visibility = ["//modules:__subpackages__"],
    deps = [":abi"],
)

python_test(
    name = "api_test",
    size = "small",
    srcs = ["generate_header"],
    data = [
        "abi.h",
        "abi_constants.h",
        "api.inc",
        "api.txt",
        "redismodule.h",
        "slotmesh_module.h",
        "valkey_names.inc",
        "//e2e:peer_module_functions",
        "@shared//:reference",
    ],
    main = "api_test.py",
)

# A module of two sources, one C and one C++, loaded into a process that plays the server.
cc_library(
    name = "two_sources_c",
    srcs = ["testing/two_sources.c"],
    hdrs = ["testing/two_sources.h"],
    copts = ["-std=c99"],
    includes = ["testing"],
    alwayslink = True,
    deps = [":slotmesh_module"],
)

slotmesh_module(
    name = "two_sources",
    testonly = True,
    srcs = ["testing/two_sources.cc"],
    deps = [":two_sources_c"],
)

cc_tests(
    name = "unit_tests",
    data = [":two_sources.so"],
    deps = [":signatures"],
)
