# Selects the tests of `./test --changed`.

load("//bazel:python.bzl", "python_test")

python_test(
    name = "changes_test",
    size = "small",
    srcs = [
        "bazel_tests.py",
        "e2e_tests.py",
        "//bazel/common",
    ],
    data = ["//e2e:subjects"],
    main = "changes_test.py",
)
