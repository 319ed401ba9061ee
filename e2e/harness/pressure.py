"""Counts what pressure costs a node. The tests and `e2e/bench --pressure` share these measures."""

import contextlib
import dataclasses
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

from harness.node import Node
from harness.process import memory_of
from harness.waits import wait_until

MB = 1 << 20
_REFUSALS = ("OOM", "NOREPLICAS", "MISCONF", "CLUSTERDOWN", "BUSY")


@dataclasses.dataclass(frozen=True)
class Harm:
    evicted_keys: int = 0
    refused_writes: int = 0
    full_syncs: int = 0


def harm_to(*nodes: Node) -> Harm:
    """The nodes' totals since their start, or since CONFIG RESETSTAT."""
    infos = [node.info("stats", "errorstats") for node in nodes]

    def total(field: str) -> int:
        return sum(int(info.get(field, "0").removeprefix("count=")) for info in infos)

    refused = sum(total(f"errorstat_{code}") for code in _REFUSALS)
    return Harm(total("evicted_keys"), refused, total("sync_full"))


def used_memory(node: Node) -> int:
    return int(node.info("memory")["used_memory"])


def limit_memory(node: Node, policy: str, room_bytes: int) -> None:
    """Sets maxmemory `room_bytes` above the memory that counts against it now."""
    info = node.info("memory")
    counted = int(info["used_memory"]) - int(info["mem_not_counted_for_evict"])
    node.call("CONFIG", "SET", "maxmemory-policy", policy, "maxmemory", counted + room_bytes)


def offset_of(node: Node) -> int:
    return int(node.info("replication")["master_repl_offset"])


def lag_bytes(primary: Node, replica: Node) -> int:
    """A lower bound. The primary is asked first, so a delay of the caller adds no lag."""
    return max(0, offset_of(primary) - offset_of(replica))


@contextlib.contextmanager
def repeating(step: Callable[[], object], pause: float = 0) -> Iterator[None]:
    """Repeats `step` in a thread during the block. The block's end raises the step's exception."""
    over = threading.Event()

    def repeat() -> None:
        step()
        while not over.wait(pause):
            step()

    with ThreadPoolExecutor(1) as pool:
        running = pool.submit(repeat)
        try:
            yield
        finally:
            over.set()
        running.result()


@contextlib.contextmanager
def memory_samples(node: Node, pause: float = 0.05) -> Iterator[list[int]]:
    """The summed PSS of the node and its children in bytes, before and during the block."""
    samples: list[int] = []
    with repeating(lambda: samples.append(memory_of(node.process.pid)), pause):
        # A sample locks the node's memory map, which would delay the block's first fork or thread.
        wait_until(lambda: samples, 60, "the first sample is taken", pause=0.002)
        yield samples
