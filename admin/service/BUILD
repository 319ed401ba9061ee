# The Admin service that each member offers on its bus and its client port.
load("//bazel:folder.bzl", "cc_folder", "cc_testing", "cc_tests")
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
        "@grpc",
        "@protobuf",
    ],
)

cc_testing(
    name = "testing",
    deps = [":service"],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":service",
        "//admin/view:testing",
    ],
)
