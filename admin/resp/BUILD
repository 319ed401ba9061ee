# A blocking client of a node's client port.
load("//bazel:groups.bzl", "QUICK_TO_COMPILE", "cc_library", "compile_in_groups")

package(default_visibility = ["//admin:__subpackages__"])

cc_library(
    name = "resp_client",
    srcs = ["resp_client.cc"],
    hdrs = ["resp_client.h"],
    deps = [
        "//node/resp:reply_reader",
        "//node/resp:request_text",
        "//node/tls",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "locate",
    srcs = ["locate.cc"],
    hdrs = ["locate.h"],
    deps = [
        ":resp_client",
        "//admin/view:member_name",
        "//node/tls",
        "//slots:host_port",
        "@absl",
        "@grpc",
        "@protobuf",
    ],
)

compile_in_groups(copts = QUICK_TO_COMPILE)
