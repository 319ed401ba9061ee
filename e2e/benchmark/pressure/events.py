"""The events. Each starts its work, and returns a predicate that is true once that has succeeded.

A predicate raises if the work has failed. The stack ends what lasts as long as the measurement.
"""

import os
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack

from benchmark.pressure.data import INDEX
from benchmark.pressure.shard import Shard
from harness import snapshots
from harness.pressure import harm_to, repeating
from harness.slots import hash_slot
from harness.snapshots import Finished
from harness.watched import ToolProcess

_FULL_SYNCS_MAX = 2
_STUTTER_SECONDS = 0.05
_KEYS_PER_MIGRATE = 200
_MIGRATE_TIMEOUT_MS = 60_000


def _full_sync(shard: Shard, _: ExitStack) -> Finished:
    linked = snapshots.begin_full_sync(shard.primary, shard.spare)

    def finished() -> bool:
        assert harm_to(shard.primary).full_syncs <= _FULL_SYNCS_MAX, "the sync keeps restarting"
        return linked()

    return finished


def _slow_replica(shard: Shard, stack: ExitStack) -> Finished:
    """A full sync to a node that is stopped half of the time."""

    def stutter() -> None:
        shard.spare.process.pause()
        time.sleep(_STUTTER_SECONDS)
        shard.spare.process.resume()

    finished = _full_sync(shard, stack)
    stack.enter_context(repeating(stutter, _STUTTER_SECONDS))
    return finished


def _frozen_replica(shard: Shard, stack: ExitStack) -> Finished:
    stack.enter_context(snapshots.frozen_full_sync(shard.primary))
    return lambda: True


def _key_move(shard: Shard, _: ExitStack) -> Finished:
    """Moves one slot as `valkey-cli --cluster` does. Each call of the predicate moves some keys."""
    source, target, slot = shard.primary, shard.spare, hash_slot(snapshots.MOVED_TAG)
    # Valkey waits for the replica here, and by default fails after 2 s.
    patience = () if shard.ours else ("TIMEOUT", _MIGRATE_TIMEOUT_MS)
    target.call("CLUSTER", "SETSLOT", slot, "IMPORTING", source.node_id())
    source.call("CLUSTER", "SETSLOT", slot, "MIGRATING", target.node_id(), *patience)

    def finished() -> bool:
        if keys := source.call("CLUSTER", "GETKEYSINSLOT", slot, _KEYS_PER_MIGRATE):
            source.call("MIGRATE", target.host, target.port, "", 0, _MIGRATE_TIMEOUT_MS,
                        "KEYS", *keys)
            return False
        for node in (target, source):
            node.call("CLUSTER", "SETSLOT", slot, "NODE", target.node_id(), *patience)
        return True

    return finished


def _backup(shard: Shard, stack: ExitStack) -> Finished:
    """On Valkey, a save stands in for the backup."""
    if not shard.ours:
        return snapshots.begin_save(shard.primary)
    tool = ToolProcess([shard.settings.cli_binary, "--node", shard.primary.address,
                        *(shard.tls.slotmesh_cli() if shard.tls else ()),
                        "backup", "now", "--from-primaries",
                        "--to", os.path.join(shard.folder, "backups")],
                       shard.folder)
    tool.start()
    stack.callback(tool.stop)

    def finished() -> bool:
        assert not tool.exit_code(), f"the backup failed: {tool.log().strip()}"
        return tool.exit_code() == 0

    return finished


def _failover(shard: Shard, _: ExitStack) -> Finished:
    """A planned failover. Every trial ends with a crash anyway."""
    shard.replica.call("CLUSTER", "FAILOVER")
    return lambda: shard.primary.info("replication").get("master_link_status") == "up"


def _report(shard: Shard, stack: ExitStack) -> Finished:
    """A long aggregation with many groups. Valkey has nothing to stand in for it."""
    if not shard.ours:
        return lambda: True
    connection = stack.enter_context(shard.primary.connect())
    reply = stack.enter_context(ThreadPoolExecutor(1)).submit(
        connection.call, "FT.AGGREGATE", INDEX, "*", "GROUPBY", 1, "@user", "REDUCE", "SUM", 1,
        "@n", "AS", "sum", "SORTBY", 2, "@sum", "DESC", "MAX", 2, "TIMEOUT", 0)
    return lambda: reply.done() and bool(reply.result())


EVENTS: dict[str, Callable[[Shard, ExitStack], Finished]] = {
    "none": lambda *_: lambda: True,
    "save": lambda shard, _: snapshots.begin_save(shard.primary),
    "rewrite": lambda shard, _: snapshots.begin_rewrite(shard.primary),
    "full-sync": _full_sync,
    "slow-replica": _slow_replica,
    "frozen-replica": _frozen_replica,
    "atomic-move": lambda shard, _: snapshots.begin_half_move(shard.primary, shard.spare),
    "key-move": _key_move,
    "backup": _backup,
    "failover": _failover,
    "report": _report,
}
