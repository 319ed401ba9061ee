"""A small cluster whose files every later build must open: what is in it, and how it is read.

Two primaries with an append-only file each, and a replica of the first. Their addresses are in the
files, so the nodes have ports of their own (harness.ports.FIXED). A stored cluster is a folder with
the folders of its nodes, and `contents.json`, which is what contents() gives for it.
"""

import json
import os
import shutil
import typing

from harness.cluster import Cluster
from harness.node import Node
from harness.ports import FIXED
from harness.settings import Settings
from harness.slots import hash_slot
from harness.waits import wait_until

CLUSTERS = os.path.join(os.path.dirname(os.path.realpath(__file__)), "clusters")
CONTENTS = "contents.json"
_PORTS = FIXED[:3]
_SMALL_MAX = 16  # Elements of a value in its small encoding.
_OPTIONS = {
    "appendonly": "yes",
    "appendfsync": "always",
    "repl-diskless-sync-delay": "0",
    **{name: _SMALL_MAX for name in (
        "hash-max-listpack-entries", "list-max-listpack-size", "set-max-intset-entries",
        "set-max-listpack-entries", "zset-max-listpack-entries", "stream-node-max-entries",
    )},
}
_FAR = "4102444800123"  # In milliseconds of Unix time: the year 2100.
_LIBRARY = """#!lua name=stored
redis.register_function('greet', function(keys, args) return 'hello ' .. args[1] end)
redis.register_function{function_name = 'length', flags = {'no-writes'},
                        callback = function(keys) return redis.call('strlen', keys[1]) end}
"""

# Key: the commands that make it, the key left out. Every type, in a small and in a large encoding.
_SMALL: dict[str, list[list[str]]] = {
    "text": [["SET", "hello"]],
    "number": [["SET", "-1234567890123"]],
    "bytes": [["SET", "".join(map(chr, range(32, 127)))]],
    "packs well": [["SET", "abc" * 300]],
    "expires": [["SET", "x", "PXAT", _FAR]],
    "bits": [["SETBIT", "7", "1"], ["SETBIT", "1000", "1"]],
    "list": [["RPUSH", "a", "", "-5", "z" * 70]],
    "integers": [["SADD", "1", "-2", "70000", "5000000000"]],
    "set": [["SADD", "a", "1", "b"]],
    "sorted set": [["ZADD", "0.1", "a", "-inf", "b", "1e300", "c", "123456789012345678", "d"]],
    "places": [["GEOADD", "13.361389", "38.115556", "Palermo"]],
    "hash": [["HSET", "field", "value", "n", "12"], ["PEXPIREAT", _FAR]],
    "fields expire": [["HSET", "a", "1", "b", "2"], ["HPEXPIREAT", _FAR, "FIELDS", "1", "a"]],
    "count": [["PFADD", "a", "b", "c"]],
    "stream": [
        *(["XADD", f"{i}-1", "field", str(i), "other", "x"] for i in range(1, 6)),
        ["XDEL", "2-1"], ["XGROUP CREATE", "readers", "0"], ["XGROUP CREATE", "late", "$"],
        ["XGROUP CREATECONSUMER", "readers", "idle"],
        ["XREADGROUP GROUP readers me COUNT 2 STREAMS", ">"], ["XACK", "readers", "1-1"],
    ],
    "array": [["ARSET", "0", "a", "b"], ["ARSET", "1000000", "far"], ["ARSEEK", "7"]],
    "vectors": [["VADD", "VALUES", "3", "1", "0.5", "-2", "a", "SETATTR", '{"year": 1999}'],
                ["VADD", "VALUES", "3", "0", "1", "0", "b"]],
}
_NUMBERS = [str(i) for i in range(3 * _SMALL_MAX)]
_LARGE: dict[str, list[list[str]]] = {
    "large list": [["RPUSH", *_NUMBERS]],
    "large set": [["SADD", *(f"member {i}" for i in _NUMBERS)]],
    "large sorted set": [["ZADD", *(word for i in _NUMBERS for word in (i, f"m{i}"))]],
    "large hash": [["HSET", *(word for i in _NUMBERS for word in (f"f{i}", i))],
                   ["HPEXPIREAT", _FAR, "FIELDS", "2", "f1", "f40"]],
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


def _write(cluster: Cluster, data: dict[str, list[list[str]]]) -> None:
    owners = cluster.owners()
    for key, commands in data.items():
        with cluster.node_of(owners[hash_slot(key)]).connect() as connection:
            for name, *words in commands:
                connection.call(*name.split(" "), key, *words)


def record(settings: Settings, folder: str, name: str) -> str:
    """Makes such a cluster with the programs of `settings`, in `folder`, and stores it by name."""
    ports = iter(_PORTS)
    cluster = Cluster(settings, folder, len(_PORTS), _OPTIONS,
                      lambda _, *of_node: Node(*of_node, port=next(ports)))
    try:
        cluster.start()
        first, second, replica = cluster.nodes
        cluster.slotmesh("create", first.address, second.address)
        cluster.slotmesh("add-node", replica.address, "--replica-of", first.node_id())
        cluster.wait_healthy()
        _write(cluster, _LARGE)
        first.call("FUNCTION", "LOAD", _LIBRARY)
        for node in cluster.nodes:
            node.call("BGREWRITEAOF")
            wait_until(lambda node=node: _is_rewritten(node), 30, "the base file is written")
        _write(cluster, _SMALL)
        wait_until(lambda: keys_of(first) == keys_of(replica), 30, "the replica has all of it")
        wait_until(lambda: all(node.call("FUNCTION", "LIST") for node in cluster.nodes), 30,
                   "all nodes have the library")
        found = contents(cluster.nodes)
        for node in cluster.nodes:
            node.call("SAVE")
        for node in cluster.nodes:
            node.stop()
        target = os.path.join(CLUSTERS, name)
        shutil.rmtree(target, ignore_errors=True)
        shutil.copytree(folder, target, ignore=shutil.ignore_patterns("log"))
    finally:
        cluster.close()
    with open(os.path.join(target, CONTENTS), "w", encoding="utf-8") as file:
        file.write(_text(found) + "\n")
    return target


def _text(value: typing.Any, depth: int = 3) -> str:
    """JSON with a line for each key."""
    if depth == 0 or not isinstance(value, dict):
        return json.dumps(value, sort_keys=True)
    lines = (f"{json.dumps(name)}: {_text(one, depth - 1)}" for name, one in sorted(value.items()))
    return "{\n" + ",\n".join(lines) + "\n}"


def _is_rewritten(node: Node) -> bool:
    fields = node.info("persistence")
    return fields["aof_rewrite_in_progress"] == fields["aof_rewrite_scheduled"] == "0"
