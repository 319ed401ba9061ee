"""What a target needs to start each source with a precompiled header; see BUILD."""

def _options(name):
    return struct(
        copts = ["-includebazel/precompiled/%s.h" % name],
        deps = ["//bazel/precompiled:" + name],
    )

PRECOMPILED = _options("headers")

PRECOMPILED_FOR_TESTS = _options("test_headers")

def precompiled_header(name, src, deps = []):
    """A library with a header of its own name, which has the text of `src`, and its parsed form.

    Args:
      name: the library.
      src: the #include lines.
      deps: libraries whose macros the header needs. GCC ignores a parsed header if they differ.
    """

    # Compiled as any library is, so that GCC finds the flags it asks for; the object is the header.
    native.cc_library(
        name = name + "_object",
        srcs = [src],
        copts = ["-x", "c++-header"],
        linkstatic = True,
        deps = deps,
    )
    native.filegroup(
        name = name + "_object_file",
        srcs = [name + "_object"],
        output_group = "compilation_outputs",
    )
    native.genrule(
        name = name + "_text",
        srcs = [src],
        outs = [name + ".h"],
        cmd = "cp $< $@",
    )

    # GCC looks for x.h.gch beside x.h.
    native.genrule(
        name = name + "_parsed",
        srcs = [name + "_object_file"],
        outs = [name + ".h.gch"],
        cmd = "cp $< $@",
    )
    native.cc_library(
        name = name,
        hdrs = [name + ".h"] + select({
            ":only_text": [],
            "//conditions:default": [name + ".h.gch"],
        }),
        visibility = ["//visibility:public"],
        deps = deps,
    )
