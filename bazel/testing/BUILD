# main() of the test programs of bazel/folder.bzl, and the tests of how ./test counts and reports.
load("//bazel:folder.bzl", "cc_program", "grouped_library")
load("//bazel:optimisation.bzl", "ONCE")
load("//bazel:python.bzl", "python_test")

grouped_library(
    name = "main",
    files = ["main.cc"],
    optimise = ONCE,
    testonly = True,
    deps = ["@gtest"],
)

cc_program(
    name = "sample",
    srcs = [
        "first_sample.cc",
        "second_sample.cc",
    ],
    optimise = ONCE,
    testonly = True,
    deps = [
        ":main",
        "@gtest",
    ],
)

python_test(
    name = "main_test",
    size = "small",
    data = [":sample"],
    main = "main_test.py",
)

python_test(
    name = "report_test",
    size = "small",
    data = [
        ":sample",
        "//bazel:count_tests",
        "//bazel:report_tests",
    ],
    main = "report_test.py",
)
