"""What a target needs to start each source with a precompiled header; see BUILD."""

load("//bazel:optimisation.bzl", "COLD", "HOT", "ONCE")

# The header of each package. The first matching prefix decides. A package cannot use a header that
# depends on it. It recompiles whenever a file of its header changes, so only packages that include
# node/engine/engine.h themselves use "engine".
_HEADERS = [
    ("headers", ("admin/cli/syntax", "node/cluster/link", "modules/sdk", "modules/runtime")),
    ("link", ("admin", "node/cluster/all_nodes", "node/cluster/control", "node/cluster/driver")),
    ("link", ("node/cluster/offers", "node/cluster/pubsub")),
    ("engine", ("node/member", "node/app", "node/cluster/", "node/backup", "node/load")),
    ("engine", ("node/dispatch", "node/commands", "node/persist", "node/replication")),
    ("engine", ("node/net", "node/process", "functions", "modules")),
    ("headers", ("",)),
]

# GCC stores the options of optimisation in a precompiled header, so each level needs its own.
# HOTTEST has too few groups to repay that, and so have the tests that are not at ONCE.
_LEVELS = [HOT, COLD, ONCE]
_FOR_TESTS = ".tests"

def precompiled(level, with_googletest):
    """The `copts` and `deps` with which a target of the current package uses its header."""
    if level not in _LEVELS:
        return struct(copts = [], deps = [])
    names = [name for name, prefixes in _HEADERS if native.package_name().startswith(prefixes)]
    name = names[0] + (_FOR_TESTS if with_googletest and level == ONCE else "") + level.suffix

    # Without -fpch-deps, Bazel would not learn which files the precompiled header has.
    copts = ["-include", "bazel/precompiled/%s.h" % name, "-fpch-deps", "-Winvalid-pch"]
    return struct(
        copts = select({"//bazel:not_precompiled": [], "//conditions:default": copts}),
        deps = select({
            "//bazel:not_precompiled": [],
            "//conditions:default": ["//bazel/precompiled:" + name],
        }),
    )

def precompiled_header(name, deps = []):
    """Precompiles headers.cc and the source called `name`, for each level and for tests.

    Args:
      name: the header.
      deps: the libraries of the files that it includes.
    """
    parts = depset([":system", "headers.cc", name + ".cc"]).to_list()
    for level in _LEVELS:
        _precompile(name + level.suffix, parts, deps, level)
    for_tests = name + _FOR_TESTS + ONCE.suffix
    _precompile(for_tests, parts + ["test_headers.cc"], deps + ["@gtest"], ONCE)

def _precompile(name, parts, deps, level):
    # bazel/changes does not follow a rule with this tag.
    _headers_of(name = name + "_inputs", libraries = deps, tags = ["headers-only"])
    native.genrule(
        name = name + "_text",
        srcs = parts,
        outs = [name + ".h"],
        cmd = "cat $(SRCS) >$@",
        tags = ["manual"],
    )
    native.genrule(
        name = name + "_source",
        outs = [name + ".cc"],
        cmd = "echo '#include \"bazel/precompiled/%s.h\"' >$@" % name,
    )

    # Compiled as any library is, so that it has the flags of its users. The object is the header.
    native.cc_library(
        name = name + "_object",
        srcs = [name + ".cc"],
        textual_hdrs = [name + ".h"],
        copts = ["-xc++-header"] + level.copts,
        linkstatic = True,
        tags = ["manual"],
        deps = [name + "_inputs"],
    )
    native.filegroup(
        name = name + "_object_file",
        srcs = [name + "_object"],
        output_group = "compilation_outputs",
        tags = ["manual"],
    )

    # GCC looks for x.h.gch beside x.h. The cache already has these 300 MB as the object.
    native.genrule(
        name = name + "_parsed",
        srcs = [name + "_object_file"],
        outs = [name + ".h.gch"],
        cmd = "cp $< $@",
        tags = ["manual", "no-cache"],
    )
    native.cc_library(
        name = name,
        textual_hdrs = [name + ".cc", name + ".h", name + ".h.gch"],
        tags = ["manual"],
        visibility = ["//visibility:public"],
        deps = [name + "_inputs"],
    )

def _headers_of_impl(ctx):
    merged = cc_common.merge_cc_infos(cc_infos = [one[CcInfo] for one in ctx.attr.libraries])
    return [CcInfo(compilation_context = merged.compilation_context)]

_headers_of = rule(
    implementation = _headers_of_impl,
    attrs = {"libraries": attr.label_list(providers = [CcInfo])},
    doc = "The headers of libraries, without their code.",
)
