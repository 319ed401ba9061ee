# The commands of lists.
load("//bazel:groups.bzl", "cc_library", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "lists",
    srcs = [
        "lists_change.cc",
        "lists_handlers.h",
        "lists_move.cc",
        "lists_pop.cc",
        "lists_push.cc",
        "lists_read.cc",
        "lists_table.cc",
    ],
    hdrs = ["lists.h"],
    deps = [
        "//node/commands/common:blocking",
        "//node/commands/common:lookup",
        "//node/commands/common:multi_pop",
        "//node/engine",
        "//node/registry:spec",
        "//node/types:list",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
