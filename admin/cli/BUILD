load("//bazel:groups.bzl", "QUICK_TO_COMPILE", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//admin:__subpackages__"])

cc_library(
    name = "render_reply",
    srcs = ["render_reply.cc"],
    hdrs = ["render_reply.h"],
    deps = [
        "//admin/view:json_output",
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
        "//admin/rpc:admin_proto",
        "//admin/rpc:wire_names",
        "//admin/session:choose",
        "//admin/view:json_output",
        "//admin/view:plain_text",
        "//slots:check",
        "//slots:database_text",
        "//slots:slot_set",
        "@absl",
        "@nlohmann_json",
    ],
)

cc_library(
    name = "members",
    srcs = ["members.cc"],
    hdrs = ["members.h"],
    part = "session",
    deps = [
        ":stop_claim",
        "//admin/resp:locate",
        "//admin/rpc:client",
        "//admin/session:choose",
        "//node/threads:in_parallel",
        "@absl",
        "@grpc",
        "@protobuf",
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
        "//admin/diagnosis:finding",
        "//admin/rpc:admin_proto",
        "//admin/rpc:wire_finding",
        "//admin/session",
        "//admin/session:choose",
        "//admin/session:client_probe",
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
        "//admin/rpc:wire",
        "//admin/view:test_view",
        "//slots:strings",
        "@gtest",
    ],
)

cc_library(
    name = "survey",
    srcs = ["survey.cc"],
    hdrs = ["survey.h"],
    deps = [
        ":diagnosis",
        ":members",
        "//admin/rpc:admin_proto",
        "//admin/session",
        "//admin/session:choose",
        "//admin/session:client_probe",
        "//node/threads:in_parallel",
        "//slots:slot_set",
        "@absl",
    ],
)

cc_library(
    name = "dev",
    srcs = ["dev.cc"],
    hdrs = ["dev.h"],
    deps = [
        "//admin/resp:locate",
        "//admin/resp:resp_client",
        "//admin/session",
        "//admin/session:process",
        "@absl",
    ],
)

cc_library(
    name = "cli",
    srcs = [
        "arguments.cc",
        "backup/backup_commands.cc",
        "backup/backup_options.h",
        "backup/backup_report.cc",
        "backup/backup_report.h",
        "backup/restore_commands.cc",
        "call_commands.cc",
        "cli.cc",
        "commands.cc",
        "completion.cc",
        "completion_commands.cc",
        "config_change.cc",
        "config_commands.cc",
        "copy_support.cc",
        "copy_support.h",
        "database_commands.cc",
        "dev_commands.cc",
        "file_commands.cc",
        "functions_commands.cc",
        "global_options.cc",
        "import_commands.cc",
        "invocation.cc",
        "layout_commands.cc",
        "live_view.h",
        "load/activity_commands.cc",
        "load/keys_commands.cc",
        "load/load_commands.cc",
        "load/member_ports.cc",
        "load/member_ports.h",
        "member_commands.cc",
        "modules_commands.cc",
        "other_server.cc",
        "pod_commands.cc",
        "recovery_commands.cc",
        "secret_commands.cc",
        "users_commands.cc",
        "view_commands.cc",
    ],
    hdrs = [
        "arguments.h",
        "cli.h",
        "commands.h",
        "completion.h",
        "config_change.h",
        "global_options.h",
        "invocation.h",
        "other_server.h",
        "subcommand.h",
    ],
    deps = [
        ":config_report",
        ":dev",
        ":diagnosis",
        ":key_search",
        ":kubernetes",
        ":members",
        ":module_report",
        ":pod_stop",
        ":render",
        ":render_reply",
        ":rolling_restart",
        ":standalone",
        ":stop_claim",
        ":survey",
        "//admin/backup:fetch",
        "//admin/backup:full_backup",
        "//admin/backup:recording",
        "//admin/backup:target_access",
        "//admin/backup:verify",
        "//admin/console:load_json",
        "//admin/declared:declaration",
        "//admin/import",
        "//admin/load:client_line",
        "//admin/load:reports",
        "//admin/load:totals",
        "//admin/repository:contents",
        "//admin/repository:restore_plan",
        "//admin/repository:time_text",
        "//admin/resp:locate",
        "//admin/restore",
        "//admin/restore:import_file",
        "//admin/restore:rdb_export",
        "//admin/rpc:config_edits",
        "//admin/rpc:wire_names",
        "//admin/session",
        "//admin/session:blocked_node",
        "//admin/session:choose",
        "//admin/session:profile",
        "//admin/store:open_store",
        "//admin/view:json_output",
        "//admin/view:ownership_text",
        "//admin/view:plain_text",
        "//admin/view:text_file",
        "//functions/engine:flags",
        "//gossip/bus:refusal",
        "//node/cluster/link:shared_config",
        "//node/config:directives",
        "//node/keyspace:entry_codec",
        "//node/persist:check_tools",
        "//node/persist:mapped_file",
        "//node/persist:rdb_file_reader",
        "//node/process:version",
        "//node/resp:glob",
        "//node/resp:numbers",
        "//node/threads:in_parallel",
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
        "//admin/http:https_get",
        "//admin/session",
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
        "//admin/diagnosis:finding",
        "//admin/rpc:admin_proto",
        "//admin/session:choose",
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
    name = "standalone_status",
    srcs = ["standalone_status.cc"],
    hdrs = ["standalone_status.h"],
    deps = [
        "//admin/diagnosis:check",
        "//admin/diagnosis:finding",
        "//admin/resp:locate",
        "//admin/rpc:admin_proto",
        "//admin/rpc:wire_finding",
        "//admin/view:health_report",
        "//admin/view:info_fields",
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
        ":standalone_status",
        "//admin/rpc:admin_proto",
        "//admin/session",
        "//admin/view:plain_text",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "pod_stop",
    srcs = ["pod_stop.cc"],
    hdrs = ["pod_stop.h"],
    deps = [
        "//admin/rpc:admin_proto",
        "//admin/session:choose",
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
        ":members",
        ":render",
        "//admin/session:choose",
        "@absl",
    ],
)

cc_library(
    name = "rolling_restart",
    srcs = ["rolling_restart.cc"],
    hdrs = ["rolling_restart.h"],
    deps = [
        ":render",
        ":stop_claim",
        "//admin/rpc:admin_proto",
        "//admin/session:choose",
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
        ":rolling_restart",
        "//admin/session:choose",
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
        "//node/cluster/driver:resolver",
        "//slots:check",
        "@absl",
        "@openssl",
    ],
)

cc_library(
    name = "fake_node_lib",
    testonly = True,
    srcs = ["testing/fake_node.cc"],
    hdrs = ["testing/fake_node.h"],
    deps = [
        "//admin/resp:locate",
        "//admin/service",
        "//admin/view:fake_control",
        "//gossip/bus:auth",
        "//gossip/bus:grpc_transport",
        "//gossip/bus:loop_thread",
        "//node/resp:reply_reader",
        "//slots:strings",
        "@absl",
    ],
)

cc_binary(
    name = "fake_node",
    testonly = True,
    srcs = ["testing/fake_node_main.cc"],
    deps = [":fake_node_lib"],
)

cc_test(
    name = "cli_test",
    size = "small",
    srcs = [
        "cli_test.cc",
        "commands_test.cc",
        "completion_test.cc",
        "connect_test.cc",
        "testing/cli_testing.h",
    ],
    data = [":fake_node"],
    deps = [
        ":cli",
        ":dev",
        ":fake_node_lib",
        ":render",
        "//admin/resp:locate",
        "//admin/rpc:admin_proto",
        "//admin/session",
        "//admin/session:process",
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
    srcs = ["testing/print_subcommands.cc"],
    copts = ["-O0"],
    visibility = ["//bazel/reference:__pkg__"],
    deps = [
        ":cli",
        "@nlohmann_json",
    ],
)

cc_library(
    name = "config_report",
    srcs = ["config_report.cc"],
    hdrs = ["config_report.h"],
    deps = [
        ":members",
        ":render",
        "//admin/rpc:admin_proto",
        "//admin/session:choose",
        "//admin/view:json_output",
        "//admin/view:plain_text",
        "@absl",
        "@nlohmann_json",
    ],
)

cc_library(
    name = "key_search",
    srcs = ["load/key_search.cc"],
    hdrs = ["load/key_search.h"],
    deps = [
        "//admin/load:reports",
        "//admin/load:totals",
    ],
)

cc_test(
    name = "key_search_test",
    size = "small",
    srcs = ["load/key_search_test.cc"],
    deps = [
        ":key_search",
        "@gtest",
    ],
)

compile_in_groups(copts = QUICK_TO_COMPILE)
