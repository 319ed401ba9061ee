"""Standalone servers, and the measurements that several parts take of them."""

import concurrent.futures
import contextlib
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from benchmark.contenders import cpu_seconds
from benchmark.latency import percentiles
from benchmark.search.corpus import INDEX, Command
from harness.node import Node
from harness.resp import RespError, encode, parse
from harness.settings import Settings

# With its default, RediSearch would cut long queries short.
PATIENT = {"search-timeout": 600_000}
_PIPELINE = 50
_PAUSE_SECONDS = 0.002


@contextlib.contextmanager
def standalone(settings: Settings, folder: str, options: Mapping[str, object]) -> Iterator[Node]:
    node = Node(settings, tempfile.mkdtemp(dir=folder), options, cluster=False)
    try:
        node.start()
        yield node
    finally:
        node.release()


def index_figure(node: Node, name: str) -> int:
    info = node.call("FT.INFO", INDEX)
    return int(info[info.index(name if name in info else name.encode()) + 1])


def settled_cpu_seconds(node: Node) -> float:
    time.sleep(_PAUSE_SECONDS)
    return cpu_seconds(node)


def cost(node: Node, commands: Sequence[Command]) -> tuple[float, list[Any]]:
    """The server's microseconds of CPU a command in pipelines, and the replies."""
    requests = [encode(command) for command in commands]
    raw: list[bytes] = []
    with node.connect() as connection:
        before = settled_cpu_seconds(node)
        for at in range(0, len(requests), _PIPELINE):
            pipeline = requests[at:at + _PIPELINE]
            connection.send_raw(b"".join(pipeline))
            raw.extend(connection.read_raw() for _ in pipeline)
        seconds = settled_cpu_seconds(node) - before
    replies = [parse(reply) for reply in raw]
    if error := next((reply for reply in replies if isinstance(reply, RespError)), None):
        raise error
    return seconds / len(commands) * 1e6, replies


def get_times(node: Node, when: str, work: Callable[[], object]) -> str:
    """Reports how long a GET takes while another thread calls `work`."""
    times: list[float] = []
    with node.connect() as connection, concurrent.futures.ThreadPoolExecutor() as pool:
        working = pool.submit(work)
        while not times or not working.done():
            time.sleep(_PAUSE_SECONDS)
            begin = time.perf_counter()
            connection.call("GET", "missing")
            times.append((time.perf_counter() - begin) * 1000)
        working.result()
    ranks = percentiles(times)
    return f"GET {when}, ms: median {ranks[50]:.2f}, p99 {ranks[99]:.2f}, worst {max(times):.2f}"


def restart(node: Node) -> float:
    """Restarts the node from a new RDB file. Returns the monotonic time of the start."""
    node.call("SAVE")
    node.stop()
    begin = time.monotonic()
    node.start()
    return begin
