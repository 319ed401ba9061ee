"""What a node of an idle cluster costs: CPU time, wake-ups, memory and threads.

Each cluster has three primaries and three replicas, and no client. The clusters run at the same
time. They are not pinned, because a server may size its thread pools by the cores that it may use.
"""

import argparse
import contextlib
import statistics
import time

from benchmark.comparison import Comparison
from benchmark.contenders import contenders, cpu_seconds, formed
from harness.node import Node
from harness.process import private_bytes
from harness.settings import Settings
from harness.threads import threads_of

# The servers get this long to finish the work of forming, and to return its memory.
SETTLE_SECONDS = 15


def _runs(nodes: list[Node]) -> dict[int, int]:
    """How often the scheduler has run each thread, by its id."""
    return {thread.id: thread.runs for node in nodes for thread in threads_of(node.process.pid)}


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    """The means over the six nodes, measured for --rounds times --seconds."""
    table = Comparison("a node of an idle cluster of six")
    with contextlib.ExitStack() as stack:
        clusters = {name: stack.enter_context(formed(own, folder, 3, replicas=1)).nodes
                    for name, own in contenders(settings, not options.no_peer).items()}
        time.sleep(SETTLE_SECONDS)
        before = {name: (time.monotonic(), cpu_seconds(*nodes), _runs(nodes))
                  for name, nodes in clusters.items()}
        time.sleep(options.rounds * options.seconds)
        for name, nodes in clusters.items():
            begin, cpu, runs_before = before[name]
            node_seconds = (time.monotonic() - begin) * len(nodes)
            table.add("% of a core", name, (cpu_seconds(*nodes) - cpu) / node_seconds * 100)
            runs = _runs(nodes)
            wakeups = sum(count - runs_before.get(thread, 0) for thread, count in runs.items())
            table.add("wake-ups a second", name, wakeups / node_seconds)
            memory = statistics.mean(private_bytes(node.process.pid) for node in nodes)
            table.add("private memory, MB", name, memory / 1e6)
            table.add("threads", name, len(runs) / len(nodes))
    return table.text()
