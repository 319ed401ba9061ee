"""Fuzz targets: a quick seeded test in every build, a libFuzzer program with --config=fuzz.

The source defines `extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size)`.

    bazel test //node/resp:parser_fuzz_test                      # corpus and seeded mutations of it
    bazel run --config=fuzz //node/resp:parser_fuzz_test -- -max_total_time=600 [folder for finds]
"""

load("//bazel:folder.bzl", "program_code")
load("//bazel:optimisation.bzl", "ONCE")

def fuzz_test(
        name,
        deps = [],
        corpus = [],
        data = [],
        runs = 20000,
        size = "small",
        **kwargs):
    """A cc_test `name` that feeds the source of that name with inputs.

    Args:
      name: the test.
      deps: what it needs.
      corpus: files with inputs worth starting from; each is replayed, then mutated.
      data: other files that the target opens.
      runs: how many mutated inputs a plain test run tries.
      size: as for cc_test.
      **kwargs: other attributes of cc_test.
    """
    seeds = ["$(location %s)" % file for file in corpus]
    native.cc_test(
        name = name,
        args = select({
            # Given files as plain arguments, libFuzzer would replay them and exit without fuzzing.
            "//bazel:fuzz_mode": ["-seed_inputs=" + ",".join(seeds)] if seeds else [],
            "//conditions:default": ["--runs=%d" % runs] + seeds,
        }),
        data = corpus + data,
        linkopts = select({
            "//bazel:fuzz_mode": ["-fsanitize=fuzzer"],
            "//conditions:default": [],
        }),
        deps = [program_code(name, [name + ".cc"], deps, ONCE, testonly = True)] + select({
            "//bazel:fuzz_mode": [],
            "//conditions:default": ["//bazel/fuzz:driver"],
        }),
        size = size,
        **kwargs
    )
