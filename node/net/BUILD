load("//bazel:folder.bzl", "cc_folder", "cc_program", "cc_tests")

cc_folder(
    name = "net",
    deps = [
        "//node/clients",
        "//node/commands/migrate",
        "//node/config",
        "//node/dispatch",
        "//node/engine",
        "//node/resp",
        "//node/stats",
        "//node/tls",
        "//slots",
        "@absl",
        "@boost",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":net",
        "//node/commands/testing",
        "//node/net/testing",
    ],
)

cc_program(
    name = "bare_server_bench",
    testonly = True,
    srcs = ["bare_server_bench.cc"],
    deps = [
        ":net",
        "@jemalloc",
    ],
)
