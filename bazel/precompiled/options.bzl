"""What a target needs to start each source with a precompiled header; see BUILD."""

# The header of each package. The first matching prefix decides. A package cannot use a header that
# depends on it. It recompiles whenever a file of its header changes, so only packages that include
# node/engine/engine.h themselves use "engine" and the headers that extend it.
_HEADERS = [
    ("member", ("node/member", "node/app")),
    ("headers", ("admin/cli/syntax",)),
    ("tool", ("admin/service", "admin/session", "admin/cli")),
    ("link", ("admin/load", "admin/view")),
    ("admin", ("admin",)),
    ("headers", ("node/cluster/link",)),
    ("link", ("node/cluster/all_nodes", "node/cluster/control", "node/cluster/driver")),
    ("link", ("node/cluster/offers", "node/cluster/pubsub")),
    ("cluster", ("node/cluster/", "node/backup", "node/load")),
    ("engine", ("node/dispatch", "node/commands", "node/persist", "node/replication")),
    ("headers", ("modules/sdk", "modules/runtime")),
    ("engine", ("node/net", "node/process", "functions", "modules")),
    ("headers", ("",)),
]

# The header that each one extends.
_PARENTS = {
    "engine": "headers",
    "cluster": "engine",
    "member": "cluster",
    "link": "headers",
    "admin": "link",
    "tool": "admin",
}

# Clang 19 crashes when it loads a header that extends one of these.
_WITHOUT_GOOGLETEST = ["member", "tool"]

_FOR_TESTS = "_for_tests"
_PACKAGES = "external/installed_packages/status"

def precompiled(with_googletest):
    """The `copts` and `deps` with which a target of the current package uses its header."""
    names = [name for name, prefixes in _HEADERS if native.package_name().startswith(prefixes)]
    chain = _chain(names[0])
    if with_googletest and names[0] not in _WITHOUT_GOOGLETEST:
        chain.insert(0, names[0] + _FOR_TESTS)
    return struct(
        copts = select({"//bazel:alone": [], "//conditions:default": _copts(chain)}),
        deps = select({
            "//bazel:alone": [],
            "//conditions:default": ["//bazel/precompiled:" + chain[0]],
        }),
    )

def precompiled_header(name, deps):
    """Precompiles the source called `name`, and a second header that adds GoogleTest.

    Args:
      name: the header.
      deps: the libraries of the files that it includes.
    """
    _precompile(name, name + ".cc", deps, _chain(name)[1:])
    if name not in _WITHOUT_GOOGLETEST:
        _precompile(name + _FOR_TESTS, "test_headers.cc", ["@gtest"], _chain(name))

def _chain(name):
    """The header, and then all that it extends."""
    chain = [name]
    for _ in _PARENTS:
        if chain[-1] in _PARENTS:
            chain.append(_PARENTS[chain[-1]])
    return chain

# Bazel keeps the header current. Clang's own check would refuse it at another optimisation level.
# Bazel must watch the whole chain, because a header can keep its bytes when one below it changes.
def _copts(chain):
    paths = ["$(BINDIR)/bazel/precompiled/%s.pch" % name for name in chain]
    watched = ["-Xclang=-fdepfile-entry=" + path for path in paths]
    return ["-include-pch", paths[0], "-Xclang=-fno-validate-pch"] + watched

def _precompile(name, src, deps, extends):
    # bazel/changes does not follow a rule with this tag.
    _headers_of(name = name + "_inputs", libraries = deps, tags = ["headers-only"])
    inputs = [name + "_inputs"] + extends[:1]

    # Compiled as any library is, so that it has the flags of its users. The object is the header.
    native.cc_library(
        name = name + "_object",
        srcs = [src],
        copts = [
            "-xc++-header",
            "-fpch-instantiate-templates",
            "-Xclang=-fno-pch-timestamp",
        ] + (_copts(extends) if extends else ["-Xclang=-fdepfile-entry=" + _PACKAGES]),
        linkstatic = True,
        tags = ["manual"],
        deps = inputs,
    )
    native.filegroup(
        name = name + "_object_file",
        srcs = [name + "_object"],
        output_group = "compilation_outputs",
    )
    native.genrule(
        name = name + "_parsed",
        srcs = [name + "_object_file"],
        outs = [name + ".pch"],
        cmd = "cp $< $@",
    )
    native.cc_library(
        name = name,
        textual_hdrs = [src, name + ".pch"],
        visibility = ["//visibility:public"],
        deps = inputs,
    )

def _headers_of_impl(ctx):
    merged = cc_common.merge_cc_infos(cc_infos = [one[CcInfo] for one in ctx.attr.libraries])
    return [CcInfo(compilation_context = merged.compilation_context)]

_headers_of = rule(
    implementation = _headers_of_impl,
    attrs = {"libraries": attr.label_list(providers = [CcInfo])},
    doc = "The headers of libraries, without their code.",
)
