# SORT.
load("//bazel:groups.bzl", "cc_library", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "sort",
    srcs = [
        "sort.cc",
        "sort_pattern.cc",
        "sort_pattern.h",
    ],
    hdrs = ["sort.h"],
    deps = [
        "//node/commands/common:lookup",
        "//node/commands/common:text_order",
        "//node/commands/hashes:hash_change",
        "//node/config:config_store",
        "//node/engine",
        "//node/registry:spec",
        "//node/types:hash",
        "//node/types:list",
        "//slots:hash_slot",
        "//slots:movable_keys",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
