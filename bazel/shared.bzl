"""@shared: optional files of other projects, which stay outside the repository.

The nearest folder `shared` above the workspace gives `:rdb` from its data/rdb, and `:reference`
from its reference. A target is empty if its folder is missing. The tests that need it then skip.
"""

_BUILD = """
package(default_visibility = ["//visibility:public"])

filegroup(name = "reference", srcs = glob(["reference/module-*.json"]))

filegroup(name = "rdb", srcs = glob(["rdb/*.rdb"]))
"""

_MAX_DEPTH = 64

def _nearest(workspace):
    """Defaults to the place beside the workspace, where Bazel then notices a new folder."""
    folder = workspace
    for _ in range(_MAX_DEPTH):
        if str(folder) == "/":
            break
        folder = folder.dirname
        shared = folder.get_child("shared")
        if shared.get_child("reference").exists or shared.get_child("data").get_child("rdb").exists:
            return shared
    return (workspace.dirname or workspace).get_child("shared")

def _shared_data_impl(ctx):
    shared = _nearest(ctx.path(Label("@//:WORKSPACE")).dirname)
    ctx.symlink(shared.get_child("reference"), "reference")
    ctx.symlink(shared.get_child("data").get_child("rdb"), "rdb")
    ctx.file("BUILD", _BUILD)

shared_data = repository_rule(
    implementation = _shared_data_impl,
    local = True,
    doc = "The files of the folder `shared` above the workspace, if there is one.",
)
