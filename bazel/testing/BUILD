# main() of the test programs of bazel/groups.bzl, and the tests of how ./test counts and reports.
load("//bazel:python.bzl", "python_test")
load("//bazel/precompiled:options.bzl", "PRECOMPILED_FOR_TESTS")

package(default_testonly = True)

cc_library(
    name = "main",
    srcs = ["main.cc"],
    visibility = ["//visibility:public"],
    deps = ["@gtest"],
)

cc_binary(
    name = "sample",
    srcs = [
        "first_sample.cc",
        "second_sample.cc",
    ],
    copts = PRECOMPILED_FOR_TESTS.copts + ["-O1"],
    deps = [":main"] + PRECOMPILED_FOR_TESTS.deps,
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
