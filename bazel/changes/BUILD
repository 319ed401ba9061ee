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
    main = "changes_test.py",
)

# Reads the whole checkout, so Bazel must not cache its result.
python_test(
    name = "subjects_test",
    size = "small",
    srcs = [
        "e2e_tests.py",
        "//bazel/common",
    ],
    main = "subjects_test.py",
    tags = [
        "external",
        "lint",
        "local",
    ],
)
