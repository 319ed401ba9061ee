"""A repository rule that refuses an older compiler, before it fills the screen with errors."""

_GCC_MIN = 16

def _compiler_impl(ctx):
    gcc = ctx.os.environ.get("CC", "gcc")
    version = ctx.execute([gcc, "-dumpfullversion"]).stdout.strip() if ctx.which(gcc) else ""
    if not version or int(version.partition(".")[0]) < _GCC_MIN:
        found = "version " + version if version else "missing"
        fail("slotmesh needs GCC %d, but %s is %s. See CONTRIBUTING.md." % (_GCC_MIN, gcc, found))

    # Bazel keeps the compiler that it has found first, even after a change of PATH.
    if '"%s"' % ctx.which(gcc) not in ctx.read(Label("@local_config_cc//:BUILD")):
        fail("Bazel still uses an earlier compiler. Run: bazel clean --expunge")
    ctx.file("version.txt", "GCC %s\n" % version)
    ctx.file("BUILD", "filegroup(name = {}, srcs = {}, visibility = {})".format(
        repr(ctx.name),
        repr(["version.txt"]),
        repr(["//visibility:public"]),
    ))

compiler = repository_rule(
    implementation = _compiler_impl,
    environ = ["CC"],
    local = True,
    doc = "A file with the version of GCC.",
)
