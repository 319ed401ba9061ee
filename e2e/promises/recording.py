"""Fills a small cluster with examples of all that a release stores, and keeps its files.

promises/stored.py describes the cluster and its folder.
"""

import contextlib
import json
import os
import shutil
import time
import typing

from harness.backups import seconds_of
from harness.cluster import Cluster
from harness.node import Node
from harness.process import run
from harness.resp import Connection
from harness.settings import Settings
from harness.slots import hash_slot
from harness.waits import wait_until

from promises import graph, shared, stored, whole

Examples = dict[str, list[list[str]]]

_FAR = "4102444800123"  # In milliseconds of Unix time: the year 2100.
_LIBRARY = """#!lua name=stored
redis.register_function('greet', function(keys, args) return 'hello ' .. args[1] end)
redis.register_function{function_name = 'length', flags = {'no-writes'},
                        callback = function(keys) return redis.call('strlen', keys[1]) end}
"""
_TENANT_LIBRARY = "#!lua name=own\nredis.register_function('greet', function() return 'hi' end)"
# The arguments of `slotmesh`. promises/shared.py reads their effects.
_SHARED_CHANGES = (
    ("users", "set", "app", "on", ">first", ">revoked", "~app:*", "&news", "+@all", "-@dangerous"),
    ("users", "set", "app", ">second", "<revoked", "(~cache:* +del)"),
    ("users", "set", "reader", "on", ">word", "%R~*", "+get", "+set", "+config|get"),
    ("users", "set", "disabled", "off", ">word", "+@all"),
    ("users", "set", "deleted", "on", ">word", "+@all"),
    ("users", "delete", "deleted"),
    ("users", "set", "--role", "writers", "~other", "+set"),
    ("users", "set", "member", "on", ">word", "~app:*", "+get", "role=writers"),
    ("users", "set", "--role", "deleted", "~*", "+@all"),
    ("users", "delete", "--role", "deleted"),
    ("users", "limit", "app", "--cpu", "90%", "--connections", "200"),
    ("config", "set", "timeout", "777", "maxmemory-policy", "volatile-lru", "slowlog-max-len", "7"),
    ("config", "reset", "slowlog-max-len"),
    ("secret", "rotate"),
)
_DECADES_SECONDS = 60 * 365 * 24 * 3600

# Key: the commands that make it, the key left out. Every type, in a small and in a large encoding.
_SMALL: Examples = {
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
    "document": [["JSON.SET", "$", '{"a":[1,2.5,null],"b":{"c":"text"}}'],
                 ["JSON.NUMINCRBY", "$.a[0]", "2"]],
    "Bloom filter": [["BF.RESERVE", "0.01", "2"], ["BF.MADD", "a", "b", "c"]],
    "cuckoo filter": [["CF.RESERVE", "16"], ["CF.ADD", "a"], ["CF.ADD", "a"]],
    "count-min sketch": [["CMS.INITBYDIM", "8", "2"], ["CMS.INCRBY", "a", "3"]],
    "top items": [["TOPK.RESERVE", "2"], ["TOPK.ADD", "a", "b", "a"]],
    "t-digest": [["TDIGEST.CREATE"], ["TDIGEST.ADD", "1", "2", "7"]],
    "time series": [["TS.ADD", "1", "0.5", "LABELS", "room", "hall"], ["TS.ADD", "20", "7"]],
    "{ts} sums": [["TS.CREATE"]],
    "{ts} source": [["TS.CREATE"], ["TS.CREATERULE", "{ts} sums", "AGGREGATION", "sum", "10"],
                        ["TS.ADD", "1", "2"], ["TS.ADD", "2", "3"], ["TS.ADD", "11", "4"]],
}
_NUMBERS = [str(i) for i in range(3 * stored.SMALL_MAX)]
_LARGE: Examples = {
    "large list": [["RPUSH", *_NUMBERS]],
    "large set": [["SADD", *(f"member {i}" for i in _NUMBERS)]],
    "large sorted set": [["ZADD", *(word for i in _NUMBERS for word in (i, f"m{i}"))]],
    "large hash": [["HSET", *(word for i in _NUMBERS for word in (f"f{i}", i))],
                   ["HPEXPIREAT", _FAR, "FIELDS", "2", "f1", "f40"]],
}

