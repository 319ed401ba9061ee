# Replication: the stream of a primary, those who follow it, and this node when it follows.
load("//bazel:folder.bzl", "cc_folder", "cc_testing", "cc_tests")
load("//node/commands/testing:scripts.bzl", "script_test")

cc_folder(
    name = "replication",
    deps = [
        "//node/clients",
        "//node/commands/server",
        "//node/config",
        "//node/data",
        "//node/dispatch",
        "//node/engine",
        "//node/journal",
        "//node/persist",
        "//node/registry",
        "//node/resp",
        "//node/snapshot",
        "//node/stats",
        "//node/threads",
        "//slots",
        "@absl",
    ],
)

cc_testing(
    name = "testing",
    deps = [
        ":replication",
        "//node/commands/hashes",
        "//node/commands/lists",
        "//node/commands/sets",
        "//node/commands/strings",
        "//node/commands/testing",
        "//node/commands/zsets",
        "//node/persist:testing",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":replication",
        ":testing",
        "//node/commands/migrate",
        "//node/commands/sort",
    ],
)

script_test(
    name = "replication_script_test",
    srcs = ["replication_script_test.cc"],
    scripts = glob(["scripts/*.script"]),
    deps = [
        ":replication",
        "//node/commands/strings",
    ],
)
