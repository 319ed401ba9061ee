# Clients without their sockets: their state, their waits and the messages that they get.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")

cc_folder(
    name = "clients",
    deps = [
        "//node/registry",
        "//node/resp",
        "//node/stats",
        "//node/types",
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":clients"],
)
