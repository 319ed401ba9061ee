# The commands of sets.
load("//bazel:groups.bzl", "cc_library", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "sets",
    srcs = [
        "sets_algebra.cc",
        "sets_handlers.h",
        "sets_members.cc",
        "sets_random.cc",
        "sets_table.cc",
    ],
    hdrs = ["sets.h"],
    deps = [
        "//node/commands/common:lookup",
        "//node/commands/common:random_count",
        "//node/commands/common:scan_request",
        "//node/engine",
        "//node/registry:spec",
        "//node/types:set",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
