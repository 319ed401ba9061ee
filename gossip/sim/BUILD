# Simulated time, hosts, network and disks, for the tests of every protocol. Nothing here knows a
# protocol.

load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")
load("//gossip/sim:copts.bzl", "SIMULATED")

package(default_visibility = ["//visibility:public"])

cc_library(
    name = "scheduler",
    srcs = ["scheduler.cc"],
    hdrs = [
        "random.h",
        "scheduler.h",
        "seeds.h",
    ],
    copts = SIMULATED,
    deps = [
        "//slots:check",
        "@absl",
    ],
)

cc_test(
    name = "scheduler_test",
    size = "small",
    srcs = ["scheduler_test.cc"],
    deps = [
        ":scheduler",
        "@gtest",
    ],
)

cc_library(
    name = "hosts",
    srcs = [
        "clock.cc",
        "hosts.cc",
    ],
    hdrs = [
        "clock.h",
        "hosts.h",
    ],
    copts = SIMULATED,
    deps = [
        ":scheduler",
        "//slots:check",
        "@absl",
    ],
)

cc_test(
    name = "hosts_test",
    size = "small",
    srcs = ["hosts_test.cc"],
    deps = [
        ":hosts",
        "@gtest",
    ],
)

cc_library(
    name = "network",
    srcs = ["links.cc"],
    hdrs = [
        "links.h",
        "network.h",
    ],
    copts = SIMULATED,
    deps = [
        ":hosts",
        ":scheduler",
        "@absl",
    ],
)

cc_test(
    name = "network_test",
    size = "small",
    srcs = ["network_test.cc"],
    deps = [
        ":network",
        "@gtest",
    ],
)

cc_library(
    name = "disk",
    srcs = ["disk.cc"],
    hdrs = ["disk.h"],
    copts = SIMULATED,
    deps = [
        ":scheduler",
        "//slots:check",
        "@absl",
    ],
)

cc_test(
    name = "disk_test",
    size = "small",
    srcs = ["disk_test.cc"],
    deps = [
        ":disk",
        "@gtest",
    ],
)

cc_library(
    name = "chaos",
    srcs = ["chaos.cc"],
    hdrs = ["chaos.h"],
    copts = SIMULATED,
    deps = [
        ":disk",
        ":hosts",
        ":network",
        ":scheduler",
        "//slots:check",
        "@absl",
    ],
)

cc_test(
    name = "chaos_test",
    size = "small",
    srcs = ["chaos_test.cc"],
    deps = [
        ":chaos",
        "@gtest",
    ],
)

compile_in_groups()
