"""The test modules of modules/testing, as Bazel builds them."""

import os

from harness.node import Node
from harness.settings import ROOT

# The built-in families, which MODULE LIST shows behind the loaded modules.
BUILT_IN = ["ReJSON", "bf", "timeseries", "search"]
# The commands that the built-in search knows only to refuse them.
REFUSED_SEARCH_COMMANDS = """
    ft.add ft.del ft.dictadd ft.dictdel ft.dictdump ft.get ft.mget ft.spellcheck ft.sugadd ft.sugdel
    ft.sugget ft.suglen ft.syndump ft.synupdate""".split()
# Keys for the module "blobs", with the sizes of their values. Strings are streamed from 16 MiB on.
BLOB_SIZES = {"tiny": 10, "middle": 300_000, "large": 17 << 20}


def module(name: str) -> str:
    """The path of a module."""
    return os.path.join(ROOT, "bazel-bin", "modules", "testing", f"{name}.so")


def module_names(node: Node) -> list[str]:
    return [fields[1].decode() for fields in node.call("MODULE", "LIST")]
