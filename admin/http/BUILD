load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//visibility:private"])

cc_library(
    name = "http_server",
    srcs = ["http_server.cc"],
    hdrs = ["http_server.h"],
    visibility = ["//visibility:public"],
    deps = [
        "//slots:posted_tasks",
        "//slots:strings",
        "@absl",
        "@boost",
    ],
)

cc_test(
    name = "http_server_test",
    size = "small",
    srcs = ["http_server_test.cc"],
    deps = [
        ":http_server",
        "@boost",
        "@gtest",
    ],
)

cc_library(
    name = "https_get",
    srcs = ["https_get.cc"],
    hdrs = ["https_get.h"],
    part = "client",
    visibility = ["//admin/cli:__pkg__"],
    deps = [
        ":http_client",
        "//slots:host_port",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "http_client",
    part = "client",
    srcs = ["http_client.cc"],
    hdrs = ["http_client.h"],
    visibility = ["//admin/store:__pkg__"],
    deps = [
        "//slots:strings",
        "@absl",
        "@boost",
        "@openssl",
    ],
)

compile_in_groups()
