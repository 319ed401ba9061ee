# ACL.
load("//bazel:groups.bzl", "cc_library", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "acl",
    srcs = [
        "acl_handlers.h",
        "acl_questions.cc",
        "acl_table.cc",
        "acl_users.cc",
    ],
    hdrs = ["acl.h"],
    deps = [
        "//node/acl:users",
        "//node/commands/common:help",
        "//node/dispatch:every_node",
        "//node/engine",
        "//node/engine:ignored_password",
        "//node/engine:reply_from_all",
        "//node/engine:shared_changes",
        "//node/registry:spec",
        "//node/resp:errors",
        "//node/resp:numbers",
        "//node/stats:log",
        "//node/stats:time_units",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
