# What tests of clusters share.
load("//bazel:groups.bzl", "cc_library", "compile_in_groups")

package(
    default_testonly = True,
    default_visibility = [
        "//functions:__subpackages__",
        "//node:__subpackages__",
    ],
)

cc_library(
    name = "fake_control_link",
    srcs = ["fake_control_link.cc"],
    hdrs = ["fake_control_link.h"],
    deps = [
        "//node/cluster/link:control_link",
        "//slots:check",
        "//slots/ledger:state",
    ],
)

cc_library(
    name = "ids",
    hdrs = ["ids.h"],
    deps = [
        "//slots:ids",
        "//slots/ledger:entry",
    ],
)

cc_library(
    name = "picture_maker",
    hdrs = ["picture_maker.h"],
    deps = [
        "//node/cluster/control:machine_sim",
        "//node/cluster/link:control_link",
    ],
)

compile_in_groups()
