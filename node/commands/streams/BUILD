# The commands of streams.
load("//bazel:groups.bzl", "cc_library", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "streams",
    srcs = [
        "streams_add.cc",
        "streams_change.cc",
        "streams_claim.cc",
        "streams_groups.cc",
        "streams_handlers.h",
        "streams_info.cc",
        "streams_nack.cc",
        "streams_pending.cc",
        "streams_producers.cc",
        "streams_range.cc",
        "streams_read.cc",
        "streams_removal.cc",
        "streams_shared.cc",
        "streams_table.cc",
    ],
    hdrs = ["streams.h"],
    deps = [
        "//node/commands/common:blocking",
        "//node/commands/common:help",
        "//node/commands/common:lookup",
        "//node/engine",
        "//node/registry:spec",
        "//node/types:stream",
        "//slots:movable_keys",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
