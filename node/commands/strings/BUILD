# The commands of strings.
load("//bazel:groups.bzl", "cc_library", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "strings",
    srcs = [
        "string_reply.h",
        "strings_change.cc",
        "strings_handlers.h",
        "strings_increx.cc",
        "strings_lcs.cc",
        "strings_read.cc",
        "strings_set.cc",
        "strings_table.cc",
        "strings_take.cc",
    ],
    hdrs = ["strings.h"],
    deps = [
        "//node/commands/common:expiry_option",
        "//node/commands/common:lookup",
        "//node/commands/common:string_comparison",
        "//node/data:lcs_table",
        "//node/engine",
        "//node/registry:spec",
        "//slots:movable_keys",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
