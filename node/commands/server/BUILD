# The commands about the server, such as INFO, CONFIG, DEBUG and SHUTDOWN.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")

cc_folder(
    name = "server",
    deps = [
        "//node/clients",
        "//node/commands/common",
        "//node/commands/connection",
        "//node/commands/generic",
        "//node/config",
        "//node/dispatch",
        "//node/engine",
        "//node/keyspace",
        "//node/registry",
        "//node/resp",
        "//node/snapshot",
        "//node/stats",
        "//node/tls",
        "//node/types",
        "//slots",
        "@absl",
        "@openssl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":server",
        "//node/commands/strings",
        "//node/commands/testing",
    ],
)
