"""The situations through which each kind of server is led. Each function starts its own nodes."""

import time

from harness.cluster import Cluster
from harness.slots import hash_slot
from harness.waits import wait_until
from module_events.recorded import RecordedNode, Recording

_END_OF_DEPARTURE = {"slotmesh": "trim end", "valkey": "notify del", "redis": "trim background"}
# The peers abandon a manual failover after five seconds. An earlier request would restart it.
_FAILOVER_RETRY_SECONDS = 7


def _fill(node: RecordedNode) -> None:
    """One key in each database, so that their order in a file is defined."""
    with node.connect() as connection:
        connection.pipeline([("recorder.set", "k"), ("SELECT", 1), ("SET", "s", 1)])
        connection.pipeline([("SELECT", 3), ("recorder.set", "m")])
    node.take_lines()


def commands(recording: Recording) -> None:
    node = recording.start()
    recording.keep("start", node)
    steps = {
        "set": ["SELECT 3", "recorder.set k", "SET s 1", "recorder.set k"],
        "copy": ["COPY k c", "COPY k c REPLACE"],
        "rename": ["RENAME c d", "RENAME d s"],
        "move": ["MOVE s 1", "SELECT 3"],
        "overwrite": ["recorder.set o", "SET o 1"],
        "delete": ["recorder.set d", "DEL d o"],
        "transaction": ["MULTI", "recorder.set t", "UNLINK t", "EXEC"],
        "swap": ["SWAPDB 1 2"],
        "flush": ["SELECT 3", "FLUSHDB SYNC"],
        "flush in the background": ["SELECT 2", "FLUSHDB ASYNC"],
        "flush all": ["recorder.set k", "FLUSHALL SYNC"],
        "expiry at a read": ["DEBUG SET-ACTIVE-EXPIRE 0", "recorder.set e", "PEXPIRE e 1"],
    }
    with node.connect() as connection:
        for situation, lines in steps.items():
            for line in lines:
                connection.call(*line.split())
            if situation == "expiry at a read":
                wait_until(lambda: not connection.call("EXISTS", "e"), 5, "the key has expired")
            recording.keep(situation, node)
        connection.pipeline([("recorder.set", "e"), ("PEXPIRE", "e", 1)])
        connection.call("DEBUG", "SET-ACTIVE-EXPIRE", 1)
        node.await_line("notify expired")
        recording.keep("expiry", node)
        connection.call("recorder.set", "v")
        connection.call("CONFIG", "SET", "maxmemory-policy", "allkeys-random", "maxmemory", 1)
        connection.call("PING")
        node.await_line("notify evicted")
        connection.call("CONFIG", "SET", "maxmemory", 0)
        recording.keep("eviction", node)
    node.call("recorder.fork")
    node.await_line("fork died")
    recording.keep("fork", node)


def _keep_with_child(recording: Recording, situation: str, node: RecordedNode) -> None:
    node.await_line("fork died")
    node.await_idle()
    recording.keep(situation, node)


def _restart(recording: Recording, situation: str, node: RecordedNode) -> None:
    node.kill()
    node.start()
    recording.keep(situation, node)


def files(recording: Recording) -> None:
    node = recording.start()
    _fill(node)
    node.call("SAVE")
    recording.keep("save", node)
    node.call("BGSAVE")
    _keep_with_child(recording, "background save", node)
    _restart(recording, "load", node)
    node.call("DEBUG", "RELOAD")
    recording.keep("reload", node)
    node.call("RESTORE", "r", 0, node.call("DUMP", "k"))
    node.call("DEL", "r")
    recording.keep("dump and restore", node)
    node.options["appendonly"] = "yes"
    node.call("CONFIG", "SET", "appendonly", "yes", "appendfsync", "always")
    _keep_with_child(recording, "rewrite", node)
    node.call("recorder.set", "a")
    node.call("DEL", "a")
    node.take_lines()
    _restart(recording, "load of the append-only files", node)
    node.call("CONFIG", "SET", "aof-use-rdb-preamble", "no")
    node.call("BGREWRITEAOF")
    _keep_with_child(recording, "rewrite as commands", node)
    node.call("CONFIG", "SET", "save", "3600 1")
    node.stop()
    recording.keep("shutdown", node)


def _await_link(replica: RecordedNode, primary: RecordedNode) -> None:
    replica.await_line("link up")
    primary.await_line("replica online")


