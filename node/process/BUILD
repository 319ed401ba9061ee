# The server's process and the operating system: signals, limits, the log file, crash reports.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//node:__subpackages__"])

cc_library(
    name = "version",
    srcs = ["version.cc"],
    hdrs = ["version.h"],
    part = "version",
    visibility = ["//visibility:public"],
)

cc_library(
    name = "version_line",
    srcs = ["version_line.cc"],
    hdrs = ["version_line.h"],
    deps = [
        ":version",
        "//node/commands/server",
        "//node/config",
        "//node/stats:memory",
        "//slots:strings",
    ],
)

cc_library(
    name = "pid_file",
    srcs = ["pid_file.cc"],
    hdrs = ["pid_file.h"],
    deps = [
        "//node/stats:log",
        "//slots:strings",
    ],
)

cc_library(
    name = "file_log",
    srcs = ["file_log.cc"],
    hdrs = ["file_log.h"],
    deps = [
        "//node/config",
        "//node/stats:log",
        "//slots:strings",
        "@absl",
        "@nlohmann_json",
        "@spdlog",
    ],
)

cc_test(
    name = "file_log_test",
    size = "small",
    srcs = ["file_log_test.cc"],
    deps = [
        ":file_log",
        "@gtest",
    ],
)

cc_library(
    name = "datagram",
    srcs = ["datagram.cc"],
    hdrs = ["datagram.h"],
)

cc_library(
    name = "supervisor",
    srcs = ["supervisor.cc"],
    hdrs = ["supervisor.h"],
    deps = [
        ":datagram",
        "//node/config",
        "//node/stats:log",
        "//slots:strings",
    ],
)

cc_library(
    name = "huge_pages",
    srcs = ["huge_pages.cc"],
    hdrs = ["huge_pages.h"],
    deps = ["//node/stats:memory"],
)

cc_test(
    name = "huge_pages_test",
    size = "small",
    srcs = ["huge_pages_test.cc"],
    deps = [
        ":huge_pages",
        "//node/stats:memory",
        "@gtest",
    ],
)

cc_library(
    name = "cpu_list",
    srcs = ["cpu_list.cc"],
    hdrs = ["cpu_list.h"],
    deps = ["//node/threads:pinning"],
)

cc_test(
    name = "cpu_list_test",
    size = "small",
    srcs = ["cpu_list_test.cc"],
    deps = [
        ":cpu_list",
        "@gtest",
    ],
)

cc_library(
    name = "own_command",
    srcs = ["own_command.cc"],
    hdrs = ["own_command.h"],
    deps = [
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "temporary_files",
    srcs = ["temporary_files.cc"],
    hdrs = ["temporary_files.h"],
    deps = [
        "//node/stats:log",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "file_claims",
    srcs = ["file_claims.cc"],
    hdrs = ["file_claims.h"],
    deps = [
        "//node/codec:crc64",
        "//node/config",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "file_claims_test",
    size = "small",
    srcs = ["file_claims_test.cc"],
    deps = [
        ":file_claims",
        "@gtest",
    ],
)

cc_library(
    name = "oom_score",
    srcs = ["oom_score.cc"],
    hdrs = ["oom_score.h"],
    deps = [
        "//node/config",
        "@absl",
    ],
)

cc_test(
    name = "oom_score_test",
    size = "small",
    srcs = ["oom_score_test.cc"],
    deps = [
        ":oom_score",
        "@gtest",
    ],
)

cc_library(
    name = "log_ring",
    hdrs = ["log_ring.h"],
    deps = [
        "//node/stats:clock",
        "//node/stats:log",
    ],
)

cc_library(
    name = "engine_pulse",
    hdrs = ["engine_pulse.h"],
    deps = [
        "//node/config",
        "//node/stats:clock",
        "@absl",
    ],
)

cc_library(
    name = "open_files",
    srcs = ["open_files.cc"],
    hdrs = ["open_files.h"],
    deps = [
        "//node/config:config_store",
        "//node/stats:log",
        "//slots:strings",
    ],
)

cc_library(
    name = "stop_signals",
    srcs = ["stop_signals.cc"],
    hdrs = ["stop_signals.h"],
)

cc_test(
    name = "stop_signals_test",
    size = "small",
    srcs = ["stop_signals_test.cc"],
    deps = [
        ":stop_signals",
        "@gtest",
    ],
)

cc_library(
    name = "elf_symbols",
    srcs = ["elf_symbols.cc"],
    hdrs = ["elf_symbols.h"],
    deps = [":mapped_files"],
)

cc_test(
    name = "elf_symbols_test",
    size = "small",
    srcs = ["elf_symbols_test.cc"],
    deps = [
        ":elf_symbols",
        "@gtest",
    ],
)

cc_library(
    name = "mapped_files",
    srcs = ["mapped_files.cc"],
    hdrs = ["mapped_files.h"],
)

cc_test(
    name = "mapped_files_test",
    size = "small",
    srcs = ["mapped_files_test.cc"],
    deps = [
        ":mapped_files",
        "@gtest",
    ],
)

cc_library(
    name = "signal_context",
    srcs = ["signal_context.cc"],
    hdrs = ["signal_context.h"],
    deps = ["@absl"],
)

cc_test(
    name = "signal_context_test",
    size = "small",
    srcs = ["signal_context_test.cc"],
    deps = [
        ":signal_context",
        "@gtest",
    ],
)

cc_library(
    name = "crash_report",
    srcs = ["crash_report.cc"],
    hdrs = ["crash_report.h"],
    deps = [
        ":datagram",
        ":elf_symbols",
        ":mapped_files",
        ":signal_context",
        "//node/commands/server",
        "//node/config:config_store",
        "//node/engine",
        "//node/registry:argument_notation",
        "//slots:strings",
    ],
)

cc_library(
    name = "process_title",
    srcs = ["process_title.cc"],
    hdrs = ["process_title.h"],
    deps = [
        "//node/config",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "process_title_test",
    size = "small",
    srcs = ["process_title_test.cc"],
    deps = [
        ":process_title",
        "@gtest",
    ],
)

compile_in_groups()
