# Loops with vector instructions. This package has no groups, because kernels.cc includes itself.
load("//bazel:folder.bzl", "cc_tests")
load("//bazel:optimisation.bzl", "COLD")

cc_library(
    name = "simd",
    srcs = ["kernels.cc"],
    hdrs = glob(["*.h"]),
    # -O3 unrolls the loops over arrays of vectors, which keeps those in registers.
    copts = ["-O3"],
    visibility = ["//visibility:public"],
    deps = ["@highway"],
)

cc_tests(
    name = "unit_tests",
    optimise = COLD,
    deps = [
        ":simd",
        "//slots",
    ],
)

cc_binary(
    name = "kernels_bench",
    testonly = True,
    srcs = ["kernels_bench.cc"],
    deps = [
        ":simd",
        "@benchmark",
    ],
)
