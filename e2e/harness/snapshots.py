"""Starts the work that takes a snapshot, on slotmesh or on Valkey.

Each `begin_` function returns a predicate that is true once the work has succeeded.
"""

import contextlib
from collections.abc import Callable, Iterator

from harness.cluster import FORM_SECONDS
from harness.node import Node
from harness.pressure import harm_to
from harness.slot_moves import migrations
from harness.slots import SLOT_COUNT
from harness.waits import wait_until

Finished = Callable[[], bool]
LAST_MOVED_SLOT = SLOT_COUNT // 2 - 1
MOVED_TAG = "{b}"  # Slot 3300.


def begin_save(node: Node) -> Finished:
    saves = node.info("persistence")["rdb_saves"]
    node.call("BGSAVE", "SCHEDULE")

    def finished() -> bool:
        info = node.info("persistence")
        assert info["rdb_last_bgsave_status"] == "ok", "the save failed"
        # rdb_bgsave_in_progress would also count a full sync that the save has overtaken.
        return info["rdb_saves"] != saves and info["rdb_current_bgsave_time_sec"] == "-1"

    return finished


def begin_rewrite(node: Node) -> Finished:
    node.call("BGREWRITEAOF")

    def finished() -> bool:
        info = node.info("persistence")
        assert info["aof_last_bgrewrite_status"] == "ok", "the rewrite failed"
        return info["aof_rewrite_in_progress"] == info["aof_rewrite_scheduled"] == "0"

    return finished


def _await_known(node: Node, other: Node) -> str:
    """Returns the id of `other` once `node` knows it."""
    name = other.node_id()
    wait_until(lambda: name.encode() in node.call("CLUSTER", "NODES"), FORM_SECONDS,
               f"{node} knows {other}")
    return name


def begin_full_sync(primary: Node, replica: Node) -> Finished:
    if "cluster-enabled" in replica.options:
        replica.call("CLUSTER", "REPLICATE", _await_known(replica, primary))
    else:
        replica.call("REPLICAOF", primary.host, primary.port)
    return lambda: replica.info("replication").get("master_link_status") == "up"


def begin_half_move(source: Node, target: Node) -> Finished:
    """Moves the slots up to LAST_MOVED_SLOT atomically."""
    source.call("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", 0, LAST_MOVED_SLOT,
                "NODE", _await_known(source, target))

    def finished() -> bool:
        move = migrations(source)[0]
        assert move["state"] not in ("failed", "cancelled"), f"the move failed: {move['message']}"
        return move["state"] == "success"

    return finished


@contextlib.contextmanager
def frozen_full_sync(primary: Node) -> Iterator[None]:
    """Requests a full sync on a connection that reads nothing during the block."""
    before = harm_to(primary).full_syncs
    with primary.connect() as connection:
        connection.call("REPLCONF", "capa", "eof")
        connection.send("PSYNC", "?", "-1")
        wait_until(lambda: harm_to(primary).full_syncs > before, 10, "the full sync is accepted")
        yield
