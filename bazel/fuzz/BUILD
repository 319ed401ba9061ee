# What a fuzz target runs on where libFuzzer is not: a driver with main(), and a test of it.

load("//bazel:folder.bzl", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")

cc_library(
    name = "driver",
    srcs = ["driver.cc"],
    visibility = ["//visibility:public"],
    deps = [":mutate"],
    alwayslink = True,
)

cc_library(
    name = "mutate",
    srcs = ["mutate.cc"],
    hdrs = ["mutate.h"],
)

cc_tests(
    name = "unit_tests",
    deps = [":mutate"],
)

# The driver and libFuzzer on a target that checks itself: the checks of a fuzz target in small.
fuzz_test(
    name = "mutate_fuzz_test",
    corpus = ["corpus/words.txt"],
    deps = [":mutate"],
)
