"""@shared: optional files of other projects, which stay outside the repository.

The variable SLOTMESH_OUTSIDE_FILES names a folder. Its data/rdb gives `:rdb`, and its reference
gives `:reference`. A target is empty without its folder. The tests that need it then skip.
"""

_BUILD = """
package(default_visibility = ["//visibility:public"])

filegroup(name = "reference", srcs = glob(["reference/module-*.json"]))

filegroup(name = "rdb", srcs = glob(["rdb/*.rdb"]))
"""

_VARIABLE = "SLOTMESH_OUTSIDE_FILES"

def _shared_data_impl(ctx):
    folder = ctx.os.environ.get(_VARIABLE)
    if folder:
        if not folder.startswith("/") or not ctx.path(folder).exists:
            fail("{} must be the absolute path of a folder, not {}".format(_VARIABLE, folder))
        ctx.symlink(folder + "/reference", "reference")
        ctx.symlink(folder + "/data/rdb", "rdb")
    ctx.file("BUILD", _BUILD)

shared_data = repository_rule(
    implementation = _shared_data_impl,
    environ = [_VARIABLE],
    local = True,
    doc = "The files of the folder that SLOTMESH_OUTSIDE_FILES names, if it is set.",
)
