# The single port: whole databases reached through any node. See docs/internals/relay.md.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")

cc_folder(
    name = "single",
    deps = [
        "//node/acl",
        "//node/clients",
        "//node/cluster/link",
        "//node/cluster/serving",
        "//node/codec",
        "//node/commands/sentinel",
        "//node/data",
        "//node/dispatch",
        "//node/engine",
        "//node/keyspace",
        "//node/registry",
        "//node/resp",
        "//node/stats",
        "//slots",
        "//slots/ledger",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    data = glob(["corpus/protocol*.txt"]),
    deps = [
        ":single",
        "//bazel:corpus",
        "//node/commands/testing",
    ],
)

fuzz_test(
    name = "frames_fuzz_test",
    corpus = [
        "corpus/head.bin",
        "corpus/state.bin",
    ],
    deps = [":single"],
)
