# The commands for places, which sorted sets store.
load("//bazel:groups.bzl", "cc_library", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "geo",
    srcs = [
        "geo_handlers.h",
        "geo_places.cc",
        "geo_search.cc",
        "geo_table.cc",
    ],
    hdrs = ["geo.h"],
    deps = [
        "//node/commands/zsets:zsets_common",
        "//node/data:geohash",
        "//node/engine",
        "//node/resp:numbers",
        "//node/types:zset",
        "//slots:movable_keys",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
