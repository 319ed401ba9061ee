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
        "local",
    ],
)

python_test(
    name = "folders_unit_test",
    size = "small",
    srcs = MODULES,
    main = "folders_unit_test.py",
)

python_test(
    name = "links_unit_test",
    size = "small",
    srcs = MODULES,
    main = "links_unit_test.py",
)

python_test(
    name = "tidy_unit_test",
    size = "small",
    srcs = MODULES,
    main = "tidy_unit_test.py",
)

python_test(
    name = "classes_unit_test",
    size = "small",
    srcs = MODULES,
    main = "classes_unit_test.py",
)

python_test(
    name = "unused_unit_test",
    size = "small",
    srcs = MODULES,
    main = "unused_unit_test.py",
)

python_test(
    name = "names_unit_test",
    size = "small",
    srcs = MODULES,
    main = "names_unit_test.py",
)

python_test(
    name = "references_unit_test",
    size = "small",
    srcs = MODULES,
    main = "references_unit_test.py",
)
