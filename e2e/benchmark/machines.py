"""How long three hosts take to become a cluster, and what clients feel while a machine stops."""

import argparse
import contextlib
import itertools
import statistics
import time

from harness import network
from harness.machines import Machines
from harness.settings import Settings
from harness.shard_writers import ShardWriters

_NODES = 4
# Outlasts the leases that the stopped machine has granted, and the replacement of its voters.
_DOWN_SECONDS = 5


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    network.join()
    with contextlib.closing(Machines(settings, folder, 3)) as machines:
        begin = time.monotonic()
        machines.form(_NODES)
        print(f"three hosts with {_NODES} nodes each: {time.monotonic() - begin:.1f} s", flush=True)
        pauses = []
        with ShardWriters(machines.members()) as writers:
            for host in itertools.islice(itertools.cycle(machines.hosts), options.rounds):
                machines.await_findings("primaries-uneven")
                begin = time.monotonic()
                machines.machine(host, "stop")
                time.sleep(_DOWN_SECONDS)
                writers.await_writes()
                machines.machine(host, "up")
                pauses.append(writers.longest_pause(begin))
    return (f"{options.rounds} stops: {writers.lost()} of {writers.acknowledged()} synced writes "
            f"lost, errors {dict(writers.errors()) or 0}; longest pause "
            f"{statistics.median(pauses):.2f} s (median), {writers.longest_pause():.2f} s (most)")
