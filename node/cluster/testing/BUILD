# What tests of clusters share.
load("//bazel:folder.bzl", "cc_folder")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "testing",
    testonly = True,
    optimise = COLD,
    deps = [
        "//node/cluster/control:testing",
        "//node/cluster/link",
        "//slots",
        "//slots/ledger",
    ],
)
