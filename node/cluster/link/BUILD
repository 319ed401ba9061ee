# The values and rules that the engine thread and the control thread share.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")

cc_folder(
    name = "link",
    deps = [
        "//gossip",
        "//gossip/bus",
        "//node/resp",
        "//slots",
        "//slots/ledger",
        "@absl",
        "@openssl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":link",
        "//node/cluster/control:testing",
    ],
)
