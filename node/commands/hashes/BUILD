# The commands of hashes, and the expiry of their fields.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "hash_change",
    srcs = ["hash_change.cc"],
    hdrs = ["hash_change.h"],
    visibility = ["//node/commands:__subpackages__"],
    deps = [
        "//node/commands/common:lookup",
        "//node/types:hash",
    ],
)

cc_library(
    name = "hashes",
    srcs = [
        "field_fate.cc",
        "field_fate.h",
        "hash_words.cc",
        "hash_words.h",
        "hashes_expire.cc",
        "hashes_fields.cc",
        "hashes_handlers.h",
        "hashes_read.cc",
        "hashes_table.cc",
        "hashes_write.cc",
    ],
    hdrs = ["hashes.h"],
    deps = [
        ":hash_change",
        "//node/commands/common:expiry_option",
        "//node/commands/common:lookup",
        "//node/commands/common:random_count",
        "//node/commands/common:scan_request",
        "//node/engine",
        "//node/registry:spec",
        "//node/types:hash",
        "//slots:movable_keys",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "field_expiry",
    srcs = ["field_expiry.cc"],
    hdrs = ["field_expiry.h"],
    deps = [
        "//node/engine",
        "//node/types:hash",
    ],
)

cc_test(
    name = "field_expiry_test",
    size = "small",
    srcs = ["field_expiry_test.cc"],
    deps = [
        ":field_expiry",
        ":hashes",
        "//node/commands/generic",
        "//node/commands/strings",
        "//node/commands/testing:reply_text",
        "//node/commands/testing:test_engine",
        "//slots:strings",
        "@gtest",
    ],
)

compile_in_groups()
