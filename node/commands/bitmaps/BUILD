# The commands that treat strings as bits.
load("//bazel:groups.bzl", "cc_library", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "bitmaps",
    srcs = [
        "bitmaps.cc",
        "bitmaps_field.cc",
        "bitmaps_handlers.h",
        "bitmaps_table.cc",
    ],
    hdrs = ["bitmaps.h"],
    deps = [
        "//node/commands/common:lookup",
        "//node/data:bits",
        "//node/data:size_class",
        "//node/engine",
        "//node/registry:spec",
        "//node/resp:string_buffer",
        "//slots:movable_keys",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
