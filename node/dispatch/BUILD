# The path of a request: its checks, the call of its handler and its accounting.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:optimisation.bzl", "HOTTEST")

cc_folder(
    name = "dispatch",
    optimise = HOTTEST,
    deps = [
        "//node/clients",
        "//node/engine",
        "//node/journal",
        "//node/keyspace",
        "//node/registry",
        "//node/resp",
        "//node/stats",
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":dispatch",
        "//node/commands/testing",
    ],
)