_PLAIN = whole.Name(0)
_LIMITED = whole.Name(1)
_PRIVATE = shared.TENANT
_MOVED = whole.Name(100)  # Above the directive `databases`.
_EMPTY = whole.Name(2)
_DELETED = whole.Name(3)
_FILLED = (_PLAIN, _LIMITED, _PRIVATE, _MOVED)
# In the order of creation, which decides their indexes: the primary's position, and the options.
_DATABASES: dict[whole.Name, tuple[int, list[str]]] = {
    _PLAIN: (0, []),
    _LIMITED: (1, ["--maxmemory", "5gb", "--maxmemory-policy", "allkeys-lfu"]),
    _PRIVATE: (1, ["--maxmemory", "1mb", "--isolated"]),
    _MOVED: (1, ["--maxmemory", "32mb", "--maxmemory-policy", "noeviction"]),
    _EMPTY: (0, ["--maxmemory-policy", "allkeys-random"]),
    _DELETED: (0, []),
}


def _run(connection: Connection, key: str, commands: list[list[str]]) -> None:
    for name, *words in commands:
        connection.call(*name.split(" "), key, *words)


def _write(cluster: Cluster, data: Examples) -> None:
    owners = cluster.owners()
    for key, commands in data.items():
        with cluster.node_of(owners[hash_slot(key)]).connect() as connection:
            _run(connection, key, commands)


def _write_whole(node: Node, name: whole.Name, data: Examples) -> None:
    with whole.connect(node, name) as connection:
        for key, commands in data.items():
            _run(connection, key, commands)


def _change(cluster: Cluster, verb: str, name: whole.Name, *options: str) -> None:
    user = ["--user", name.user] if name.user else []
    whole.command(cluster, verb, str(name.number), *user, *options)


def _fill_base(cluster: Cluster) -> None:
    """Writes what the base files of the append-only folders will hold."""
    first = cluster.nodes[0]
    _write(cluster, _LARGE)
    first.call("FUNCTION", "LOAD", _LIBRARY)
    for name, (position, options) in _DATABASES.items():
        _change(cluster, "create", name, "--on", cluster.nodes[position].address, *options)
    # The values name their database, so that a test notices keys in the wrong one.
    for name in (*_FILLED, _DELETED):
        _write_whole(first, name, {
            "in base": [["SET", f"base of {name}", "PXAT", _FAR]],
            "in both": [["RPUSH", f"base of {name}"]],
            "removed": [["SET", "x"]],
        })
    _write_whole(first, _MOVED, {key: _SMALL[key] for key in ("fields expire", "stream")})
    with whole.connect(first, _PRIVATE) as connection:
        connection.call("FUNCTION", "LOAD", _TENANT_LIBRARY)
        connection.call("FT.CREATE", "own", "PREFIX", 1, "in ", "SCHEMA", "increment of", "TAG")
    first.call("FT.CREATE", "stored", "SCHEMA", "field", "TEXT", "n", "NUMERIC", "SORTABLE")
    first.call("FT.ALIASADD", "alias", "stored")
    graph.fill(first)


def _fill_increment(cluster: Cluster) -> None:
    """Writes what the incremental files will hold, including a move and a deletion."""
    first = cluster.nodes[0]
    _write(cluster, _SMALL)
    _change(cluster, "move", _MOVED, "--to", first.address)
    _change(cluster, "set", _PRIVATE, "--maxmemory", "16mb", "--maxmemory-policy", "volatile-ttl")
    _change(cluster, "delete", _DELETED, "--yes")
    for name in _FILLED:
        _write_whole(first, name, {
            "in increment": [["HSET", "increment of", str(name)], ["PEXPIREAT", _FAR]],
            "in both": [["RPUSH", f"increment of {name}"]],
            "removed": [["DEL"]],
        })


def _await_copies(cluster: Cluster) -> None:
    first, _, replica = cluster.nodes

    def offset(node: Node) -> str:
        return node.info("replication")["master_repl_offset"]

    wait_until(lambda: first.info("replication").get("in_sync_copies") == "2", 30,
               "the replica is in sync")
    wait_until(lambda: offset(first) == offset(replica), 30, "the replica has all writes")
    wait_until(lambda: all(node.call("FUNCTION", "LIST") for node in cluster.nodes), 30,
               "all nodes have the library")


def _indexes(cluster: Cluster, databases: dict[str, typing.Any]) -> dict[str, dict[str, int]]:
    """For each node's port, the whole databases in its files with their indexes."""
    first, second, replica = cluster.nodes
    indexes = {str(name): whole.FIRST_INDEX + at for at, name in enumerate(_DATABASES)}
    return {
        str(node.port): {name: indexes[name] for name, database in databases.items()
                         if database["address"] == primary.address}
        for node, primary in ((first, first), (second, second), (replica, first))
    }


def _agree_on_secret(cluster: Cluster) -> None:
    """The members agree on a secret while clients need a password, and keep it afterwards."""
    cluster.nodes[-1].await_link()
    with contextlib.ExitStack() as stack:
        connections = [stack.enter_context(node.connect()) for node in cluster.nodes]
        for connection in connections:
            connection.call("CONFIG", "SET", "requirepass", "word")
            connection.call("AUTH", "word")
            stack.callback(connection.call, "CONFIG", "SET", "requirepass", "")
        wait_until(lambda: all(one.call("CONFIG", "GET", "cluster-secret")[1]
                               for one in connections), 60, "all have a secret", pause=0.5)


