"""Compiles the sources of a package in a few groups, so that its headers are parsed a few times.

    load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

    cc_library(name = "hash", srcs = ["hash.cc"], hdrs = ["hash.h"], deps = [...])
    cc_test(name = "hash_test", srcs = ["hash_test.cc"], deps = [":hash", "@gtest"])

    compile_in_groups()

A group is a generated source that includes several real ones. A library keeps its own headers,
dependencies and visibility, and links the groups of its package. A test keeps its own target and
process, and runs its cases of a program that it shares with the other tests of the package.

Each target NAME has a twin NAME.alone, which compiles each source by itself. `--config=alone` uses
the twins. Only that build finds a missing include or dependency that a group hides.
"""

load("//bazel/precompiled:options.bzl", "PRECOMPILED", "PRECOMPILED_FOR_TESTS")

# Larger groups save little more time, and make the edit of one source cost more.
_SOURCES_MAX = 32
_TEST_SOURCES_MAX = 16

_ALONE = ".alone"
_PART_TAG = "part="
_PROGRAM_TAG = "program="
_TEST_MAIN = "//bazel/testing:main"

# Attributes of the rules behind the groups. bazel/changes skips rules with the tag "group".
_HIDDEN = {"tags": ["group", "manual"], "visibility": ["//visibility:private"]}

# GCC takes an included source for a header, and warns if a class there uses a file-local type.
_GROUP_COPTS = ["-Wno-subobject-linkage"]

# For code whose speed matters little. It compiles in two thirds of the time of -O2.
QUICK_TO_COMPILE = select({
    "//bazel:optimised": ["-O1"],
    "//conditions:default": [],
})

# For tests. It compiles in four fifths of the time of -O1. A test's own `copts` override it.
_QUICKER_TO_COMPILE = select({
    "//bazel:optimised": ["-Og"],
    "//conditions:default": [],
})

def cc_library(
        name,
        srcs = [],
        hdrs = [],
        deps = [],
        implementation_deps = [],
        copts = [],
        part = "main",
        **kwargs):
    """A library whose sources compile_in_groups() compiles.

    Args:
      name: the library.
      srcs: its C++ sources and private headers.
      hdrs: its headers.
      deps: its dependencies.
      implementation_deps: dependencies of its sources only. Their headers and flags do not reach
        the library's dependents, so a change to them recompiles less.
      copts: compiler options. They apply to all sources of the library's part.
      part: libraries share groups only with those of the same part. Name another part where Bazel
        reports a cycle between packages, or to keep code out of a program. Libraries for tests
        always form parts of their own.
      **kwargs: other attributes of cc_library.
    """
    if not _sources(srcs):
        native.cc_library(name = name, srcs = srcs, hdrs = hdrs, deps = deps, **kwargs)
        return
    native.cc_library(
        name = name + _ALONE,
        srcs = srcs,
        hdrs = hdrs,
        copts = copts + PRECOMPILED.copts,
        deps = deps + implementation_deps + PRECOMPILED.deps,
        tags = ["manual", _PART_TAG + part],
        **dict(kwargs, visibility = ["//visibility:private"])
    )
    native.cc_library(
        name = name,
        srcs = _headers(srcs),
        hdrs = hdrs,
        deps = deps + _alone_or(name, _part_of(native.existing_rule(name + _ALONE))),
        **kwargs
    )

def cc_test(name, srcs, deps, copts = [], linkopts = [], program = "unit", **kwargs):
    """A test that runs the GoogleTest cases of `srcs`, which compile_in_groups() compiles.

    Args:
      name: the test.
      srcs: its sources and headers.
      deps: its dependencies.
      copts: compiler options. They apply to all sources of the test's program.
      linkopts: linker options of that program.
      program: tests with the same value share a program. Name another one for tests with `copts`,
        and for a test that replaces main, malloc or another function of the whole process.
      **kwargs: data, size, tags and the other attributes of any test.
    """
    native.cc_binary(
        name = name + _ALONE,
        testonly = True,
        srcs = srcs,
        copts = copts + PRECOMPILED_FOR_TESTS.copts,
        linkopts = linkopts,
        deps = deps + PRECOMPILED_FOR_TESTS.deps + [_TEST_MAIN],
        tags = ["manual", _PROGRAM_TAG + program],
        visibility = ["//visibility:private"],
    )
    native.sh_test(
        name = name,
        srcs = _alone_or(name, program + ".tests"),
        args = ["--source=" + _path(source) for source in _sources(srcs)],
        **kwargs
    )

