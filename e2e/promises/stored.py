"""Opens and reads a stored cluster, whose files every later build must open.

It has two primaries with an append-only file each, and a replica of the first. Their addresses are
in the files, so the nodes have ports of their own (harness.ports.FIXED). A stored cluster is a
folder with the folders of its nodes, and `contents.json`. That file holds the result of contents().
If the release has whole databases, it also holds the entries that promises/whole.py describes.
If it has shared users, the file has the entry of promises/shared.py, and the folder has two backups
of the same data. If it stores HNSW graphs, the file has the entry of promises/graph.py.
"""

import os
import typing

from harness.node import Node
from harness.ports import FIXED
from harness.settings import Settings

CLUSTERS = os.path.join(os.path.dirname(os.path.realpath(__file__)), "clusters")
CONTENTS = "contents.json"
FULL_BACKUP = "full-backup"
CONTINUOUS_BACKUP = "continuous-backup"
_PORTS = FIXED[:3]
SMALL_MAX = 16  # Elements of a value in its small encoding.
_OPTIONS = {
    "appendonly": "yes",
    "appendfsync": "always",
    **{name: SMALL_MAX for name in (
        "hash-max-listpack-entries", "list-max-listpack-size", "set-max-intset-entries",
        "set-max-listpack-entries", "zset-max-listpack-entries", "stream-node-max-entries",
    )},
}
# How values of each type are read; * stands for the key.
_READS = {
    "string": ["GET *"],
    "list": ["LRANGE * 0 -1"],
    "set": ["SMEMBERS *"],
    "zset": ["ZRANGE * 0 -1 WITHSCORES"],
    "hash": ["HGETALL *"],
    "stream": ["XRANGE * - +", "XINFO STREAM *", "XINFO GROUPS *", "XINFO CONSUMERS * readers",
               "XPENDING * readers - + 10"],
    "array": ["ARSCAN * 0 18446744073709551614", "ARNEXT *"],
    "vectorset": ["VDIM *", "VCARD *", "VEMB * a", "VEMB * b", "VGETATTR * a"],
    "ReJSON-RL": ["JSON.GET *"],
    "MBbloom--": ["BF.CARD *", "BF.MEXISTS * a b c d"],
    "MBbloomCF": ["CF.COUNT * a", "CF.COUNT * b"],
    "CMSk-TYPE": ["CMS.INFO *", "CMS.QUERY * a b"],
    "TopK-TYPE": ["TOPK.LIST * WITHCOUNT"],
    "TDIS-TYPE": ["TDIGEST.BYRANK * 0 1 2"],
    "TSDB-TYPE": ["TS.RANGE * - +", "TS.GET * LATEST"],  # LATEST shows a rule's open bucket.
}
# Times that pass, and how a value lies in memory.
_PASSING = ("idle", "inactive", "radix-tree-keys", "radix-tree-nodes")


def _plain(value: typing.Any) -> typing.Any:
    """As JSON has it; numbers that are written in another way are equal."""
    if isinstance(value, list):
        words = [_plain(one) for one in value]
        pairs = dict(zip(words[::2], words[1::2], strict=False)) if _is_record(words) else None
        return words if pairs is None else {k: v for k, v in pairs.items() if k not in _PASSING}
    return value.decode("latin-1") if isinstance(value, bytes) else value


def _is_record(words: list) -> bool:
    return len(words) % 2 == 0 and bool(words) and words[0] in ("name", "length")


def _read(connection, key: str) -> dict[str, typing.Any]:
    kind = connection.call("TYPE", key)
    found = {"type": kind, "expires": connection.call("PEXPIRETIME", key)}
    for read in _READS[kind]:
        value = _plain(connection.call(*(key if word == "*" else word for word in read.split())))
        if kind == "set":
            value.sort()
        elif kind == "zset":
            pairs = zip(value[::2], value[1::2], strict=False)
            value = [[member, float(score)] for member, score in pairs]
        elif kind == "vectorset" and isinstance(value, list):
            value = [round(float(number), 5) for number in value]
        elif kind == "hash":
            names = value[::2]
            times = connection.call("HPEXPIRETIME", key, "FIELDS", len(names), *names)
            value = sorted([*row] for row in zip(names, value[1::2], times, strict=False))
        elif read.startswith("XPENDING"):
            value = [[entry, consumer, count] for entry, consumer, _, count in value]
        found[read] = value
    return found


def keys_of(node: Node) -> dict[str, typing.Any]:
    """All keys with their values."""
    with node.connect() as connection:
        return keys_on(connection)


def keys_on(connection) -> dict[str, typing.Any]:
    """The result of keys_of for a server that the harness did not start."""
    connection.try_call("READONLY")
    return {key.decode(): _read(connection, key.decode())
            for key in sorted(connection.call("KEYS", "*"))}


def contents(nodes: list[Node]) -> dict[str, typing.Any]:
    """Members with their roles and slots, keys, libraries: as each node shows them."""
    members = {}
    for line in nodes[0].call("CLUSTER", "NODES").decode().splitlines():
        id_, address, flags, primary, _, _, _, _, *slots = line.split(" ")
        role = [flag for flag in flags.split(",") if flag in ("master", "slave")]
        members[id_] = [address.partition("@")[0], *role, primary, *slots]
    return {
        "members": members,
        "keys": {str(node.port): keys_of(node) for node in nodes},
        "libraries": {str(node.port): _plain(node.call("FUNCTION", "LIST", "WITHCODE"))
                      for node in nodes},
    }


def lost(expected: typing.Any, found: typing.Any, where: str = "") -> list[str]:
    """What of `expected` is not in `found`. Records may have got further fields since."""
    if isinstance(expected, dict) and isinstance(found, dict):
        return [line for name, value in expected.items()
                for line in lost(value, found.get(name), f"{where}/{name}")]
    if isinstance(expected, list) and isinstance(found, list) and len(expected) == len(found):
        return [line for at, both in enumerate(zip(expected, found, strict=True))
                for line in lost(*both, f"{where}/{at}")]
    return [] if expected == found else [f"{where}: {expected!r} is {found!r} now"]


def nodes_in(settings: Settings, folder: str) -> list[Node]:
    """The three nodes of a stored cluster whose folders are in `folder`, not yet started."""
    return [Node(settings, folder, _OPTIONS, port=port) for port in _PORTS]
