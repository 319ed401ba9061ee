# The answers that Sentinel clients get on the single port.
load("//bazel:groups.bzl", "cc_library", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "sentinel",
    srcs = ["sentinel.cc"],
    hdrs = ["sentinel.h"],
    deps = [
        "//node/commands/common:help",
        "//node/commands/connection:client_line",
        "//node/commands/server",
        "//node/engine",
        "//node/engine:reply_from_all",
        "//node/registry:spec",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
