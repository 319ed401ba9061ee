load("//bazel:folder.bzl", "cc_folder", "cc_program", "cc_testing", "cc_tests")
load("//bazel:optimisation.bzl", "COLD", "ONCE")

exports_files(["main.cc"])

cc_folder(
    name = "cli",
    optimise = COLD,
    deps = [
        "//admin/backup",
        "//admin/cli/syntax",
        "//admin/console",
        "//admin/declared",
        "//admin/diagnosis",
        "//admin/http",
        "//admin/import",
        "//admin/load",
        "//admin/repository",
        "//admin/resp",
        "//admin/restore",
        "//admin/rpc",
        "//admin/rpc:admin_proto",
        "//admin/session",
        "//admin/setup",
        "//admin/setup:setup_proto",
        "//admin/store",
        "//admin/view",
        "//admin/writer",
        "//gossip/bus",
        "//node/cluster/link",
        "//node/config",
        "//node/extensions",
        "//node/persist",
        "//node/process",
        "//node/resp",
        "//slots",
        "@absl",
        "@nlohmann_json",
    ],
)

cc_testing(
    name = "testing",
    exclude = [
        "testing/fake_node_main.cc",
        "testing/print_subcommands.cc",
    ],
    deps = [
        ":cli",
        "//admin/service",
        "//admin/view:testing",
        "//gossip/bus:testing",
        "@gtest",
    ],
)

cc_tests(
    name = "unit_tests",
    data = [":fake_node"],
    deps = [
        ":cli",
        ":testing",
    ],
)

cc_tests(
    name = "script_tests",
    srcs = ["cli_script_test.cc"],
    data = glob([
        "testdata/*.lua",
        "testdata/*.script",
    ]),
    deps = [
        ":cli",
        ":testing",
    ],
)

cc_program(
    name = "fake_node",
    testonly = True,
    srcs = ["testing/fake_node_main.cc"],
    deps = [
        ":cli",
        ":testing",
    ],
)

cc_program(
    name = "print_subcommands",
    testonly = True,
    srcs = ["testing/print_subcommands.cc"],
    optimise = ONCE,
    visibility = ["//bazel/reference:__pkg__"],
    deps = [":cli"],
)
