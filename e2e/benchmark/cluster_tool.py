"""How long `redis-cli --cluster` takes to move slots key by key, on slotmesh and on the peer.

Both clusters run at the same time. Each round runs a task on one cluster and then on the other.
"""

import argparse
import contextlib
import dataclasses
import itertools
import os
import statistics
import time
from collections.abc import Callable, Iterator

from harness import process
from harness.cluster import Cluster
from harness.node import Node
from harness.settings import Settings
from harness.slots import SLOT_COUNT, tag_of_each_slot
from harness.waits import wait_until

_SLOTS = 100  # reshard and rebalance move this many slots.
_BROKEN_SLOTS = 30  # fix repairs this many slots.
_KEYS_PER_SLOT = 60  # A cluster whose slots are all this full has a million keys.
_VALUE = "v" * 100
# Primaries, and replicas of each. One of four nodes has no vote in the ledger.
_SHAPES = ((3, 0), (4, 0), (3, 1))


@dataclasses.dataclass(frozen=True)
class Subject:
    """A formed cluster. `source` owns the lowest slots and `target` the highest."""

    cluster: Cluster
    source: Node
    target: Node

    def timed(self, subcommand: str, *words: object) -> float:
        """Returns the seconds that the subcommand takes. Waits until all nodes know its result."""
        command = ["redis-cli", "--cluster", subcommand, self.source.address, "--cluster-yes"]
        begin = time.monotonic()
        process.run([*command, *words], stdin="yes\n")
        seconds = time.monotonic() - begin
        self.cluster.wait_healthy()
        return seconds

    def timed_move(self, to: Node, count: int, subcommand: str, *words: object) -> float:
        """As `timed`, but raises unless `to` gains `count` slots. redis-cli can fail silently."""
        before = len(self.cluster.slots_of(to))
        seconds = self.timed(subcommand, *words)
        gained = len(self.cluster.slots_of(to)) - before
        if gained < count:
            raise AssertionError(f"{subcommand} gave {to} {gained} slots instead of {count}")
        return seconds

    def reshard(self, source: Node, target: Node, count: int) -> float:
        return self.timed_move(target, count, "reshard", "--cluster-from", source.node_id(),
                               "--cluster-to", target.node_id(), "--cluster-slots", count)


def _reshard(subject: Subject) -> float:
    there = subject.reshard(subject.source, subject.target, _SLOTS)
    back = subject.reshard(subject.target, subject.source, _SLOTS)
    return (there + back) / 2


def _rebalance(subject: Subject) -> float:
    subject.reshard(subject.source, subject.target, _SLOTS)
    # The tool rounds each primary's share.
    return subject.timed_move(subject.source, _SLOTS - 2, "rebalance", "--cluster-threshold", 0.1)


def _fix_open(subject: Subject) -> float:
    source_id, target_id = subject.source.node_id(), subject.target.node_id()
    for slot in subject.cluster.slots_of(subject.source)[:_BROKEN_SLOTS]:
        subject.target.call("CLUSTER", "SETSLOT", slot, "IMPORTING", source_id)
        subject.source.call("CLUSTER", "SETSLOT", slot, "MIGRATING", target_id)
    seconds = subject.timed_move(subject.target, _BROKEN_SLOTS, "fix")
    subject.reshard(subject.target, subject.source, _BROKEN_SLOTS)
    return seconds


def _fix_uncovered(subject: Subject) -> float:
    cluster = subject.cluster
    slots = cluster.slots_of(subject.target)[-_BROKEN_SLOTS:]
    subject.target.call("CLUSTER", "DELSLOTS", *slots)
    for node in cluster.nodes:
        if cluster.settings.kind == "redis" and node is not subject.target:
            # Each of the peer's nodes keeps the old owner until it is told, or hears of the change.
            with node.connect() as connection:
                connection.try_call("CLUSTER", "DELSLOTS", *slots)
    wait_until(lambda: not any(slots[0] in cluster.owners(node) for node in cluster.nodes), 30,
               "no node knows an owner")
    return subject.timed("fix")


def _fill(subject: Subject) -> None:
    tags = tag_of_each_slot()
    for slot in subject.cluster.slots_of(subject.source)[:_SLOTS]:
        pairs = [(f"{{{tags[slot]}}}{i}", _VALUE) for i in range(_KEYS_PER_SLOT)]
        subject.source.call("MSET", *itertools.chain(*pairs))


@contextlib.contextmanager
def _formed(settings: Settings, folder: str, primaries: int, replicas: int) -> Iterator[Subject]:
    cluster = Cluster(settings, folder, primaries * (1 + replicas))
    try:
        cluster.start()
        cluster.form(replicas)

        def linked() -> bool:
            links = [node.info("replication").get("master_link_status") for node in cluster.nodes]
            return links.count("up") == primaries * replicas

        wait_until(linked, 60, "every replica follows its primary")
        owners = cluster.owners()
        yield Subject(cluster, cluster.node_of(owners[0]), cluster.node_of(owners[SLOT_COUNT - 1]))
    finally:
        cluster.close()


def _measure(subjects: list[Subject], rounds: int) -> list[str]:
    def row(name: str, task: Callable[[Subject], float]) -> str:
        turns = [[task(subject) for subject in subjects] for _ in range(rounds)]
        ours, peer = (statistics.median(seconds) for seconds in zip(*turns, strict=True))
        nodes = len(subjects[0].cluster.nodes)
        return f"{nodes:5}  {name:32} {ours * 1000:8.0f} {peer * 1000:8.0f} {ours / peer:6.2f}"

    rows = [row(f"reshard {_SLOTS} empty slots", _reshard)]
    for subject in subjects:
        _fill(subject)
    return [
        *rows,
        row(f"reshard {_SLOTS} slots of {_KEYS_PER_SLOT} keys", _reshard),
        row(f"rebalance {_SLOTS} slots of {_KEYS_PER_SLOT} keys", _rebalance),
        row(f"fix {_BROKEN_SLOTS} open slots of {_KEYS_PER_SLOT} keys", _fix_open),
        row(f"fix {_BROKEN_SLOTS} uncovered slots", _fix_uncovered),
    ]


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    """One line for each cluster size and task: the medians in milliseconds, and their ratio."""
    peer = dataclasses.replace(settings, kind="redis", redis_binary=options.peer)
    lines = ["", f"nodes  {'task':32} {'slotmesh':>8} {'peer':>8} {'ratio':>6}"]
    for primaries, replicas in _SHAPES:
        with contextlib.ExitStack() as stack:
            place = os.path.join(folder, f"{primaries}-{replicas}")
            subjects = [stack.enter_context(_formed(one, place, primaries, replicas))
                        for one in (settings, peer)]
            lines += _measure(subjects, options.rounds)
        print(f"measured {primaries * (1 + replicas)} nodes", flush=True)
    return "\n".join(lines)
