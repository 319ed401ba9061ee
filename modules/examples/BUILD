# Modules to learn from: what a good one does, in C and in C++20.
load("//modules/sdk:module.bzl", "slotmesh_module")
load("//node/commands/testing:scripts.bzl", "script_test")

slotmesh_module(
    name = "rate_limit",
    srcs = ["rate_limit.c"],
)

slotmesh_module(
    name = "word_list",
    srcs = ["word_list.cc"],
    copts = ["-std=c++20"],  # The oldest standard that slotmesh_module.hpp serves.
)

script_test(
    name = "rate_limit_test",
    data = [":rate_limit.so"],
    scripts = ["scripts/rate_limit.script"],
    deps = ["//modules/testing:script_main"],
)

script_test(
    name = "word_list_test",
    data = [":word_list.so"],
    scripts = ["scripts/word_list.script"],
    deps = ["//modules/testing:script_main"],
)
