# The shared configuration on the engine thread: planning changes, and applying them.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//node:__subpackages__"])

cc_library(
    name = "change_planner",
    srcs = ["change_planner.cc"],
    hdrs = ["change_planner.h"],
    deps = [
        ":config_draft",
        ":config_follower",
        ":lockout",
        ":secret_steps",
        ":user_record",
        "//node/acl:password",
        "//node/acl:users",
        "//node/cluster/link:rotated_secret",
        "//node/cluster/link:shared_config",
        "//node/config:config_store",
        "//node/config:shared_edit",
        "//node/engine",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "config_draft",
    srcs = ["config_draft.cc"],
    hdrs = ["config_draft.h"],
    deps = [
        "//node/cluster/link:shared_config",
        "//node/config:config_store",
        "//node/engine",
    ],
)

cc_library(
    name = "config_follower",
    srcs = ["config_follower.cc"],
    hdrs = ["config_follower.h"],
    deps = [
        ":user_record",
        "//node/cluster/link:shared_config",
        "//node/config:config_store",
        "//node/engine",
        "//node/stats:log",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "applied_poll",
    srcs = ["applied_poll.cc"],
    hdrs = ["applied_poll.h"],
    deps = [
        ":config_follower",
        "//node/cluster/link:control_link",
        "//node/cluster/serving:cluster_state",
        "//node/config:shared_edit",
        "//node/engine:all_nodes",
        "//node/resp:numbers",
        "//slots:slot_map",
        "//slots:strings",
    ],
)

cc_library(
    name = "lockout",
    srcs = ["lockout.cc"],
    hdrs = ["lockout.h"],
    deps = [
        ":config_draft",
        "//node/engine",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "member_config",
    srcs = ["member_config.cc"],
    hdrs = ["member_config.h"],
    deps = [
        ":change_planner",
        ":config_follower",
        ":applied_poll",
        "//node/cluster/link:decision_status",
        "//node/cluster/link:rotated_secret",
        "//node/cluster/serving:cluster_state",
        "//node/engine:shared_changes",
        "//slots:strings",
        "//slots/ledger:required_modules",
        "@absl",
    ],
)

cc_library(
    name = "secret_steps",
    srcs = ["secret_steps.cc"],
    hdrs = ["secret_steps.h"],
    deps = [
        "//node/cluster/link:rotated_secret",
        "//node/config:shared_edit",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "user_record",
    srcs = ["user_record.cc"],
    hdrs = ["user_record.h"],
    deps = [
        "//node/acl:users",
        "//node/cluster/link:shared_config",
        "//slots:check",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "change_planner_test",
    size = "small",
    srcs = ["change_planner_test.cc"],
    deps = [
        ":change_planner",
        ":config_follower",
        "//node/cluster/commands",
        "//node/commands/acl",
        "//node/commands/server",
        "//node/commands/testing:test_engine",
        "//node/replication",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "secret_steps_test",
    size = "small",
    srcs = ["secret_steps_test.cc"],
    deps = [
        ":secret_steps",
        "@gtest",
    ],
)

compile_in_groups()
