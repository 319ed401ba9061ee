load("//bazel:folder.bzl", "cc_folder", "cc_program", "cc_testing", "cc_tests")
load("//bazel:optimisation.bzl", "HOTTEST")

cc_folder(
    name = "slots",
    optimise = HOTTEST,
    deps = [
        "//slots/base",
        "@absl",
        "@xxhash",
    ],
)

cc_testing(
    name = "testing",
    deps = [
        ":slots",
        "@nlohmann_json",
    ],
)

cc_tests(
    name = "unit_tests",
    data = ["//e2e:peer_commands"],
    deps = [
        ":slots",
        ":testing",
        "//bazel:peer_data",
        "@rapidcheck",
    ],
)

cc_program(
    name = "crc16_bench",
    testonly = True,
    srcs = ["crc16_bench.cc"],
    deps = [
        ":slots",
        "@benchmark",
    ],
)

cc_program(
    name = "router_bench",
    testonly = True,
    srcs = ["router_bench.cc"],
    deps = [
        ":slots",
        "@benchmark",
    ],
)
