load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//admin/cli:__pkg__",
    "//admin/resp:__pkg__",
    "//node:__subpackages__",
])

cc_library(
    name = "certificates",
    hdrs = ["certificates.h"],
)

cc_library(
    name = "tls",
    srcs = [
        "peer_names.cc",
        "tls.cc",
        "tls_session.cc",
    ],
    hdrs = ["tls.h"],
    deps = [
        ":certificates",
        "//node/config",
        "//slots:check",
        "//slots:strings",
        "@absl",
        "@openssl",
    ],
)

cc_test(
    name = "tls_test",
    size = "small",
    srcs = ["tls_test.cc"],
    deps = [
        ":tls",
        "@absl",
        "@gtest",
        "@openssl",
    ],
)

compile_in_groups()