def _start_backup(cluster: Cluster) -> None:
    """The target is relative to each node's folder, so a copy of the cluster writes to its own."""
    cluster.slotmesh("config", "set", "backup-upload-interval", 1000,
                     "backup-keep", _DECADES_SECONDS, "backup-base-every", _DECADES_SECONDS,
                     "backup-target", f"/proc/self/cwd/../{stored.CONTINUOUS_BACKUP}")


def _await_backup(cluster: Cluster, folder: str) -> None:
    words = ["backup", "list", os.path.join(folder, stored.CONTINUOUS_BACKUP), "-o", "json"]
    goal = time.time() + 1  # A write counts from its shard's next mark.

    def restorable() -> bool:
        rows = json.loads(run([cluster.settings.cli_binary, *words]))["backups"]
        return any(row["kind"] == "continuous" and seconds_of(row["to"]) > goal for row in rows)

    wait_until(restorable, 30, "the continuous backup has all writes", pause=0.2)


def _fill(cluster: Cluster, folder: str) -> dict[str, typing.Any]:
    """Forms the cluster, writes all examples, and returns the value for `contents.json`."""
    first, second, replica = cluster.nodes
    cluster.slotmesh("create", first.address, second.address)
    cluster.slotmesh("add-node", replica.address, "--replica-of", first.node_id())
    cluster.wait_healthy()
    _agree_on_secret(cluster)
    whole.prepare(cluster.nodes, _DATABASES)
    _fill_base(cluster)
    _await_copies(cluster)
    for node in cluster.nodes:
        node.call("BGREWRITEAOF")
        node.await_idle()
    _start_backup(cluster)
    _await_backup(cluster, folder)
    _fill_increment(cluster)
    for words in _SHARED_CHANGES:
        cluster.slotmesh(*words)
    databases = whole.databases(cluster, first)
    indexes = _indexes(cluster, databases)

    def are_dropped() -> bool:
        return all(
            int(node.cluster_info()["cluster_my_whole_database_keys"])
            == sum(len(databases[name]["keys"]) for name in indexes[str(node.port)])
            for node in cluster.nodes
        )

    wait_until(are_dropped, 30, "the former owners have dropped the moved and the deleted keys")
    _await_copies(cluster)
    cluster.slotmesh("backup", "now", "--to", os.path.join(folder, stored.FULL_BACKUP))
    _await_backup(cluster, folder)
    return {
        **stored.contents(cluster.nodes),
        whole.DATABASES: databases,
        whole.INDEXES: indexes,
        graph.ENTRY: graph.COUNT,
        shared.ENTRY: {
            "config": shared.config(first),
            "events": shared.events(cluster),
            "secret": first.call("CONFIG", "GET", "cluster-secret")[1].decode(),
        },
    }


def _stop(cluster: Cluster) -> None:
    """Keeps the replica from taking over, both now and when the files are opened."""
    first, second, replica = cluster.nodes
    replica.stop()
    # The replica's last offset may count pings and backup marks that the primary's file lacks.
    # This write puts the primary ahead, and changes no value.
    _write_whole(first, _PLAIN, {"in base": [["PEXPIREAT", _FAR]]})
    second.stop()
    first.stop()


def record(settings: Settings, folder: str, name: str) -> str:
    """Runs the programs of `settings` in `folder`, and returns the stored cluster's path."""
    cluster = Cluster.of(settings, stored.nodes_in(settings, folder))
    try:
        cluster.start()
        found = _fill(cluster, folder)
        for node in cluster.nodes:
            node.call("SAVE")
        _stop(cluster)
        target = os.path.join(stored.CLUSTERS, name)
        shutil.rmtree(target, ignore_errors=True)
        shutil.copytree(folder, target)
        for node in cluster.nodes:
            os.remove(os.path.join(target, os.path.basename(node.folder), "log"))
    finally:
        cluster.close()
    with open(os.path.join(target, stored.CONTENTS), "w", encoding="utf-8") as file:
        file.write(_text(found) + "\n")
    return target


def _text(value: typing.Any, depth: int = 3) -> str:
    """JSON with a line for each key."""
    if depth == 0 or not isinstance(value, dict) or not value:
        return json.dumps(value, sort_keys=True)
    # The keys of a whole database are one level deeper than those of a node.
    lines = (f"{json.dumps(name)}: {_text(one, depth if name == whole.DATABASES else depth - 1)}"
             for name, one in sorted(value.items()))
    return "{\n" + ",\n".join(lines) + "\n}"
