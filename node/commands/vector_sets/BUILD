# The commands of vector sets.
load("//bazel:groups.bzl", "cc_library", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "vector_sets",
    srcs = [
        "vector_sets_change.cc",
        "vector_sets_handlers.h",
        "vector_sets_read.cc",
        "vector_sets_search.cc",
        "vector_sets_table.cc",
        "vector_words.cc",
        "vector_words.h",
    ],
    hdrs = ["vector_sets.h"],
    deps = [
        "//node/commands/common:lookup",
        "//node/commands/common:random_count",
        "//node/engine",
        "//node/keyspace",
        "//node/types:vector_filter",
        "//node/types:vector_set",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
