"""Groups: generated sources that include several real ones, so that headers are parsed few times.

A group can hide a missing include. `--config=alone` compiles each source by itself.
"""

def grouped(name, sources, size_max):
    """Splits `sources` evenly, in the order of their names.

    Args:
      name: the prefix of the groups' names.
      sources: C++ sources of this package. The rule that compiles the groups needs them as textual
        headers.
      size_max: the most sources in one group.

    Returns:
      The `srcs` of the rule that compiles them.
    """
    paths = sorted([native.package_name() + "/" + source for source in sources])
    count = (len(paths) + size_max - 1) // size_max
    groups = ["%s.%d" % (name, index + 1) for index in range(count)]
    for index, group in enumerate(groups):
        members = paths[index * len(paths) // count:(index + 1) * len(paths) // count]
        _group(name = group, paths = members, visibility = ["//visibility:private"])
    return select({"//bazel:alone": sources, "//conditions:default": groups})

def _group_impl(ctx):
    source = ctx.actions.declare_file(ctx.label.name + ".cc")
    ctx.actions.write(source, "".join(['#include "%s"\n' % path for path in ctx.attr.paths]))
    return [DefaultInfo(files = depset([source]))]

_group = rule(
    implementation = _group_impl,
    attrs = {"paths": attr.string_list()},
    doc = "A source that includes the files with these paths.",
)
