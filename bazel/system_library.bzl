"""Repository rules for libraries that the system's packages provide.

Each makes one target, `@name`, that compiles nothing: it adds the flags that pkg-config gives. A
library that is missing fails at loading time with the command that reports it.
"""

_BUILD = """
package(default_visibility = ["//visibility:public"])

cc_library(
    name = "{name}",
    defines = {defines},
    linkopts = {linkopts},
)
"""

def _pkg_config(ctx, flag, packages):
    result = ctx.execute(["pkg-config", flag] + packages)
    if result.return_code != 0:
        fail("pkg-config {} {}: {} (./up installs what bazel/packages.txt lists)".format(
            flag,
            " ".join(packages),
            result.stderr,
        ))
    return [word for word in result.stdout.strip().split(" ") if word]

def _system_library_impl(ctx):
    defines = [
        word[2:]
        for word in _pkg_config(ctx, "--cflags-only-other", ctx.attr.packages)
        if word.startswith("-D")
    ]
    linkopts = _pkg_config(ctx, "--libs", ctx.attr.packages)
    ctx.file("BUILD", _BUILD.format(
        name = ctx.name,
        defines = repr(defines),
        linkopts = repr(linkopts),
    ))

system_library = repository_rule(
    implementation = _system_library_impl,
    attrs = {
        "packages": attr.string_list(mandatory = True),
    },
    local = True,
    doc = "A library that pkg-config knows; `packages` are its module names.",
)

def _header_library_impl(ctx):
    header = ctx.attr.header
    path = header if header.startswith("/") else "/usr/include/" + header
    if not ctx.path(path).exists:
        fail("{} is missing: ./up installs it".format(path))
    ctx.file("BUILD", _BUILD.format(
        name = ctx.name,
        defines = "[]",
        linkopts = repr(ctx.attr.link),
    ))

header_library = repository_rule(
    implementation = _header_library_impl,
    attrs = {
        "header": attr.string(mandatory = True),
        "link": attr.string_list(),
    },
    local = True,
    doc = """A library without a pkg-config file of use, known by a file of its own: a header under
    /usr/include, or an absolute path.""",
)

def _system_file_impl(ctx):
    path = ctx.path(ctx.attr.path)
    if not path.exists:
        fail("{} is missing: ./up installs it".format(path))
    ctx.symlink(path, path.basename)
    ctx.file("BUILD", "filegroup(name = {}, srcs = [{}], visibility = {})".format(
        repr(ctx.name),
        repr(path.basename),
        repr(["//visibility:public"]),
    ))

system_file = repository_rule(
    implementation = _system_file_impl,
    attrs = {"path": attr.string(mandatory = True)},
    local = True,
    doc = "One file of the system.",
)

_ARCHIVES_BUILD = """
cc_library(
    name = "{name}",
    srcs = {archives},
    linkopts = {linkopts},
    visibility = ["//visibility:public"],
)
"""

def _static_libraries_impl(ctx):
    flags = _pkg_config(ctx, "--libs", ["--static"] + ctx.attr.packages)
    names = ctx.attr.first + [flag[2:] for flag in flags if flag.startswith("-l")]
    archives = {"lib%s.a" % name: True for name in names if name not in ctx.attr.shared}.keys()
    for archive in archives:
        result = ctx.execute([ctx.os.environ.get("CC", "gcc"), "-print-file-name=" + archive])
        path = result.stdout.strip()
        if not path.startswith("/"):
            fail("{} is missing: ./up installs what bazel/packages.txt lists".format(archive))
        ctx.symlink(path, archive)
    ctx.file("BUILD", _ARCHIVES_BUILD.format(
        name = ctx.name,
        archives = repr(archives),
        linkopts = repr(["-Lexternal/" + ctx.name] + _pkg_config(ctx, "--libs", ctx.attr.packages)),
    ))

static_libraries = repository_rule(
    implementation = _static_libraries_impl,
    attrs = {
        "first": attr.string_list(doc = "Further archives, whose symbols take precedence."),
        "packages": attr.string_list(mandatory = True, doc = "Module names of pkg-config."),
        "shared": attr.string_list(doc = "Libraries that stay shared."),
    },
    environ = ["CC"],
    local = True,
    doc = """Makes a program link the packages and their dependencies statically.

    The linker searches a folder with only their archives first. So the choice also applies to the
    flags of every system_library that the program depends on.""",
)

def rapidcheck_library(name):
    header_library(name = name, header = "rapidcheck.h", link = ["-lrapidcheck"])
