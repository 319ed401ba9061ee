load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "journal",
    srcs = ["journal.cc"],
    hdrs = [
        "audience_scope.h",
        "journal.h",
    ],
    deps = [
        "//node/resp:request_text",
        "//slots:check",
        "@absl",
    ],
)

cc_library(
    name = "memory_sink",
    testonly = True,
    srcs = ["testing/memory_sink.cc"],
    hdrs = ["testing/memory_sink.h"],
    deps = [
        ":journal",
        "@absl",
    ],
)

cc_test(
    name = "journal_test",
    size = "small",
    srcs = ["journal_test.cc"],
    deps = [
        ":journal",
        ":memory_sink",
        "@gtest",
    ],
)

compile_in_groups()
