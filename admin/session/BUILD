# How the command line reaches a member: options, profiles, addresses and secrets.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "session",
    optimise = COLD,
    deps = [
        "//admin/resp",
        "//admin/rpc",
        "//admin/rpc:admin_proto",
        "//admin/view",
        "//gossip/bus",
        "//node/resp",
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":session"],
)
