"""p99 and p99.9 at a fixed rate: at rest, and during a save, a full sync and a slot move.

The load is GET and SET in equal parts, on random keys with values of 100 bytes. A latency is that
of a whole pipeline. All servers get the same rate, which is half of the slowest one's peak rate.
The measured node has one core, which its threads and forked children share. A second node is the
replica or the target of the move. It has a third core if there is one. Otherwise it runs on the
load generator's core with the lowest priority.
"""

import argparse
import contextlib
import dataclasses
import itertools
import os
import random
import tempfile
import time
from collections.abc import Callable, Iterator

from benchmark.comparison import Comparison
from benchmark.contenders import REDIS, MeasuredNode, contenders, formed, pinned
from benchmark.latency import percentiles
from benchmark.measure import poll_until
from benchmark.paced_load import PacedLoad
from benchmark.persistence import write_keys
from benchmark.pipelined_load import Load
from harness.cluster import Cluster
from harness.node import Node
from harness.resp import encode
from harness.settings import Settings
from harness.slots import SLOT_COUNT
from harness.waits import wait_until

_PIPELINE = 32
_PEAK_CLIENTS = 4
_VALUE_BYTES = 100
WARM_UP_SECONDS = 0.5
_LAST_MOVED_SLOT = SLOT_COUNT // 2 - 1
# This lets a full sync or a move finish under any load, instead of starting again.
_OPTIONS = {"client-output-buffer-limit": "replica 0 0 0"}


@dataclasses.dataclass(frozen=True)
class Pair:
    server: str
    source: Node  # Owns all slots.
    empty: Node
    rest_seconds: float


def _rest(pair: Pair) -> None:
    time.sleep(pair.rest_seconds)


def save(pair: Pair) -> None:
    pair.source.call("BGSAVE")
    poll_until(lambda: pair.source.info("persistence")["rdb_bgsave_in_progress"] == "0",
               "the save has ended")
    if pair.source.info("persistence")["rdb_last_bgsave_status"] != "ok":
        raise AssertionError(f"{pair.server} failed to save")


def full_sync(pair: Pair) -> None:
    pair.empty.call("CLUSTER", "REPLICATE", pair.source.node_id())
    poll_until(lambda: pair.empty.info("replication").get("master_link_status") == "up",
               "the copy is complete")


def _slot_move(pair: Pair) -> None:
    """Moves half of the slots atomically. The load generator takes MOVED as a reply."""
    if pair.server == REDIS:
        pair.empty.call("CLUSTER", "MIGRATION", "IMPORT", 0, _LAST_MOVED_SLOT)
    else:
        pair.source.call("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", 0, _LAST_MOVED_SLOT,
                         "NODE", pair.empty.node_id())

    def moved() -> bool:
        ranges = pair.source.call("CLUSTER", "SLOTS")
        return sum(last + 1 - first for first, last, owner, *_ in ranges
                   if owner[1] == pair.empty.port) == _LAST_MOVED_SLOT + 1

    poll_until(moved, "the slots have moved")


# Each group needs a new pair, because its last phase uses up the empty node.
_PHASE_GROUPS: tuple[dict[str, Callable[[Pair], None]], ...] = (
    {"at rest": _rest, "save": save, "full sync": full_sync},
    {"slot move": _slot_move},
)


class Bench:
    def __init__(self, options: argparse.Namespace, folder: str) -> None:
        self._options = options
        self._folder = folder
        spare = os.sched_getaffinity(0) - {options.server_core, options.client_core}
        self._second_launcher = (
            pinned(max(spare)) if spare else ["nice", "-n", "19", *pinned(options.client_core)])
        chance = random.Random(7)
        self._noise = chance.randbytes(1 << 20)

        def get_and_set() -> bytes:
            read, written = (f"key:{chance.randrange(options.keys):012d}" for _ in range(2))
            return encode(["GET", read]) + encode(["SET", written, chance.randbytes(_VALUE_BYTES)])

        self.pipelines = [b"".join(get_and_set() for _ in range(_PIPELINE // 2))
                          for _ in range(max(_PEAK_CLIENTS, options.keys // _PIPELINE))]

    @contextlib.contextmanager
    def pair(self, server: str, settings: Settings) -> Iterator[Pair]:
        launcher = pinned(self._options.server_core)
        with (tempfile.TemporaryDirectory(dir=self._folder) as folder,
              formed(settings, folder, 1, 0, launcher, _OPTIONS) as cluster):
            source = cluster.nodes[0]
            empty = MeasuredNode(settings, folder, _OPTIONS, self._second_launcher)
            cluster.nodes.append(empty)
            empty.start()
            _join(cluster)
            write_keys(source.port, range(self._options.keys), self._noise)
            yield Pair(server, source, empty, self._options.seconds)
            if errors := source.info("errorstats").keys() - {"errorstat_MOVED"}:
                raise AssertionError(f"{server} sent error replies: {errors}")

    def peak_rate(self, server: str, settings: Settings) -> float:
        """Pipelines a second, when each client sends its next one as soon as it can."""
        shares = [self.pipelines[client::_PEAK_CLIENTS] for client in range(_PEAK_CLIENTS)]
        with (self.pair(server, settings) as pair,
              contextlib.closing(Load(pair.source.port, shares)) as load):
            load.run(WARM_UP_SECONDS)
            begin = time.monotonic()
            return load.run(self._options.seconds) / (time.monotonic() - begin)


def _join(cluster: Cluster) -> None:
    source, empty = cluster.nodes
    empty.call("CLUSTER", "MEET", source.host, source.port)
    cluster.wait_healthy()
    empty_id = empty.node_id().encode()
    wait_until(lambda: empty_id in source.call("CLUSTER", "NODES"), 20, f"{source} knows {empty}")


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    """The medians over the rounds. The servers take turns in each round."""
    servers = contenders(settings, not options.no_peer)
    bench = Bench(options, folder)
    os.sched_setaffinity(0, {options.client_core})
    rate = min(bench.peak_rate(name, own) for name, own in servers.items()) / 2
    table = Comparison(f"{rate * _PIPELINE:.0f} requests a second, {options.keys} keys")
    for number in range(options.rounds):
        for phases, (name, own) in itertools.product(_PHASE_GROUPS, servers.items()):
            with bench.pair(name, own) as pair:
                for title, phase in phases.items():
                    load = PacedLoad(pair.source.port, bench.pipelines, rate)
                    with contextlib.closing(load):
                        time.sleep(WARM_UP_SECONDS)
                        begin = time.monotonic()
                        phase(pair)
                        seconds = time.monotonic() - begin
                        tails = percentiles(load.finish(begin))
                    for percent in (99, 99.9):
                        table.add(f"{title}: p{percent}, ms", name, tails[percent] * 1000)
                    if phase is not _rest:
                        table.add(f"{title}: seconds", name, seconds)
        print(f"measured round {number + 1}", flush=True)
    return table.text()
