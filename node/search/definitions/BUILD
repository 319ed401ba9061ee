# Which search indexes and aliases exist, and the edits that commands make to them.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "definitions",
    optimise = COLD,
    deps = [
        "//node/keyspace",
        "//node/resp",
        "//node/search/parser",
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":definitions"],
)