def compile_in_groups(copts = []):
    """Compiles the libraries and tests that the BUILD file has declared. Call it last.

    Args:
      copts: further compiler options for the groups of the libraries.
    """
    rules = native.existing_rules()
    parts = {}
    programs = {}
    for rule in rules.values():
        if _tag(rule, _PART_TAG):
            parts.setdefault(_part_of(rule), []).append(rule)
        elif _tag(rule, _PROGRAM_TAG):
            programs.setdefault(_tag(rule, _PROGRAM_TAG) + ".tests", []).append(rule)
    for name, libraries in parts.items():
        _declare_part(name, libraries, rules, copts)
    for name, tests in programs.items():
        _declare_program(name, tests)

def _declare_part(name, libraries, rules, copts):
    files, deps = _inputs_of_part(name, libraries, rules)
    common = dict(_HIDDEN, testonly = libraries[0].get("testonly"))
    native.cc_library(
        name = name + ".groups",
        srcs = _declare_groups(name, _sources(_union(libraries, "srcs")), _SOURCES_MAX),
        textual_hdrs = files,
        copts = copts + _union(libraries, "copts") + _GROUP_COPTS,
        linkopts = _union(libraries, "linkopts"),
        deps = deps,
        **common
    )
    _objects(name = name, library = name + ".groups", **common)

def _inputs_of_part(name, libraries, rules):
    """The files of a part, and the targets that it depends on.

    A part cannot depend on its own libraries, nor on a library of headers that does. It takes the
    files and dependencies of those instead.
    """
    included = {library["name"]: library for library in libraries}
    deps = {}

    # Starlark has no while loop. Each round but the last adds at least one rule.
    for _ in rules:
        count = len(included)
        for dep in _union(included.values(), "deps"):
            twin = rules.get(dep[1:] + _ALONE) if dep.startswith(":") else None
            rule = rules.get(dep[1:]) if dep.startswith(":") and not twin else None
            if rule and rule["kind"] == "cc_library" and not _sources(_union([rule], "srcs")):
                included[rule["name"]] = rule
            elif not twin or _part_of(twin) != name:
                deps[dep] = True
        if len(included) == count:
            break
    return _union(included.values(), "srcs", "hdrs", "textual_hdrs"), deps.keys()

def _declare_program(name, tests):
    files = _union(tests, "srcs")
    common = dict(_HIDDEN, testonly = True)
    native.cc_library(name = name + ".files", textual_hdrs = files, **common)
    native.cc_binary(
        name = name,
        srcs = _declare_groups(name, _sources(files), _TEST_SOURCES_MAX),
        copts = _QUICKER_TO_COMPILE + _union(tests, "copts") + _GROUP_COPTS,
        linkopts = _union(tests, "linkopts"),
        deps = _union(tests, "deps") + [name + ".files"],
        **common
    )

def _declare_groups(name, sources, size_max):
    """Splits `sources` evenly, in the order of their names. Returns the generated sources."""
    paths = sorted([_path(source) for source in sources])
    count = (len(paths) + size_max - 1) // size_max
    groups = ["%s.%d" % (name, index + 1) for index in range(count)]
    for index, group in enumerate(groups):
        members = paths[index * len(paths) // count:(index + 1) * len(paths) // count]
        _group(name = group, paths = members, **_HIDDEN)
    return groups

def _group_impl(ctx):
    source = ctx.actions.declare_file(ctx.label.name + ".cc")
    ctx.actions.write(source, "".join(['#include "%s"\n' % path for path in ctx.attr.paths]))
    return [DefaultInfo(files = depset([source]))]

_group = rule(
    implementation = _group_impl,
    attrs = {"paths": attr.string_list()},
    doc = "A source that includes the files with these paths.",
)

def _objects_impl(ctx):
    return [CcInfo(linking_context = ctx.attr.library[CcInfo].linking_context)]

_objects = rule(
    implementation = _objects_impl,
    attrs = {"library": attr.label(providers = [CcInfo])},
    doc = "A library's code without its headers, so that dependents cannot include them.",
)

def _alone_or(name, grouped):
    return select({"//bazel:alone": [name + _ALONE], "//conditions:default": [grouped]})

def _part_of(twin):
    return _tag(twin, _PART_TAG) + (".testonly.part" if twin.get("testonly") else ".part")

def _tag(rule, prefix):
    values = [tag[len(prefix):] for tag in rule.get("tags", ()) if tag.startswith(prefix)]
    return values[0] if values else None

def _union(rules, *attributes):
    return {
        value: True
        for rule in rules
        for attribute in attributes
        for value in rule.get(attribute, ())
    }.keys()

def _path(source):
    return native.package_name() + "/" + source.lstrip(":")

def _sources(files):
    return [file for file in files if not file.endswith(".h")]

def _headers(files):
    return [file for file in files if file.endswith(".h")]
