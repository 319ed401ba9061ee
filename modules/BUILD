# Redis modules: loading them, their commands, and the functions of the C interface (api/).
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")
load("//node/commands/testing:scripts.bzl", "script_test")

cc_folder(
    name = "modules",
    deps = [
        "//modules/runtime",
        "//modules/sdk:abi",
        "//node/acl",
        "//node/clients",
        "//node/codec",
        "//node/commands/common",
        "//node/commands/server",
        "//node/config",
        "//node/data",
        "//node/dispatch",
        "//node/engine",
        "//node/journal",
        "//node/keyspace",
        "//node/persist",
        "//node/registry",
        "//node/resp",
        "//node/stats",
        "//node/types",
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    data = ["//modules/testing:languages.so"] + ["//modules/sdk:public_names.txt"],
    deps = [
        ":modules",
        "//modules/testing",
        "//node/commands/testing",
    ],
)

script_test(
    name = "waits_test",
    data = ["//modules/testing:waits.so"],
    scripts = ["scripts/waits.script"],
    deps = ["//modules/testing:script_main"],
)

script_test(
    name = "later_test",
    data = ["//modules/testing:later.so"],
    scripts = ["scripts/later.script"],
    deps = ["//modules/testing:script_main"],
)

script_test(
    name = "users_test",
    data = ["//modules/testing:users.so"],
    scripts = ["scripts/users.script"],
    deps = ["//modules/testing:script_main"],
)

script_test(
    name = "languages_script_test",
    data = ["//modules/testing:languages.so"],
    scripts = ["scripts/languages.script"],
    deps = ["//modules/testing:script_main"],
)

script_test(
    name = "keys_test",
    data = ["//modules/testing:keys.so"],
    scripts = ["scripts/keys.script"],
    deps = ["//modules/testing:script_main"],
)

script_test(
    name = "watcher_test",
    data = [
        "//modules/testing:gets.so",
        "//modules/testing:watcher.so",
    ],
    scripts = ["scripts/watcher.script"],
    deps = ["//modules/testing:script_main"],
)

script_test(
    name = "departures_test",
    data = ["//modules/testing:departures.so"],
    scripts = ["scripts/departures.script"],
    deps = ["//modules/testing:script_main"],
)

script_test(
    name = "values_test",
    data = ["//modules/testing:values.so"],
    scripts = ["scripts/values.script"],
    deps = ["//modules/testing:script_main"],
)

script_test(
    name = "index_test",
    data = ["//modules/testing:index.so"],
    scripts = ["scripts/index.script"],
    deps = ["//modules/testing:script_main"],
)

script_test(
    name = "newer_interfaces_test",
    data = [
        "//modules/testing:argv.so",
        "//modules/testing:expirer.so",
        "//modules/testing:jobs.so",
        "//modules/testing:labels.so",
        "//modules/testing:raw_scans.so",
        "//modules/testing:redis8.so",
        "//modules/testing:topology.so",
        "//modules/testing:valkey9.so",
    ],
    scripts = [
        "scripts/argv.script",
        "scripts/expirer.script",
        "scripts/jobs.script",
        "scripts/labels.script",
        "scripts/raw_scans.script",
        "scripts/redis8.script",
        "scripts/valkey9.script",
    ],
    deps = ["//modules/testing:script_main"],
)

fuzz_test(
    name = "elf_symbols_fuzz_test",
    corpus = ["//modules/testing:libbundled_library.so"],
    deps = [
        ":modules",
        "//modules/api",
    ],
)

fuzz_test(
    name = "value_fuzz_test",
    corpus = glob(["corpus/*.bin"]),
    data = ["//modules/testing:values.so"],
    deps = [
        ":modules",
        "//modules/testing",
    ],
)
