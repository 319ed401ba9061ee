# The messages of the Admin service, and its clients.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:optimisation.bzl", "COLD")
load("//bazel:proto.bzl", "cc_grpc_library")

cc_grpc_library(
    name = "admin_proto",
    srcs = ["admin.proto"],
    services = None,
    deps = [
        ":peer_proto",
        ":shared_proto",
    ],
)

cc_grpc_library(
    name = "peer_proto",
    srcs = ["peer.proto"],
    services = None,
)

cc_grpc_library(
    name = "shared_proto",
    srcs = ["shared.proto"],
    services = None,
)

cc_folder(
    name = "rpc",
    optimise = COLD,
    deps = [
        ":admin_proto",
        "//admin/diagnosis",
        "//admin/operations",
        "//admin/view",
        "//gossip/bus",
        "//node/threads",
        "//slots",
        "@absl",
        "@grpc",
        "@protobuf",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":rpc",
        "//admin/view:testing",
    ],
)
