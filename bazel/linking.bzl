"""Rules that pass a library's compiled code on to the linker."""

load("//bazel:optimisation.bzl", "rank_of")

_ATTRIBUTES = {"library": attr.label(providers = [CcInfo], mandatory = True)}

def _code_of_impl(ctx):
    return [CcInfo(linking_context = ctx.attr.library[CcInfo].linking_context)]

code_of = rule(
    implementation = _code_of_impl,
    attrs = _ATTRIBUTES,
    doc = "A library's code without its files, so that an edited source recompiles no dependent.",
)

def _rank(linker_input):
    return rank_of(linker_input.owner)

def _optimised_first_impl(ctx):
    library = ctx.attr.library
    inputs = sorted(library[CcInfo].linking_context.linker_inputs.to_list(), key = _rank)
    ordered = depset(inputs, order = "topological")
    return [
        CcInfo(linking_context = cc_common.create_linking_context(linker_inputs = ordered)),
        DefaultInfo(runfiles = library[DefaultInfo].default_runfiles),
    ]

optimised_first = rule(
    implementation = _optimised_first_impl,
    attrs = _ATTRIBUTES,
    doc = """The code of a library and its dependencies, with the most optimised objects first.

    The linker keeps the first copy of each inline function and template. In Bazel's own order, hot
    code would call the copies of the cold code above it. mold resolves symbols in any order.""",
)
