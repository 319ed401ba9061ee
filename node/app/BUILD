load("//bazel:folder.bzl", "cc_folder", "cc_program", "cc_tests")
load("//bazel:optimisation.bzl", "COLD", "ONCE")

cc_folder(
    name = "app",
    optimise = COLD,
    deps = [
        "//admin/console",
        "//admin/diagnosis",
        "//admin/http",
        "//admin/monitoring",
        "//admin/view",
        "//functions",
        "//gossip/bus",
        "//modules",
        "//modules/api",
        "//modules/net",
        "//node/acl",
        "//node/backup",
        "//node/clients",
        "//node/cluster/commands",
        "//node/cluster/migration",
        "//node/commands",
        "//node/commands/acl",
        "//node/commands/connection",
        "//node/commands/generic",
        "//node/commands/hashes",
        "//node/commands/migrate",
        "//node/commands/pubsub",
        "//node/commands/sentinel",
        "//node/commands/server",
        "//node/commands/sort",
        "//node/commands/transactions",
        "//node/config",
        "//node/data",
        "//node/dispatch",
        "//node/engine",
        "//node/extensions",
        "//node/keyspace",
        "//node/load",
        "//node/member",
        "//node/net",
        "//node/persist",
        "//node/process",
        "//node/registry",
        "//node/replication",
        "//node/resp",
        "//node/search/commands",
        "//node/search/labels",
        "//node/snapshot",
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
        ":app",
        "//node/commands/testing",
    ],
)

cc_program(
    name = "print_tables",
    testonly = True,
    srcs = ["testing/print_tables.cc"],
    optimise = ONCE,
    visibility = ["//bazel/reference:__pkg__"],
    deps = [
        ":app",
        "//admin/monitoring:testing",
    ],
)

cc_program(
    name = "slotmesh-node",
    srcs = ["main.cc"],
    additional_linker_inputs = ["exports.lds"],
    optimise = ONCE,
    linkopts = [
        # Modules may use libm without naming it.
        "-Wl,--no-as-needed,-lm,--as-needed",
    ] + select({
        # A sanitizer replaces malloc, and exports its runtime to libraries and modules.
        "//bazel:libc_malloc": [],
        "//conditions:default": [
            "-Wl,--export-dynamic,--version-script,$(location exports.lds)",
        ],
    }),
    visibility = ["//node:__pkg__"],
    deps = [
        ":app",
        "@openssl",
    ] + select({
        "//bazel:libc_malloc": [],
        "//conditions:default": ["@static_libraries"],
    }),
)
