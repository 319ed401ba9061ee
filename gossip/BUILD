# Who is alive and who knows what. The machine's floor plan: members and messages; the parts that
# keep books (table, updates, probing, suspicion, overlay); the machine that decides; a simulated
# cluster of machines for the tests.

load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")
load("//gossip/sim:copts.bzl", "SIMULATED")

package(default_visibility = ["//visibility:private"])

cc_library(
    name = "members",
    srcs = ["members.cc"],
    hdrs = ["members.h"],
    copts = SIMULATED,
    visibility = ["//visibility:public"],
    deps = [
        "//slots:check",
        "//slots:ids",
        "@absl",
    ],
)

cc_library(
    name = "message",
    srcs = ["message.cc"],
    hdrs = ["message.h"],
    copts = SIMULATED,
    visibility = ["//visibility:public"],
    deps = [
        "//slots:ids",
        "//slots:slot_map",
        "@absl",
    ],
)

cc_test(
    name = "message_test",
    size = "small",
    srcs = ["message_test.cc"],
    deps = [
        ":message",
        "@gtest",
    ],
)

cc_library(
    name = "member_table",
    srcs = ["member_table.cc"],
    hdrs = ["member_table.h"],
    copts = SIMULATED,
    deps = [
        ":members",
        ":message",
        "//slots:check",
        "@absl",
    ],
)

cc_test(
    name = "member_table_test",
    size = "small",
    srcs = ["member_table_test.cc"],
    deps = [
        ":member_table",
        "//gossip/sim:scheduler",
        "@gtest",
    ],
)

cc_library(
    name = "bookkeeping",
    srcs = [
        "overlay.cc",
        "probing.cc",
        "suspicion.cc",
        "update_queue.cc",
    ],
    hdrs = [
        "overlay.h",
        "probing.h",
        "suspicion.h",
        "update_queue.h",
    ],
    copts = SIMULATED,
    deps = [
        ":member_table",
        ":members",
        "//slots:check",
        "//slots:ids",
        "@absl",
    ],
)

cc_test(
    name = "bookkeeping_test",
    size = "small",
    srcs = ["bookkeeping_test.cc"],
    deps = [
        ":bookkeeping",
        "//gossip/sim:scheduler",
        "@gtest",
    ],
)

cc_library(
    name = "machine",
    srcs = [
        "machine.cc",
        "machine_probe.cc",
        "machine_receive.cc",
    ],
    hdrs = [
        "machine.h",
        "options.h",
    ],
    copts = SIMULATED,
    visibility = ["//visibility:public"],
    deps = [
        ":bookkeeping",
        ":member_table",
        ":members",
        ":message",
        "//slots:check",
        "//slots:ids",
        "//slots:slot_map",
        "@absl",
    ],
)

cc_test(
    name = "machine_test",
    size = "small",
    srcs = ["machine_test.cc"],
    deps = [
        ":machine",
        "//gossip/sim:scheduler",
        "@gtest",
    ],
)

cc_library(
    name = "cluster_sim",
    testonly = True,
    srcs = ["testing/cluster_sim.cc"],
    hdrs = ["testing/cluster_sim.h"],
    copts = SIMULATED,
    deps = [
        ":machine",
        ":members",
        "//gossip/sim:hosts",
        "//gossip/sim:network",
        "//gossip/sim:scheduler",
        "//slots:check",
        "@absl",
    ],
)

cc_test(
    name = "cluster_sim_test",
    size = "small",
    srcs = ["cluster_sim_test.cc"],
    copts = SIMULATED,
    program = "simulations",
    deps = [
        ":cluster_sim",
        "@gtest",
    ],
)

cc_test(
    name = "chaos_sim_test",
    size = "medium",
    srcs = ["chaos_sim_test.cc"],
    copts = SIMULATED,
    program = "simulations",
    deps = [
        ":cluster_sim",
        "//gossip/sim:chaos",
        "@gtest",
    ],
)

cc_library(
    name = "budget",
    testonly = True,
    srcs = ["testing/budget.cc"],
    hdrs = ["testing/budget.h"],
    copts = SIMULATED,
    deps = [":cluster_sim"],
)

cc_binary(
    name = "budget_table",
    testonly = True,
    srcs = ["testing/budget_table.cc"],
    deps = [":budget"],
)

cc_test(
    name = "scale_sim_test",
    size = "medium",
    srcs = ["scale_sim_test.cc"],
    copts = SIMULATED,
    program = "simulations",
    deps = [
        ":budget",
        ":cluster_sim",
        "@gtest",
    ],
)

compile_in_groups()
