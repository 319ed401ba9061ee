# CLIENT, and the other commands about a connection.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")

cc_folder(
    name = "connection",
    deps = [
        "//node/acl",
        "//node/clients",
        "//node/commands/common",
        "//node/dispatch",
        "//node/engine",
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
        ":connection",
        "//node/acl:testing",
    ],
)
