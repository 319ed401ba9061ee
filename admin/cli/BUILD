load("//bazel:groups.bzl", "QUICK_TO_COMPILE", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//admin:__subpackages__"])

cc_library(
    name = "choose",
    srcs = ["choose.cc"],
    hdrs = ["choose.h"],
    part = "session",
    deps = [
        "//admin:admin_proto",
        "//admin:member_name",
        "@absl",
    ],
)

cc_library(
    name = "render_reply",
    srcs = ["render_reply.cc"],
    hdrs = ["render_reply.h"],
    deps = [
        "//node/resp:reply_reader",
        "@absl",
        "@nlohmann_json",
    ],
)

cc_library(
    name = "render",
    srcs = [
        "progress.cc",
        "render.cc",
        "render_json.cc",
        "table.cc",
    ],
    hdrs = [
        "progress.h",
        "render.h",
        "table.h",
    ],
    deps = [
        ":choose",
        "//admin:admin_proto",
        "//admin:plain_text",
        "//admin:wire_names",
        "//slots:check",
        "//slots:database_text",
        "//slots:slot_set",
        "@absl",
        "@nlohmann_json",
    ],
)

cc_library(
    name = "resp_client",
    srcs = ["resp_client.cc"],
    hdrs = ["resp_client.h"],
    part = "session",
    deps = [
        "//node/resp:reply_reader",
        "//node/resp:request_text",
        "//node/tls",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "client",
    srcs = ["client.cc"],
    hdrs = ["client.h"],
    part = "client",
    deps = [
        "//admin:admin_proto",
        "//admin:wire_text",
        "//gossip/bus:auth",
        "//gossip/bus:grpc_call",
        "//gossip/bus:grpc_credentials",
        "//slots:check",
        "@absl",
        "@grpc",
        "@protobuf",
    ],
)

cc_library(
    name = "session",
    srcs = [
        "connect.cc",
        "locate.cc",
        "members.cc",
        "newcomer.cc",
        "session.cc",
    ],
    hdrs = [
        "advice.h",
        "connect.h",
        "environment.h",
        "locate.h",
        "members.h",
        "newcomer.h",
        "session.h",
    ],
    part = "session",
    deps = [
        ":choose",
        ":client",
        ":resp_client",
        ":stop_claim",
        "//admin:admin_proto",
        "//admin:member_name",
        "//gossip/bus:auth",
        "//gossip/bus:grpc_call",
        "//gossip/bus:grpc_credentials",
        "//slots:check",
        "//slots:slot_set",
        "//slots:strings",
        "@absl",
        "@grpc",
        "@protobuf",
    ],
)

cc_library(
    name = "client_probe",
    srcs = ["client_probe.cc"],
    hdrs = ["client_probe.h"],
    deps = [
        ":session",
        "//slots:ids",
        "//slots:slot_tag",
        "@absl",
    ],
)

cc_library(
    name = "blocked_node",
    srcs = ["blocked_node.cc"],
    hdrs = ["blocked_node.h"],
    deps = [
        ":choose",
        ":client_probe",
        ":session",
        "//admin:member_name",
        "//slots:ids",
        "@absl",
    ],
)

cc_library(
    name = "diagnosis",
    srcs = [
        "diagnosis.cc",
        "diagnosis_parts.h",
        "diagnosis_running.cc",
        "diagnosis_settings.cc",
    ],
    hdrs = ["diagnosis.h"],
    deps = [
        ":choose",
        ":client_probe",
        ":session",
        "//admin:admin_proto",
        "//admin:finding",
        "//admin:wire_finding",
        "//gossip/bus:refusal",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "diagnosis_test",
    size = "small",
    srcs = ["diagnosis_test.cc"],
    deps = [
        ":diagnosis",
        "//admin:test_view",
        "//admin:wire",
        "//slots:strings",
        "@gtest",
    ],
)

cc_library(
    name = "survey",
    srcs = ["survey.cc"],
    hdrs = ["survey.h"],
    deps = [
        ":choose",
        ":client_probe",
        ":diagnosis",
        ":session",
        "//admin:admin_proto",
        "//slots:slot_set",
        "@absl",
    ],
)

cc_library(
    name = "dev",
    srcs = [
        "dev.cc",
        "process.cc",
    ],
    hdrs = [
        "dev.h",
        "process.h",
    ],
    deps = [
        ":resp_client",
        ":session",
        "@absl",
    ],
)

cc_library(
    name = "cli",
    srcs = [
        "arguments.cc",
        "call_commands.cc",
        "cli.cc",
        "commands.cc",
        "completion.cc",
        "completion_commands.cc",
        "database_commands.cc",
        "dev_commands.cc",
        "file_commands.cc",
        "functions_commands.cc",
        "global_options.cc",
        "import_commands.cc",
        "import_file.cc",
        "invocation.cc",
        "layout_commands.cc",
        "member_commands.cc",
        "modules_commands.cc",
        "pod_commands.cc",
        "recovery_commands.cc",
        "view_commands.cc",
    ],
    hdrs = [
        "arguments.h",
        "cli.h",
        "commands.h",
        "completion.h",
        "global_options.h",
        "import_file.h",
        "invocation.h",
        "subcommand.h",
    ],
    deps = [
        ":blocked_node",
        ":choose",
        ":dev",
        ":diagnosis",
        ":kubernetes",
        ":module_report",
        ":pod_stop",
        ":profile",
        ":render",
        ":render_reply",
        ":rolling_restart",
        ":session",
        ":standalone",
        ":stop_claim",
        ":survey",
        "//admin:ownership_text",
        "//admin:wire_names",
        "//admin/declared:declaration",
        "//admin/import",
        "//gossip/bus:refusal",
        "//node/app:version",
        "//node/keyspace:entry_codec",
        "//node/persist:check_tools",
        "//node/persist:mapped_file",
        "//node/persist:rdb_file_reader",
        "//node/resp:numbers",
        "//slots:database_text",
        "//slots:strings",
        "@absl",
        "@cli11",
    ],
)

cc_library(
    name = "kubernetes",
    srcs = ["kubernetes.cc"],
    hdrs = ["kubernetes.h"],
    deps = [
        ":session",
        "//admin/http:https_get",
        "//slots:strings",
        "@absl",
        "@nlohmann_json",
    ],
)

cc_library(
    name = "stop_claim",
    srcs = ["stop_claim.cc"],
    hdrs = ["stop_claim.h"],
    part = "session",
    deps = [
        ":choose",
        "//admin:admin_proto",
        "//admin:finding",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "stop_claim_test",
    size = "small",
    srcs = ["stop_claim_test.cc"],
    deps = [
        ":stop_claim",
        "@gtest",
    ],
)

cc_library(
    name = "profile",
    srcs = ["profile.cc"],
    hdrs = ["profile.h"],
    deps = [
        ":session",
        "//node/resp:split_args",
        "//node/resp:text_lines",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "profile_test",
    size = "small",
    srcs = ["profile_test.cc"],
    deps = [
        ":profile",
        "//node/resp:split_args",
        "@gtest",
    ],
)

cc_library(
    name = "standalone_status",
    srcs = ["standalone_status.cc"],
    hdrs = ["standalone_status.h"],
    deps = [
        ":session",
        "//admin:admin_proto",
        "//admin:finding",
        "//admin:wire_finding",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "standalone_status_test",
    size = "small",
    srcs = ["standalone_status_test.cc"],
    deps = [
        ":standalone_status",
        "@gtest",
    ],
)

cc_library(
    name = "standalone",
    srcs = ["standalone.cc"],
    hdrs = ["standalone.h"],
    deps = [
        ":session",
        ":standalone_status",
        "//admin:admin_proto",
        "//admin:plain_text",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "pod_stop",
    srcs = ["pod_stop.cc"],
    hdrs = ["pod_stop.h"],
    deps = [
        ":choose",
        "//admin:admin_proto",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "pod_stop_test",
    size = "small",
    srcs = ["pod_stop_test.cc"],
    deps = [
        ":pod_stop",
        "@gtest",
    ],
)

cc_library(
    name = "module_report",
    srcs = ["module_report.cc"],
    hdrs = ["module_report.h"],
    deps = [
        ":choose",
        ":render",
        ":session",
        "@absl",
    ],
)

cc_library(
    name = "rolling_restart",
    srcs = ["rolling_restart.cc"],
    hdrs = ["rolling_restart.h"],
    deps = [
        ":choose",
        ":render",
        ":stop_claim",
        "//admin:admin_proto",
        "//slots:database_text",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "rolling_restart_test",
    size = "small",
    srcs = ["rolling_restart_test.cc"],
    deps = [
        ":choose",
        ":rolling_restart",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "module_report_test",
    size = "small",
    srcs = ["module_report_test.cc"],
    deps = [
        ":module_report",
        "@gtest",
    ],
)

cc_library(
    name = "main",
    srcs = ["main.cc"],
    part = "entry",
    deps = [
        ":cli",
        "//node/cluster/net:resolver",
        "//slots:check",
        "@absl",
        "@openssl",
    ],
)

cc_library(
    name = "fake_node_lib",
    testonly = True,
    srcs = ["fake_node.cc"],
    hdrs = ["fake_node.h"],
    deps = [
        ":session",
        "//admin:fake_control",
        "//admin:service",
        "//gossip/bus:auth",
        "//gossip/bus:grpc_transport",
        "//node/resp:reply_reader",
        "//slots:strings",
        "@absl",
    ],
)

cc_binary(
    name = "fake_node",
    testonly = True,
    srcs = ["fake_node_main.cc"],
    deps = [":fake_node_lib"],
)

cc_test(
    name = "cli_test",
    size = "small",
    srcs = [
        "cli_test.cc",
        "cli_testing.h",
        "commands_test.cc",
        "completion_test.cc",
        "connect_test.cc",
    ],
    data = [":fake_node"],
    deps = [
        ":cli",
        ":dev",
        ":fake_node_lib",
        ":render",
        ":session",
        "//admin:admin_proto",
        "@absl",
        "@gtest",
        "@nlohmann_json",
    ],
)

cc_test(
    name = "render_test",
    size = "small",
    srcs = ["render_test.cc"],
    deps = [
        ":render",
        ":render_reply",
        "@absl",
        "@gtest",
        "@nlohmann_json",
    ],
)

cc_test(
    name = "cli_script_test",
    size = "small",
    srcs = ["cli_script_test.cc"],
    data = glob([
        "testdata/*.lua",
        "testdata/*.script",
    ]),
    program = "scripts",
    deps = [
        ":cli",
        ":fake_node_lib",
        "@absl",
        "@gtest",
    ],
)

cc_binary(
    name = "print_subcommands",
    testonly = True,
    srcs = ["print_subcommands.cc"],
    copts = ["-O0"],
    visibility = ["//bazel/reference:__pkg__"],
    deps = [
        ":cli",
        "@nlohmann_json",
    ],
)

compile_in_groups(copts = QUICK_TO_COMPILE)
