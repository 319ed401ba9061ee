# The Admin service that each member offers on its bus.
load("//bazel:folder.bzl", "cc_folder")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "service",
    optimise = COLD,
    deps = [
        "//admin/declared",
        "//admin/diagnosis",
        "//admin/operations",
        "//admin/rpc",
        "//admin/rpc:admin_proto",
        "//admin/view",
        "//gossip/bus",
        "//slots",
        "@absl",
    ],
)
