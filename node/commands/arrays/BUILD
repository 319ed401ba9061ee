# The commands of arrays.
load("//bazel:groups.bzl", "cc_library", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "arrays",
    srcs = [
        "arrays_aggregate.cc",
        "arrays_handlers.h",
        "arrays_insert.cc",
        "arrays_read.cc",
        "arrays_search.cc",
        "arrays_table.cc",
        "arrays_write.cc",
    ],
    hdrs = ["arrays.h"],
    deps = [
        "//node/commands/common:lookup",
        "//node/engine",
        "//node/keyspace",
        "//node/types:array",
        "//node/types:array_queries",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
