"""The time that module threads need to take and release the engine's lock many times."""

import statistics
import time

from benchmark.measure import Server
from harness.resp import Connection

# Threads, and how often each takes the lock.
_CASES = ((1, 20000), (8, 5000), (100, 500))
_LOOK_SECONDS = 0.02

Results = dict[tuple[int, int], dict[str, list[float]]]


def _milliseconds(server: Server, threads: int, times: int) -> float:
    with Connection(server.port, timeout=60) as connection:
        connection.call("locks.run", threads, times)
        time.sleep(_LOOK_SECONDS)
        while connection.call("locks.left") > 0:
            time.sleep(_LOOK_SECONDS)
        return float(connection.call("locks.micros")) / 1000


def run(servers: list[Server], rounds: int) -> Results:
    """Starts the servers and measures them in turns. Returns the milliseconds of each round."""
    results: Results = {case: {server.name: [] for server in servers} for case in _CASES}
    try:
        for server in servers:
            server.start()
        for case, cell in results.items():
            for number in range(rounds):
                for server in servers if number % 2 == 0 else reversed(servers):
                    cell[server.name].append(_milliseconds(server, *case))
    finally:
        for server in servers:
            server.release()
    return results


def text(title: str, results: Results) -> str:
    lines = ["", f"the module lock {title}: median milliseconds, and ratios of paired rounds"]
    for (threads, times), cell in results.items():
        line = f"{threads:>4} threads x {times:<6}"
        line += "".join(f"{name:>10}{statistics.median(ms):>8.2f}" for name, ms in cell.items())
        if "peer" in cell:
            pairs = zip(cell["slotmesh"], cell["peer"], strict=True)
            ratios = [ours / theirs for ours, theirs in pairs]
            line += f"{statistics.median(ratios):>8.2f} x  ({min(ratios):.2f} to {max(ratios):.2f})"
        lines.append(line)
    return "\n".join(lines)
