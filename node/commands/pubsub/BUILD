# The commands of Pub/Sub.
load("//bazel:groups.bzl", "cc_library", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "pubsub",
    srcs = [
        "pubsub.cc",
        "pubsub_all_nodes.cc",
        "pubsub_handlers.h",
        "pubsub_table.cc",
    ],
    hdrs = ["pubsub.h"],
    deps = [
        "//node/commands/common:help",
        "//node/engine",
        "//node/engine:reply_from_all",
        "//node/registry:spec",
        "//node/resp:errors",
        "//node/resp:glob",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
