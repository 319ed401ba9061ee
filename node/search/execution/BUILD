# Runs a request on one shard, merges the results of all shards, and writes the reply.
load("//bazel:folder.bzl", "cc_folder", "cc_testing", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "execution",
    levels = {
        "explain.cc": COLD,
        "index_info.cc": COLD,
    },
    deps = [
        "//node/data",
        "//node/json",
        "//node/keyspace",
        "//node/resp",
        "//node/search/indexes",
        "//node/search/matching",
        "//node/search/parser",
        "//node/search/text",
        "//node/types",
        "//slots",
        "@absl",
    ],
)

cc_testing(
    name = "testing",
    deps = [":execution"],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":testing",
        "//gossip/sim",
    ],
)

fuzz_test(
    name = "request_fuzz_test",
    corpus = [
        "corpus/queries.txt",
        "corpus/steps.txt",
    ],
    runs = 3000,
    deps = [":testing"],
)

fuzz_test(
    name = "result_fuzz_test",
    corpus = ["corpus/changes.txt"],
    runs = 2000,
    deps = [":testing"],
)
