# The style test. It looks at the whole checkout, so Bazel never takes its result from a cache.

load("//bazel:python.bzl", "python_test")

MODULES = glob(
    ["*.py"],
    exclude = ["*_unit_test.py"],
) + ["//bazel/common"]

python_test(
    name = "tidy_test",
    size = "small",
    srcs = MODULES,
    args = [],
    main = "tidy.py",
    tags = [
        "external",
        "lint",
        "local",
    ],
)

[python_test(
    name = main[:-len(".py")],
    size = "small",
    srcs = MODULES,
    main = main,
    tags = ["lint"],
) for main in glob(["*_unit_test.py"])]
