"""What clients feel while slots move: writes that wait, many keys, a busy slot, a big value."""

import argparse
import math
import os
import subprocess
import threading
import time

from harness import metrics
from harness.cluster import Cluster
from harness.node import Node
from harness.process import die_with_parent
from harness.raw_traffic import RawTraffic
from harness.settings import Settings
from harness.slot_moves import (
    BIG_KEY,
    FENCE_HISTOGRAM,
    await_move,
    begin_move,
    fenced_seconds,
    fill_big_hash,
    migrations,
    move_big_hash,
    preload,
)
from harness.slots import hash_slot, tag_of_each_slot
from harness.waits import wait_until

_SLOTS = 5000
_FENCE_SECONDS = 0.05
_KEYS = 1_000_000
_BUSY_TAG = "{busy}"
_BUSY_KEYS = 200_000
_FIELDS = 2_000_000
_FILL = "for i = 1, ARGV[1] do redis.call('SET', KEYS[1] .. i, string.rep('v', 100)) end"


class Probe:
    """Sends PINGs to a node for the duration of a `with` block and keeps the longest wait."""

    def __init__(self, node: Node) -> None:
        self.longest_ms = 0.0
        self._node = node
        self._over = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)

    def _run(self) -> None:
        with self._node.connect() as connection:
            while not self._over.is_set():
                begin = time.monotonic()
                connection.call("PING")
                self.longest_ms = max(self.longest_ms, (time.monotonic() - begin) * 1000)
                time.sleep(0.002)

    def __enter__(self) -> "Probe":
        self._thread.start()
        return self

    def __exit__(self, *unused: object) -> None:
        self._over.set()
        self._thread.join()


def _back_and_forth(cluster: Cluster, rounds: int) -> list[str]:
    """Moves many slots under writes."""
    preload(cluster)
    first, second, _ = cluster.nodes
    traffic = RawTraffic(cluster).start()
    try:
        for _ in range(rounds):
            cluster.reshard(first, second, _SLOTS)
            cluster.reshard(second, first, _SLOTS)
    finally:
        traffic.stop()
    pages = [metrics.fetch(node.metrics_address) for node in cluster.nodes]
    count, share = metrics.share_at_most(pages, FENCE_HISTOGRAM, _FENCE_SECONDS)
    waits = ", ".join(f"p{share * 100:g} {traffic.latency(share) * 1000:.1f} ms"
                      for share in (0.5, 0.99, 0.999, 1))
    fences = (f"{2 * rounds} moves of {_SLOTS} slots: writes to a moving slot waited at most "
              f"{_FENCE_SECONDS * 1000:.0f} ms in {share:.1%} of {count:.0f} cases")
    return [fences, f"all writes meanwhile: {waits}"]


def _many_keys(cluster: Cluster) -> str:
    """Moves all slots of one primary at once, under writes."""
    source, target, _ = cluster.nodes
    slots = cluster.slots_of(source)
    tags = tag_of_each_slot()
    with source.connect() as connection:
        connection.pipeline([("EVAL", _FILL, 1, f"{{{tags[slot]}}}", math.ceil(_KEYS / len(slots)))
                             for slot in slots])
    traffic = RawTraffic(cluster, readers=0).start()
    try:
        words = ("SLOTSRANGE", min(slots), max(slots), "NODE", target.node_id())
        begin = time.monotonic()
        source.call("CLUSTER", "MIGRATESLOTS", *words)
        # await_move would poll only every 0.2 s by the end.
        while (state := migrations(source)[0]["state"]) not in ("success", "failed"):
            time.sleep(0.01)
        seconds = time.monotonic() - begin
    finally:
        traffic.stop()
    return (f"{_KEYS} keys of 100 bytes: {state} after {seconds:.2f} s, the longest write took "
            f"{traffic.latency(1) * 1000:.1f} ms")


def _busy_slot(cluster: Cluster) -> str:
    """Moves a slot that clients write to as fast as they can."""
    slot = hash_slot(_BUSY_TAG)
    source = cluster.node_of(cluster.owners()[slot])
    target = next(node for node in cluster.nodes if node is not source)
    words = ["redis-benchmark", "-p", source.port, "-c", 20, "-P", 32, "-n", 1_000_000_000, "-q",
             "-r", _BUSY_KEYS, "SET", _BUSY_TAG + "__rand_int__", "v" * 100]
    load = subprocess.Popen([str(word) for word in words], stdout=subprocess.DEVNULL,
                            stderr=subprocess.DEVNULL, preexec_fn=die_with_parent)
    try:
        wait_until(lambda: source.call("CLUSTER", "COUNTKEYSINSLOT", slot) > _BUSY_KEYS * 0.9, 60,
                   "its keys are there")
        fenced = fenced_seconds(source)
        commands = int(source.info("stats")["total_commands_processed"])
        time.sleep(1)
        rate = int(source.info("stats")["total_commands_processed"]) - commands
        begin = time.monotonic()
        begin_move(slot, source, target)
        state = await_move(source)["state"]
        seconds = time.monotonic() - begin
    finally:
        load.kill()
        load.wait()
    return (f"a slot with {_BUSY_KEYS} keys and {rate} writes/s: {state} after {seconds:.2f} s, "
            f"writes waited for {(fenced_seconds(source) - fenced) * 1000:.0f} ms")


def _big_value(cluster: Cluster) -> str:
    """Moves a hash that takes long to encode and to load."""
    source = cluster.node_of(cluster.owners()[hash_slot(BIG_KEY)])
    target, other = (node for node in cluster.nodes if node is not source)
    fill_big_hash(source, _FIELDS)
    cluster.wait_healthy()
    probes = [Probe(node) for node in (source, target, other)]
    with probes[0], probes[1], probes[2]:
        begin = time.monotonic()
        move_big_hash(cluster, source, target, other)
        seconds = time.monotonic() - begin
    stood = [f"{probe.longest_ms:.0f}" for probe in probes]
    return (f"a hash of {_FIELDS} fields: {seconds:.1f} s; longest time without an answer: source "
            f"{stood[0]} ms, target {stood[1]}, a third node {stood[2]} (the machine's own noise)")


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    """All of them, one line a figure."""
    lines = []
    for name, measure in (("fences", lambda cluster: _back_and_forth(cluster, options.rounds)),
                          ("many", lambda cluster: [_many_keys(cluster)]),
                          ("busy", lambda cluster: [_busy_slot(cluster)]),
                          ("big", lambda cluster: [_big_value(cluster)])):
        cluster = Cluster(settings, os.path.join(folder, name))
        try:
            cluster.start()
            cluster.form()
            lines += measure(cluster)
        finally:
            cluster.close()
        print(f"measured {name}", flush=True)
    return "\n".join(["", *lines])
