# The shared configuration on the engine thread: planning changes, and applying them.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "shared",
    optimise = COLD,
    deps = [
        "//node/acl",
        "//node/cluster/link",
        "//node/cluster/serving",
        "//node/commands/acl",
        "//node/config",
        "//node/engine",
        "//node/keyspace",
        "//node/persist",
        "//node/resp",
        "//node/stats",
        "//node/threads",
        "//slots",
        "//slots/ledger",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":shared",
        "//node/cluster/commands",
        "//node/commands/acl",
        "//node/commands/testing",
    ],
)
