# MULTI, EXEC and WATCH.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "transactions",
    srcs = ["transactions.cc"],
    hdrs = ["transactions.h"],
    deps = [
        "//node/dispatch:dispatcher",
        "//node/engine",
        "//node/resp:errors",
        "@absl",
    ],
)

cc_test(
    name = "transactions_test",
    size = "small",
    srcs = ["transactions_test.cc"],
    deps = [
        "//node/commands/generic",
        "//node/commands/strings",
        "//node/commands/testing:reply_text",
        "//node/commands/testing:server_family",
        "@gtest",
    ],
)

compile_in_groups()
