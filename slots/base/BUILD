# General utilities for all layers. Nothing here knows slots, keys or clients.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")

cc_folder(
    name = "base",
    deps = ["@absl"],
)

cc_tests(
    name = "unit_tests",
    exclude = ["system_clock_test.cc"],
    deps = [
        ":base",
        "@nlohmann_json",
        "@rapidcheck",
    ],
)

# The sanitizers replace clock_gettime themselves.
cc_tests(
    name = "system_clock_tests",
    srcs = ["system_clock_test.cc"],
    tags = ["no-sanitizer"],
    deps = [":base"],
)
