load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//admin:__subpackages__",
    "//functions:__subpackages__",
    "//modules:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "clock",
    hdrs = ["clock.h"],
)

cc_library(
    name = "time_units",
    hdrs = ["time_units.h"],
)

cc_library(
    name = "system_clock",
    srcs = ["system_clock.cc"],
    hdrs = ["system_clock.h"],
    deps = [
        ":clock",
        ":time_units",
    ],
)

cc_test(
    name = "system_clock_test",
    size = "small",
    srcs = ["system_clock_test.cc"],
    # The sanitizers replace clock_gettime themselves.
    program = "system_clock",
    tags = ["no-sanitizer"],
    deps = [
        ":system_clock",
        "@gtest",
    ],
)

cc_library(
    name = "latency_histogram",
    srcs = ["latency_histogram.cc"],
    hdrs = ["latency_histogram.h"],
)

cc_test(
    name = "latency_histogram_test",
    size = "small",
    srcs = ["latency_histogram_test.cc"],
    deps = [
        ":latency_histogram",
        "@gtest",
    ],
)

cc_library(
    name = "server_stats",
    hdrs = ["server_stats.h"],
    deps = [":rate_meter"],
)

cc_test(
    name = "server_stats_test",
    size = "small",
    srcs = ["server_stats_test.cc"],
    deps = [
        ":server_stats",
        "@gtest",
    ],
)

cc_library(
    name = "hot_keys",
    srcs = ["hot_keys.cc"],
    hdrs = ["hot_keys.h"],
    deps = [
        ":process",
        ":top_keys",
        "//slots:slot_set",
        "@absl",
    ],
)

cc_library(
    name = "top_keys",
    srcs = ["top_keys.cc"],
    hdrs = ["top_keys.h"],
    deps = ["@absl"],
)

cc_test(
    name = "top_keys_test",
    size = "small",
    srcs = ["top_keys_test.cc"],
    deps = [
        ":top_keys",
        "@gtest",
    ],
)

cc_library(
    name = "slot_stats",
    hdrs = ["slot_stats.h"],
    deps = ["//slots:ids"],
)

cc_test(
    name = "slot_stats_test",
    size = "small",
    srcs = ["slot_stats_test.cc"],
    deps = [
        ":slot_stats",
        "@gtest",
    ],
)

cc_library(
    name = "slow_log",
    srcs = ["slow_log.cc"],
    hdrs = ["slow_log.h"],
    deps = [
        "//node/resp:args",
        "//slots:strings",
    ],
)

cc_test(
    name = "slow_log_test",
    size = "small",
    srcs = ["slow_log_test.cc"],
    deps = [
        ":slow_log",
        "@gtest",
    ],
)

cc_library(
    name = "log",
    hdrs = ["log.h"],
)

cc_library(
    name = "memory_sampler",
    srcs = ["memory_sampler.cc"],
    hdrs = ["memory_sampler.h"],
    deps = [":memory"],
)

cc_test(
    name = "memory_sampler_test",
    size = "small",
    srcs = ["memory_sampler_test.cc"],
    # The sanitizers bring an allocator of their own.
    program = "jemalloc",
    tags = ["no-sanitizer"],
    deps = [
        ":memory_sampler",
        "@gtest",
        "@jemalloc",
    ],
)

cc_library(
    name = "memory",
    srcs = ["memory.cc"],
    hdrs = ["memory.h"],
    deps = [":memory_gauge"],
)

cc_library(
    name = "allocator_mover",
    srcs = ["allocator_mover.cc"],
    hdrs = ["allocator_mover.h"],
    deps = ["//node/data:memory_mover"],
)

cc_test(
    name = "allocator_mover_test",
    size = "small",
    srcs = ["allocator_mover_test.cc"],
    # The sanitizers bring an allocator of their own.
    program = "jemalloc",
    tags = ["no-sanitizer"],
    deps = [
        ":allocator_mover",
        ":memory",
        "@gtest",
        "@jemalloc",
    ],
)

cc_library(
    name = "memory_gauge",
    hdrs = ["memory_gauge.h"],
)

cc_test(
    name = "memory_test",
    size = "small",
    srcs = ["memory_test.cc"],
    # The sanitizers bring an allocator of their own.
    program = "jemalloc",
    tags = ["no-sanitizer"],
    deps = [
        ":memory",
        "@gtest",
        "@jemalloc",
    ],
)

cc_library(
    name = "latency_monitor",
    srcs = ["latency_monitor.cc"],
    hdrs = ["latency_monitor.h"],
)

cc_test(
    name = "latency_monitor_test",
    size = "small",
    srcs = ["latency_monitor_test.cc"],
    deps = [
        ":latency_monitor",
        "@gtest",
    ],
)

cc_library(
    name = "rate_meter",
    hdrs = ["rate_meter.h"],
)

cc_test(
    name = "rate_meter_test",
    size = "small",
    srcs = ["rate_meter_test.cc"],
    deps = [
        ":rate_meter",
        "@gtest",
    ],
)

cc_library(
    name = "process",
    srcs = ["process.cc"],
    hdrs = ["process.h"],
    deps = [":time_units"],
)

cc_library(
    name = "load_meter",
    srcs = ["load_meter.cc"],
    hdrs = ["load_meter.h"],
    deps = [
        "//slots:slot_set",
        "@absl",
    ],
)

cc_library(
    name = "recent_keys",
    srcs = ["recent_keys.cc"],
    hdrs = ["recent_keys.h"],
    deps = [":top_keys"],
)

cc_test(
    name = "load_meter_test",
    size = "small",
    srcs = ["load_meter_test.cc"],
    deps = [
        ":load_meter",
        ":recent_keys",
    ],
)

compile_in_groups()
