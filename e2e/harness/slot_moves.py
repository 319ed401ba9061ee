"""Slots that move as users move them, and data to move with them."""

from typing import Any

from harness import metrics
from harness.node import Node
from harness.slots import hash_slot, tag_of_each_slot
from harness.waits import retry_unless, wait_until

FENCE_HISTOGRAM = "slotmesh_migration_fence_duration_seconds"
BIG_KEY = "{big}hash"
_PAIRS_PER_COMMAND = 500
_MOVE_SECONDS = 300


def preload(cluster, per_slot=5, value_bytes=32):
    """Some keys in every slot, so that moves carry data."""
    tags = tag_of_each_slot()
    for node in cluster.nodes:
        commands = [
            ("SET", f"{{{tags[slot]}}}:{i}", "x" * value_bytes)
            for slot in cluster.slots_of(node)
            for i in range(per_slot)
        ]
        with node.connect(timeout=60) as connection:
            for start in range(0, len(commands), 1000):
                replies = connection.pipeline(commands[start : start + 1000])
                assert all(reply == "OK" for reply in replies), replies[:3]


def migrations(node):
    """GETSLOTMIGRATIONS as a list of dicts of text, the newest first."""
    rows = node.call("CLUSTER", "GETSLOTMIGRATIONS")
    return [{row[i].decode(): _text(row[i + 1]) for i in range(0, len(row), 2)} for row in rows]


def _text(value):
    return value.decode() if isinstance(value, bytes) else value


def begin_move(slot, source, target):
    words = ("SLOTSRANGE", slot, slot, "NODE", target.node_id())
    assert source.call("CLUSTER", "MIGRATESLOTS", *words) == "OK"


def newest_move(node: Node) -> dict[str, Any]:
    """The first row of migrations(). Raises NotYet if the node has none."""
    rows = migrations(node)
    retry_unless(rows, f"{node} lists no move")
    return rows[0]


def await_move(source):
    """Waits until the newest move has ended, and gives its row."""

    def ended():
        newest = newest_move(source)
        return newest if newest["state"] in ("success", "failed", "cancelled") else None

    return wait_until(ended, _MOVE_SECONDS, "the move has ended")


def fenced_seconds(node):
    """For how long writes have waited for moves from this node, summed up."""
    return metrics.total(metrics.fetch(node.metrics_address), FENCE_HISTOGRAM + "_sum")


def fill_big_hash(node, fields):
    """A hash BIG_KEY with so many fields."""
    with node.connect(timeout=300) as connection:
        commands = []
        for start in range(0, fields, _PAIRS_PER_COMMAND):
            numbers = range(start, min(start + _PAIRS_PER_COMMAND, fields))
            pairs = [word for i in numbers for word in (f"field:{i:08}", f"value:{i:010}")]
            commands.append(("HSET", BIG_KEY, *pairs))
            if len(commands) == 100:
                connection.pipeline(commands)
                commands = []
        connection.pipeline(commands)
        assert connection.call("HLEN", BIG_KEY) == fields


def move_big_hash(cluster, source, target, other):
    """Moves its slot and waits until a third node knows."""
    slot = hash_slot(BIG_KEY)
    begin_move(slot, source, target)
    wait_until(lambda: cluster.owners(other)[slot] == target.port, _MOVE_SECONDS, "it has moved")
