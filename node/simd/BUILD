# Loops with vector instructions. This package has no groups, because kernels.cc includes itself.

package(default_visibility = [
    "//node/data:__pkg__",
    "//node/types:__pkg__",
])

cc_library(
    name = "bit_operation",
    hdrs = ["bit_operation.h"],
)

cc_library(
    name = "kernels",
    srcs = [
        "bits_inl.h",
        "distances_inl.h",
        "kernels.cc",
        "registers_inl.h",
    ],
    hdrs = ["kernels.h"],
    # -O3 unrolls the loops over arrays of vectors, which keeps those in registers.
    # A fused multiply-add would round differently on the processors that have it.
    copts = [
        "-O3",
        "-ffp-contract=off",
    ],
    deps = [
        ":bit_operation",
        "@highway",
    ],
)

cc_test(
    name = "kernels_test",
    size = "small",
    srcs = ["kernels_test.cc"],
    copts = ["-ffp-contract=off"],
    deps = [
        ":kernels",
        "//slots:check",
        "@gtest",
    ],
)

cc_binary(
    name = "kernels_bench",
    testonly = True,
    srcs = ["kernels_bench.cc"],
    deps = [
        ":kernels",
        "@benchmark",
    ],
)
