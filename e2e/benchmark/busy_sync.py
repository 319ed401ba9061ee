"""The time of a full sync on idle cores, and beside busy processes of normal priority."""

import argparse
import contextlib
import random

from benchmark import measure
from benchmark.comparison import Comparison
from benchmark.contenders import OURS, peer_binaries, pinned
from benchmark.persistence import write_keys
from benchmark.replication import copy_seconds
from harness.process import Process

_BUSY_PER_CORE = 2
_BUSY_LOOP = ("sh", "-c", "while :; do :; done")


def _seconds(
    primary: measure.Server, replica: measure.Server, busy_cores: list[int], folder: str
) -> float:
    """Syncs a new replica beside one busy process for each element of `busy_cores`."""
    with contextlib.ExitStack() as stack:
        replica.start()
        stack.callback(replica.stop)
        for core in busy_cores:
            busy = Process([*pinned(core), *_BUSY_LOOP], folder)
            busy.start()
            stack.callback(busy.kill)
        seconds: float = copy_seconds(primary, replica)
    return seconds


def run(options: argparse.Namespace, ours: str, folder: str) -> str:
    """The medians over the rounds. The primary and the replica have one core each."""
    binaries = {OURS: ours, **({} if options.no_peer else peer_binaries())}
    cases = {
        "on idle cores": [],
        f"beside {_BUSY_PER_CORE} busy processes a core":
            [options.server_core, options.client_core] * _BUSY_PER_CORE,
    }
    noise = random.Random(7).randbytes(1 << 20)
    table = Comparison(f"seconds of a full sync of {options.keys} keys")
    for name, (primary, replica) in measure.pairs(options, binaries, folder).items():
        with contextlib.ExitStack() as stack:
            stack.callback(primary.release)
            stack.callback(replica.release)
            primary.start()
            primary.configure({"repl-diskless-sync-delay": "0"})
            write_keys(primary.port, range(options.keys), noise)
            for _ in range(options.rounds):
                for title, busy_cores in cases.items():
                    table.add(title, name, _seconds(primary, replica, busy_cores, folder))
    return table.text()
