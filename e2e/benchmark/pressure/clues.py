"""Figures that have no goal, but show where a long wait or a peak of memory comes from."""

import contextlib
import os
import pathlib
from collections.abc import Iterator

from harness.node import Node
from harness.pressure import MB


def _totals(node: Node) -> dict[str, float]:
    # In both servers, the main thread is the engine.
    running, runnable, _ = pathlib.Path(f"/proc/{node.process.pid}/schedstat").read_bytes().split()
    idle, waiting_for_disk = pathlib.Path("/proc/stat").read_bytes().split()[4:6]
    info = node.info("stats", "persistence")
    return {
        "engine on a core, s": int(running) / 1e9,
        "engine without a core, s": int(runnable) / 1e9,
        "idle cores, s": (int(idle) + int(waiting_for_disk)) / os.sysconf("SC_CLK_TCK"),
        "forks": int(info["total_forks"]),
        "spilled, MB": int(info.get("snapshot_spilled_bytes", 0)) / MB,
    }


@contextlib.contextmanager
def gathering(node: Node, clues: dict[str, float]) -> Iterator[None]:
    """Adds the figures of the block to `clues`."""
    before = _totals(node)
    yield
    clues.update({name: total - before[name] for name, total in _totals(node).items()})
