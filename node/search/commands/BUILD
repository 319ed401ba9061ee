# The FT commands.
load("//bazel:folder.bzl", "cc_folder", "cc_testing", "cc_tests")
load("//node/commands/testing:scripts.bzl", "script_test")

cc_folder(
    name = "commands",
    deps = [
        "//node/dispatch",
        "//node/engine",
        "//node/json",
        "//node/registry",
        "//node/search/cluster",
        "//node/search/definitions",
        "//node/search/local",
        "//node/search/parser",
        "//slots",
        "@absl",
    ],
)

cc_testing(
    name = "testing",
    deps = [
        ":commands",
        "//node/commands/generic",
        "//node/commands/hashes",
        "//node/commands/testing",
        "//node/search/labels",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":testing",
        "//gossip/sim",
    ],
)

script_test(
    name = "search_script_test",
    srcs = ["search_script_test.cc"],
    scripts = glob(["scripts/*.script"]),
    deps = [
        ":commands",
        "//node/commands/hashes",
        "//node/commands/json",
    ],
)
