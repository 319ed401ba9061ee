"""The targets of a folder with C++ code. The names of its files decide where they belong.

    cc_folder(name = "types", deps = ["//node/data"])     # *.h and *.cc
    cc_testing(name = "testing", deps = [":types"])       # testing/*
    cc_tests(name = "unit_tests", deps = [":testing"])    # a test for each *_test.cc

Libraries are public, because bazel/tidy checks which folder may include which.
"""

load("//bazel:groups.bzl", "grouped")
load("//bazel:linking.bzl", "code_of", "optimised_first")
load("//bazel:optimisation.bzl", "COLD", "HOT", "LEVELS", "ONCE")
load("//bazel/precompiled:options.bzl", "precompiled")

_TEST_SOURCES_MAX = 24

_PRIVATE = ["//visibility:private"]
_TEST_MAIN = "//bazel/testing:main"
_TEST_SOURCES = ["**/*_test.cc"]

# These sources have entry points, and so targets of their own.
_PROGRAMS = ["main.cc", "*_bench.cc", "*_benchmark.cc", "*_fuzz_test.cc", "*script_test.cc"]

def cc_folder(name, exclude = [], generated = [], optimise = HOT, **kwargs):
    """The library of all headers and sources, apart from tests, programs and the folder `testing`.

    Args:
      name: the folder's name.
      exclude: further files that do not belong to it.
      generated: sources that a rule of this package writes.
      optimise: a level of bazel/optimisation.bzl.
      **kwargs: deps, data, testonly, and `levels`, which gives single sources another level.
    """
    others = exclude + _PROGRAMS + _TEST_SOURCES + ["testing/**"]
    files = native.glob(["**/*.h", "**/*.cc"], exclude = others)
    grouped_library(name, files + generated, optimise, **kwargs)

def cc_testing(name, exclude = [], optimise = COLD, **kwargs):
    """The library of the fakes and simulators in `testing`. Its arguments are cc_folder's."""
    files = native.glob(["testing/*.h", "testing/*.cc"], exclude = exclude + _TEST_SOURCES)
    grouped_library(name, files, optimise, testonly = True, **kwargs)

def cc_program(name, srcs, deps = [], optimise = HOT, testonly = None, **kwargs):
    """A program. Its arguments are those of cc_binary, and a level of bazel/optimisation.bzl."""
    code = program_code(name, srcs, deps, optimise, testonly = testonly)
    native.cc_binary(name = name, testonly = testonly, deps = [code], **kwargs)

def cc_tests(
        name,
        deps,
        srcs = None,
        exclude = [],
        optimise = ONCE,
        shard_counts = {},
        size = "small",
        **kwargs):
    """A test for each source, which is named after it and runs its GoogleTest cases.

    The tests share a program. A source that replaces a function of the whole process, such as
    `main` or `malloc`, needs a call of its own.

    Args:
      name: the program.
      deps: its libraries, apart from GoogleTest.
      srcs: its sources. By default all *_test.cc, apart from fuzz targets and golden scripts.
      exclude: sources that the default leaves out.
      optimise: a level of bazel/optimisation.bzl.
      shard_counts: the number of processes of long tests, by the test's name.
      size: the size of each test.
      **kwargs: data, tags and other attributes of each test.
    """
    sources = srcs or native.glob(_TEST_SOURCES, exclude = exclude + _PROGRAMS, allow_empty = False)
    groups = grouped(name, sources, _TEST_SOURCES_MAX)
    libraries = deps + [_TEST_MAIN]
    code = program_code(name, groups, libraries, optimise, testonly = True, textual_hdrs = sources)
    native.cc_binary(name = name, testonly = True, deps = [code], visibility = _PRIVATE)
    for source in sources:
        test = source.rpartition("/")[2][:-len(".cc")]
        native.sh_test(
            name = test,
            size = size,
            srcs = [name],
            args = ["--source=%s/%s" % (native.package_name(), source)],
            shard_count = shard_counts.get(test),
            **kwargs
        )

def program_code(name, srcs, deps, optimise, testonly, **kwargs):
    """Compiles `srcs`. Returns the one dependency of the cc_binary or cc_test `name`."""
    own = _compile(name, srcs, deps, optimise, testonly = testonly, alwayslink = True, **kwargs)
    optimised_first(name = name + ".code", library = own, testonly = testonly)
    return name + ".code"

def grouped_library(name, files, optimise, levels = {}, deps = [], testonly = None, **kwargs):
    """A public library of the headers and sources in `files`."""
    sources = [file for file in files if file.endswith(".cc")]
    code = []
    for level in LEVELS:
        chosen = [file for file in sources if levels.get(file, optimise).suffix == level.suffix]
        if chosen:
            groups = grouped(name + level.suffix, chosen, level.group_size)
            own = _compile(name, groups, deps, level, testonly, textual_hdrs = files)
            code_of(name = own + ".code", library = own, testonly = testonly, visibility = _PRIVATE)
            code.append(own + ".code")
    native.cc_library(
        name = name,
        testonly = testonly,
        hdrs = [file for file in files if file not in sources],
        visibility = ["//visibility:public"],
        deps = deps + code,
        **kwargs
    )

def _compile(name, srcs, deps, optimise, testonly, **kwargs):
    with_googletest = testonly and (_TEST_MAIN in deps or "@gtest" in deps)
    header = precompiled(optimise, with_googletest)
    native.cc_library(
        name = name + optimise.suffix,
        testonly = testonly,
        srcs = srcs,
        copts = optimise.copts + header.copts,
        linkstatic = True,
        tags = ["manual"],
        visibility = _PRIVATE,
        deps = deps + header.deps,
        **kwargs
    )
    return name + optimise.suffix
