load("//bazel:folder.bzl", "cc_folder", "cc_program", "cc_testing", "cc_tests")
load("//bazel:optimisation.bzl", "HOTTEST")

cc_folder(
    name = "keyspace",
    optimise = HOTTEST,
    deps = [
        "//node/codec",
        "//node/data",
        "//node/resp",
        "//node/threads",
        "//node/types",
        "//slots",
        "@absl",
    ],
)

cc_testing(
    name = "testing",
    deps = [":keyspace"],
)

cc_tests(
    name = "unit_tests",
    exclude = ["memory_test.cc"],
    deps = [
        ":keyspace",
        ":testing",
    ],
)

# The sanitizers bring an allocator of their own.
cc_tests(
    name = "jemalloc_tests",
    srcs = ["memory_test.cc"],
    tags = ["no-sanitizer"],
    deps = [
        ":keyspace",
        "@jemalloc",
    ],
)

cc_program(
    name = "keyspace_bench",
    testonly = True,
    srcs = ["keyspace_bench.cc"],
    deps = [
        ":keyspace",
        "@benchmark",
        "@jemalloc",
    ],
)

cc_program(
    name = "worst_case_bench",
    testonly = True,
    srcs = ["worst_case_bench.cc"],
    deps = [
        ":keyspace",
        "@jemalloc",
    ],
)
