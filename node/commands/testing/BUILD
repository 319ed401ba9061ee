# What tests of commands share: an engine in memory, and golden scripts.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "testing",
    testonly = True,
    optimise = COLD,
    data = ["//e2e:peer_commands"],
    deps = [
        "//bazel:peer_data",
        "//node/clients",
        "//node/commands/acl",
        "//node/commands/connection",
        "//node/commands/server",
        "//node/commands/transactions",
        "//node/config",
        "//node/dispatch",
        "//node/engine",
        "//node/journal:testing",
        "//node/registry",
        "//node/resp",
        "//node/stats",
        "//slots",
        "@absl",
        "@gtest",
        "@nlohmann_json",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":testing"],
)
