# The table of the built-in families that stand in for modules, and the test of their contract.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "extensions",
    optimise = COLD,
    deps = [
        "//node/commands/json",
        "//node/commands/sketches",
        "//node/commands/timeseries",
        "//node/engine",
        "//node/json",
        "//node/sketches",
        "//node/timeseries",
        "//node/types",
    ],
)

# The test measures with jemalloc, and the sanitizers bring an allocator of their own.
cc_tests(
    name = "jemalloc_tests",
    tags = ["no-sanitizer"],
    deps = [
        ":extensions",
        "//node/commands/generic",
        "//node/commands/testing",
        "@jemalloc",
    ],
)
