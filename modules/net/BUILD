# What modules' work needs of the loop itself.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//modules:__subpackages__",
    "//node/app:__pkg__",
])

cc_library(
    name = "asio_descriptors",
    srcs = ["asio_descriptors.cc"],
    hdrs = ["asio_descriptors.h"],
    deps = [
        "//modules/runtime:descriptors",
        "@boost",
    ],
)

cc_test(
    name = "asio_descriptors_test",
    size = "small",
    srcs = ["asio_descriptors_test.cc"],
    deps = [
        ":asio_descriptors",
        "@gtest",
    ],
)

compile_in_groups()
