"""Tests of golden scripts (script_runner.h)."""

load("//bazel:folder.bzl", "program_code")
load("//bazel:optimisation.bzl", "ONCE")

def script_test(name, scripts, srcs = [], deps = [], data = [], **kwargs):
    """A cc_test that runs `scripts`; `bazel run :name -- --rewrite` accepts what came.

    Args:
      name: the test.
      scripts: *.script files of this package.
      srcs: one file whose main() calls RunScriptTests with the families to serve, unless one of
        `deps` has that function.
      deps: the families.
      data: other files that the scripts name.
      **kwargs: other attributes of cc_test.
    """
    libraries = deps + ["//node/commands/testing"]
    native.cc_test(
        name = name,
        size = "small",
        args = ["$(location %s)" % script for script in scripts],
        data = scripts + data,
        deps = [program_code(name, srcs, libraries, ONCE, testonly = True)],
        **kwargs
    )