def replication(recording: Recording) -> None:
    primary = recording.start()
    _fill(primary)
    for load in ("disabled", "swapdb"):
        replica = recording.start()
        replica.call("CONFIG", "SET", "repl-diskless-load", load)
        replica.call("recorder.set", "old")
        replica.take_lines()
        replica.call("REPLICAOF", primary.host, primary.port)
        _await_link(replica, primary)
        _keep_with_child(recording, f"full sync {load}, primary", primary)
        recording.keep(f"full sync {load}, replica", replica)
        if load == "disabled":
            replica.kill()
            primary.await_line("replica offline")
            recording.keep("replica dies", primary)
    with primary.connect() as connection:
        transaction = ("MULTI", "DEL n", "SET n 1", "EXEC")
        for line in ("SELECT 3", "recorder.set n", *transaction, "FLUSHDB SYNC"):
            connection.call(*line.split())
    primary.take_lines()
    replica.await_line("flush end")
    recording.keep("stream", replica)
    primary.call("FAILOVER")
    _await_link(primary, replica)
    recording.keep("failover, old primary", primary)
    recording.keep("failover, new primary", replica)


def _form(recording: Recording) -> tuple[RecordedNode, RecordedNode, RecordedNode]:
    """A primary with all slots, an empty primary, and the first one's replica."""
    nodes = first, second, replica = [recording.start(cluster=True) for _ in range(3)]
    first.call("CLUSTER", "ADDSLOTSRANGE", 1, 16383)
    second.call("CLUSTER", "ADDSLOTS", 0)
    for node in (second, replica):
        node.call("CLUSTER", "MEET", first.host, first.port)
    Cluster.of(recording.settings, nodes).wait_healthy()
    wait_until(lambda: replica.call("CLUSTER", "REPLICATE", first.node_id()), 30, "it replicates")
    _await_link(replica, first)
    first.await_line("fork died")
    first.call("recorder.set", "k")
    replica.await_line("command set")
    for node in nodes:
        node.take_lines()
    return first, second, replica


def _fail_over(recording: Recording, replica: RecordedNode) -> None:
    """A peer gives up if a node stalls, and is asked again. slotmesh gets only one request."""
    if recording.kind == "slotmesh":
        replica.call("CLUSTER", "FAILOVER")
        return
    retry_at = 0.0

    def promoted() -> bool:
        nonlocal retry_at
        if time.monotonic() >= retry_at:
            retry_at = time.monotonic() + _FAILOVER_RETRY_SECONDS
            replica.call("CLUSTER", "FAILOVER")
        return bool(replica.info("replication")["role"] == "master")

    wait_until(promoted, 30, f"{replica} is a primary")


def cluster(recording: Recording) -> None:
    first, second, replica = nodes = _form(recording)
    slot = hash_slot("k")
    if recording.kind == "redis":
        second.call("CLUSTER", "MIGRATION", "IMPORT", slot, slot)
    else:
        first.call("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", slot, slot, "NODE", second.node_id())
    second.await_line("move imported")
    first.await_line("move exported")
    for node in (first, replica):
        node.await_line(_END_OF_DEPARTURE[recording.kind])
    if recording.kind == "slotmesh":
        second.await_line("notify restore")
    _keep_with_child(recording, "atomic move, source", first)
    # The peers may notice the end of their child before or after the move's end.
    lines = recording.logs["atomic move, source"]
    lines[:] = [line.removesuffix(" has-child") for line in lines if "fork died" not in line]
    recording.keep("atomic move, replica of the source", replica)
    recording.keep("atomic move, target", second)
    Cluster.of(recording.settings, list(nodes)).wait_healthy()

    first.call("CLUSTER", "SETSLOT", slot, "IMPORTING", second.node_id())
    second.call("CLUSTER", "SETSLOT", slot, "MIGRATING", first.node_id())
    second.call("MIGRATE", first.host, first.port, "k", 0, 60_000)
    for node in (first, second):
        node.call("CLUSTER", "SETSLOT", slot, "NODE", first.node_id())
    replica.await_line("notify restore")
    recording.keep("move by key, source", second)
    recording.keep("move by key, target", first)
    recording.keep("move by key, replica of the target", replica)
    Cluster.of(recording.settings, list(nodes)).wait_healthy()

    _fail_over(recording, replica)
    _await_link(first, replica)
    recording.keep("cluster failover, old primary", first)
    recording.keep("cluster failover, new primary", replica)
