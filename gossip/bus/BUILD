load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")
load("//bazel:proto.bzl", "cc_grpc_library")

package(default_visibility = ["//visibility:private"])

cc_library(
    name = "transport",
    srcs = ["frame.cc"],
    hdrs = [
        "frame.h",
        "transport.h",
    ],
    visibility = ["//visibility:public"],
    deps = [
        "//slots:ids",
        "@absl",
    ],
)

cc_library(
    name = "refusal",
    srcs = ["refusal.cc"],
    hdrs = ["refusal.h"],
    visibility = ["//visibility:public"],
    deps = ["@absl"],
)

cc_library(
    name = "outbox",
    srcs = ["outbox.cc"],
    hdrs = ["outbox.h"],
    deps = [":transport"],
)

cc_test(
    name = "outbox_test",
    size = "small",
    srcs = ["outbox_test.cc"],
    deps = [
        ":outbox",
        "@gtest",
    ],
)

cc_library(
    name = "auth",
    srcs = ["auth.cc"],
    hdrs = [
        "auth.h",
        "certificates.h",
    ],
    visibility = ["//visibility:public"],
    deps = [
        "//slots:strings",
        "@absl",
        "@openssl",
    ],
)

cc_test(
    name = "auth_test",
    size = "small",
    srcs = ["auth_test.cc"],
    deps = [
        ":auth",
        "@gtest",
    ],
)

cc_grpc_library(
    name = "bus_proto",
    srcs = ["bus.proto"],
)

cc_library(
    name = "grpc_loop",
    srcs = ["grpc_loop.cc"],
    hdrs = ["grpc_loop.h"],
    visibility = ["//admin/rpc:__pkg__"],
    deps = [
        "@absl",
        "@grpc",
    ],
)

cc_test(
    name = "grpc_loop_test",
    size = "small",
    srcs = ["grpc_loop_test.cc"],
    deps = [
        ":bus_proto",
        ":grpc_loop",
        "@absl",
        "@grpc",
        "@gtest",
    ],
)

cc_library(
    name = "grpc_tasks",
    srcs = ["grpc_tasks.cc"],
    hdrs = ["grpc_tasks.h"],
    deps = [
        "@absl",
        "@grpc",
    ],
)

cc_test(
    name = "grpc_tasks_test",
    size = "small",
    srcs = ["grpc_tasks_test.cc"],
    deps = [
        ":grpc_tasks",
        "@absl",
        "@gtest",
    ],
)

cc_library(
    name = "grpc_call",
    srcs = ["grpc_call.cc"],
    hdrs = ["grpc_call.h"],
    visibility = ["//admin:__subpackages__"],
    deps = [
        ":auth",
        ":transport",
        "//slots:strings",
        "@absl",
        "@grpc",
    ],
)

cc_library(
    name = "grpc_credentials",
    srcs = ["grpc_credentials.cc"],
    hdrs = ["grpc_credentials.h"],
    visibility = ["//admin:__subpackages__"],
    deps = [
        ":auth",
        "//slots:check",
        "@absl",
        "@grpc",
    ],
)

cc_library(
    name = "grpc_transport",
    srcs = [
        "grpc_answers.cc",
        "grpc_answers.h",
        "grpc_incoming.cc",
        "grpc_incoming.h",
        "grpc_links.cc",
        "grpc_links.h",
        "grpc_transport.cc",
        "grpc_transport_impl.h",
        "grpc_transport_links.cc",
        "listeners.cc",
        "listeners.h",
    ],
    hdrs = ["grpc_transport.h"],
    visibility = ["//visibility:public"],
    deps = [
        ":auth",
        ":bus_proto",
        ":grpc_call",
        ":grpc_credentials",
        ":grpc_loop",
        ":grpc_tasks",
        ":outbox",
        ":refusal",
        ":transport",
        "//slots:check",
        "@absl",
        "@grpc",
    ],
)

cc_library(
    name = "loop_thread",
    testonly = True,
    hdrs = ["testing/loop_thread.h"],
    visibility = ["//admin/cli:__pkg__"],
    deps = [
        ":grpc_transport",
        "@absl",
    ],
)

cc_library(
    name = "testing",
    testonly = True,
    hdrs = ["testing/support.h"],
    deps = [
        ":auth",
        ":grpc_transport",
        ":loop_thread",
        "@absl",
    ],
)

cc_test(
    name = "grpc_transport_test",
    size = "medium",
    srcs = ["grpc_transport_test.cc"],
    deps = [
        ":grpc_transport",
        ":testing",
        "@gtest",
    ],
)

cc_test(
    name = "grpc_security_test",
    size = "medium",
    srcs = ["grpc_security_test.cc"],
    deps = [
        ":bus_proto",
        ":grpc_call",
        ":refusal",
        ":testing",
        "@gtest",
    ],
)

cc_grpc_library(
    name = "gossip_proto",
    srcs = ["gossip.proto"],
)

cc_library(
    name = "codec",
    srcs = ["codec.cc"],
    hdrs = ["codec.h"],
    visibility = ["//visibility:public"],
    deps = [
        ":gossip_proto",
        "//gossip:message",
        "@absl",
    ],
)

cc_test(
    name = "codec_test",
    size = "small",
    srcs = ["codec_test.cc"],
    deps = [
        ":codec",
        ":gossip_proto",
        "@absl",
        "@gtest",
    ],
)

fuzz_test(
    name = "codec_fuzz_test",
    srcs = ["codec_fuzz_test.cc"],
    deps = [
        ":codec",
        "//gossip:message",
        "//slots:check",
        "//slots:ids",
    ],
)

cc_test(
    name = "corpus_test",
    size = "small",
    srcs = ["corpus_test.cc"],
    data = glob(["corpus/protocol*.txt"]),
    deps = [
        ":bus_proto",
        ":codec",
        "//bazel:corpus",
        "@gtest",
    ],
)

compile_in_groups()
