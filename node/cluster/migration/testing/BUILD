# Nodes that move slots among each other in one process.
load("//bazel:folder.bzl", "cc_folder")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "testing",
    testonly = True,
    optimise = COLD,
    deps = [
        "//node/cluster/commands",
        "//node/cluster/migration",
        "//node/cluster/serving",
        "//node/cluster/testing",
        "//node/codec",
        "//node/commands/generic",
        "//node/commands/hashes",
        "//node/commands/lists",
        "//node/commands/migrate",
        "//node/commands/server",
        "//node/commands/sets",
        "//node/commands/streams",
        "//node/commands/strings",
        "//node/commands/testing",
        "//node/commands/transactions",
        "//node/commands/zsets",
        "//node/keyspace",
        "//node/keyspace:testing",
        "//node/snapshot",
        "//node/types",
        "//slots",
        "//slots/ledger",
        "@absl",
        "@gtest",
    ],
)
