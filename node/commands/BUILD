# The list of the data types' families, and tests that span families. Each family has a folder.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//node/commands/testing:scripts.bzl", "script_test")

cc_folder(
    name = "commands",
    deps = [
        "//node/commands/arrays",
        "//node/commands/bitmaps",
        "//node/commands/geo",
        "//node/commands/hashes",
        "//node/commands/hyperloglog",
        "//node/commands/lists",
        "//node/commands/sets",
        "//node/commands/streams",
        "//node/commands/strings",
        "//node/commands/vector_sets",
        "//node/commands/zsets",
        "//node/registry",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":commands",
        "//node/commands/acl",
        "//node/commands/connection",
        "//node/commands/generic",
        "//node/commands/migrate",
        "//node/commands/pubsub",
        "//node/commands/server",
        "//node/commands/sort",
        "//node/commands/testing",
        "//node/commands/transactions",
        "//node/dispatch",
        "//node/keyspace:testing",
        "//node/snapshot",
    ],
)

script_test(
    name = "command_script_test",
    srcs = ["command_script_test.cc"],
    scripts = glob(["scripts/command*.script"]),
    deps = [
        ":commands",
        "//node/commands/generic",
        "//node/commands/server",
    ],
)

script_test(
    name = "lists_script_test",
    srcs = ["lists_script_test.cc"],
    scripts = glob([
        "scripts/lists*.script",
        "scripts/sort*.script",
    ]),
    deps = [
        ":commands",
        "//node/commands/generic",
        "//node/commands/sort",
    ],
)

script_test(
    name = "streams_script_test",
    srcs = ["streams_script_test.cc"],
    scripts = glob(["scripts/streams*.script"]),
    deps = [
        ":commands",
        "//node/commands/generic",
    ],
)

script_test(
    name = "keys_script_test",
    srcs = ["keys_script_test.cc"],
    scripts = glob([
        "scripts/bitmaps*.script",
        "scripts/generic*.script",
        "scripts/strings*.script",
    ]),
    deps = [
        ":commands",
        "//node/commands/generic",
    ],
)

script_test(
    name = "session_script_test",
    srcs = ["session_script_test.cc"],
    scripts = glob([
        "scripts/acl*.script",
        "scripts/client*.script",
        "scripts/connection*.script",
        "scripts/monitor*.script",
        "scripts/pubsub*.script",
        "scripts/server*.script",
        "scripts/tracking*.script",
        "scripts/transactions*.script",
    ]),
    deps = [
        ":commands",
        "//node/commands/generic",
        "//node/commands/pubsub",
    ],
)

script_test(
    name = "sets_hashes_script_test",
    srcs = ["sets_hashes_script_test.cc"],
    scripts = glob([
        "scripts/hashes*.script",
        "scripts/sets*.script",
    ]),
    deps = [
        ":commands",
        "//node/commands/generic",
        "//node/commands/pubsub",
    ],
)

script_test(
    name = "arrays_script_test",
    srcs = ["arrays_script_test.cc"],
    scripts = glob(["scripts/arrays*.script"]),
    deps = [
        ":commands",
        "//node/commands/generic",
    ],
)

script_test(
    name = "zsets_script_test",
    srcs = ["zsets_script_test.cc"],
    scripts = glob([
        "scripts/zsets*.script",
        "scripts/geo*.script",
        "scripts/hyperloglog*.script",
    ]),
    deps = [
        ":commands",
        "//node/commands/generic",
    ],
)

script_test(
    name = "vector_sets_script_test",
    srcs = ["vector_sets_script_test.cc"],
    scripts = glob(["scripts/vector_sets*.script"]),
    deps = [
        ":commands",
        "//node/commands/generic",
    ],
)
