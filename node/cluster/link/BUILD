# The values and rules that the engine thread and the control thread share.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//node:__subpackages__"])

cc_library(
    name = "little_endian",
    hdrs = ["little_endian.h"],
    visibility = [
        "//functions:__subpackages__",
        "//node:__subpackages__",
    ],
    deps = ["//slots:varint"],
)

cc_library(
    name = "pubsub_tag",
    hdrs = ["pubsub_tag.h"],
    visibility = [
        "//functions:__subpackages__",
        "//node:__subpackages__",
    ],
)

cc_library(
    name = "library_digest",
    srcs = ["library_digest.cc"],
    hdrs = ["library_digest.h"],
    visibility = [
        "//admin/restore:__pkg__",
        "//functions:__subpackages__",
        "//node:__subpackages__",
    ],
    deps = [
        "//slots:ids",
        "@openssl",
    ],
)

cc_library(
    name = "peer_fault",
    hdrs = ["peer_fault.h"],
    visibility = [
        "//admin:__subpackages__",
        "//node:__subpackages__",
    ],
    deps = ["//slots:ids"],
)

cc_library(
    name = "control_link",
    hdrs = [
        "control_link.h",
        "peers.h",
    ],
    deps = [
        ":library_digest",
        ":peer_fault",
        ":shared_config",
        "//gossip:message",
        "//gossip/bus:transport",
        "//slots:ids",
        "//slots:slot_map",
        "//slots:strings",
        "//slots/ledger:entry",
        "//slots/ledger:view",
        "@absl",
    ],
)

cc_library(
    name = "promotion",
    srcs = ["promotion.cc"],
    hdrs = ["promotion.h"],
    deps = [
        "//slots:slot_map",
        "//slots/ledger:entry",
        "//slots/ledger:required_modules",
        "//slots/ledger:view",
        "@absl",
    ],
)

cc_test(
    name = "promotion_test",
    size = "small",
    srcs = ["promotion_test.cc"],
    deps = [
        ":promotion",
        "//node/cluster/control:machine_sim",
        "@gtest",
    ],
)

cc_library(
    name = "decision_status",
    srcs = ["decision_status.cc"],
    hdrs = ["decision_status.h"],
    deps = [
        "//node/resp:errors",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "decision_status_test",
    size = "small",
    srcs = ["decision_status_test.cc"],
    deps = [
        ":decision_status",
        "//node/resp:errors",
        "@gtest",
    ],
)

cc_library(
    name = "rotated_secret",
    srcs = ["rotated_secret.cc"],
    hdrs = ["rotated_secret.h"],
    deps = [
        ":library_digest",
        ":shared_config",
        "@absl",
    ],
)

cc_library(
    name = "shared_config",
    srcs = ["shared_config.cc"],
    hdrs = ["shared_config.h"],
    visibility = [
        "//admin/cli:__pkg__",
        "//node:__subpackages__",
    ],
    deps = [
        "//slots:slot_map",
        "//slots/ledger:entry",
        "//slots/ledger:wire",
        "@absl",
    ],
)

cc_test(
    name = "shared_config_test",
    size = "small",
    srcs = ["shared_config_test.cc"],
    deps = [
        ":shared_config",
        "@gtest",
    ],
)

compile_in_groups()
