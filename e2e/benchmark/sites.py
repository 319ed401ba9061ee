"""What clients feel while the primaries change sites, and how soon a lost site is replaced."""

import argparse
import contextlib
import itertools
import os
import re
import statistics
import time
from collections.abc import Iterator

from harness import network
from harness.settings import Settings
from harness.shard_writers import ShardWriters
from harness.sites import FORCE, SECONDS, Sites
from harness.waits import wait_until

_TIMEOUT_MS = 3000
_ROUND_TRIPS_MS = (2, 80)
_VOTES = ("aaa", "aaabb")


@contextlib.contextmanager
def _formed(settings: Settings, folder: str, round_trip_ms: int, votes: str,
            mode: str) -> Iterator[Sites]:
    with contextlib.ExitStack() as stack:
        sites = Sites(stack, settings, folder, round_trip_ms, {
            "cluster-node-timeout": _TIMEOUT_MS, "cluster-voters": len(votes), "write-safety": mode,
        })
        sites.form_with_standbys(copies_at_a=2)
        wait_until(lambda: sites.votes() == votes, SECONDS, "the votes have settled")
        yield sites


def _spread(seconds: list[float]) -> str:
    return f"{statistics.median(seconds):.2f} s (median), {max(seconds):.2f} s (most)"


def _switches(settings: Settings, folder: str, round_trip_ms: int, votes: str, rounds: int) -> str:
    pauses, durations = [], []
    with (_formed(settings, folder, round_trip_ms, votes, "synced") as sites,
          ShardWriters([*sites.nodes]) as writers):
        for site in itertools.islice(itertools.cycle("ba"), rounds):
            begin = time.monotonic()
            durations.append(sites.switch_to(site)["seconds"])
            sites.await_copies()
            writers.await_writes()
            pauses.append(writers.longest_pause(begin))
    errors = writers.errors()
    return (f"{writers.lost()} of {writers.acknowledged()} synced writes lost, "
            f"{errors.pop('CLUSTERDOWN', 0)} CLUSTERDOWN, other errors {dict(errors) or 0}; "
            f"longest pause {_spread(pauses)}; the command {_spread(durations)}")


def _losses(settings: Settings, folder: str, round_trip_ms: int, votes: str, rounds: int) -> str:
    durations = []
    for _ in range(rounds):
        with _formed(settings, folder, round_trip_ms, votes, "async") as sites:
            writers = ShardWriters([*sites.at("b")])
            sites.lose("a")
            begin = time.monotonic()
            sites.switch_to("b", *FORCE)
            with writers:
                durations.append(time.monotonic() - begin)
    return f"from the command to writes on all shards {_spread(durations)}"


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    """Prints one line for each case whose name matches --filter."""
    network.join()
    measures = {"switch": _switches, "loss": _losses}
    for kind, round_trip_ms, votes in itertools.product(measures, _ROUND_TRIPS_MS, _VOTES):
        name = f"{kind}-{round_trip_ms}ms-{len(votes)}-voters"
        if re.search(options.filter, name):
            place = os.path.join(folder, name)
            result = measures[kind](settings, place, round_trip_ms, votes, options.rounds)
            print(f"{name}: {result}", flush=True)
    return (f"{options.rounds} rounds each; three shards on six nodes and three standbys; "
            f"node timeout {_TIMEOUT_MS} ms")
