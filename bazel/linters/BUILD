# The modules and configurations of bazel/lint.

load("//bazel:python.bzl", "python_test")

# Runs the linters that ./test has installed on this machine, so Bazel must not cache its result.
python_test(
    name = "lint_test",
    size = "small",
    srcs = [
        "checks.py",
        "precompiled.py",
        "selection.py",
        "tools.py",
        "//bazel/common",
    ],
    data = [
        "eslint.config.js",
        "mypy.ini",
        "package-lock.json",
        "//:.clang-tidy",
        "//:ruff.toml",
    ],
    main = "lint_test.py",
    tags = [
        "external",
        "lint",
        "local",
    ],
)
