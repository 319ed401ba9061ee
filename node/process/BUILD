# The server's process and the operating system: signals, limits, the log file, crash reports.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "process",
    optimise = COLD,
    deps = [
        "//node/codec",
        "//node/commands/server",
        "//node/config",
        "//node/engine",
        "//node/registry",
        "//node/stats",
        "//node/threads",
        "//slots",
        "@absl",
        "@nlohmann_json",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":process"],
)
