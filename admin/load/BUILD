# The reports in which nodes describe their load and their cluster's events.
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//admin:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "client_line",
    srcs = ["client_line.cc"],
    hdrs = ["client_line.h"],
    deps = [
        ":reports",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "events",
    srcs = ["events.cc"],
    hdrs = ["events.h"],
    deps = [
        "//slots:ids",
        "//slots:strings",
        "//slots/ledger:wire",
        "@absl",
    ],
)

cc_library(
    name = "reports",
    srcs = ["reports.cc"],
    hdrs = ["reports.h"],
    deps = [
        "//slots:whole_slots",
        "//slots/ledger:entry",
        "//slots/ledger:wire",
    ],
)

cc_library(
    name = "totals",
    srcs = ["totals.cc"],
    hdrs = ["totals.h"],
    deps = [
        ":reports",
        "@absl",
    ],
)

fuzz_test(
    name = "load_fuzz_test",
    corpus = glob(["corpus/*.bin"]),
    srcs = ["load_fuzz_test.cc"],
    deps = [
        ":client_line",
        ":events",
        ":reports",
        "//slots:check",
    ],
)

cc_test(
    name = "events_test",
    size = "small",
    srcs = ["events_test.cc"],
    data = ["corpus/events.bin"],
    deps = [
        ":events",
        "//gossip/sim:scheduler",
        "@gtest",
    ],
)

cc_test(
    name = "totals_test",
    size = "small",
    srcs = ["totals_test.cc"],
    deps = [
        ":client_line",
        ":totals",
        "@gtest",
    ],
)

compile_in_groups()
