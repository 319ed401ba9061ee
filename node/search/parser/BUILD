# Parses definitions, queries and requests into plain values.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "parser",
    levels = {
        "aggregate_steps.cc": COLD,
        "definition_words.cc": COLD,
        "expression_parser.cc": COLD,
        "hybrid_words.cc": COLD,
    },
    deps = [
        "//node/data",
        "//node/json",
        "//node/resp",
        "//node/search/text",
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":parser"],
)

fuzz_test(
    name = "definition_fuzz_test",
    corpus = ["corpus/definitions.txt"],
    runs = 5000,
    deps = [":parser"],
)
