"""An import from a standalone Valkey into one shard: its first copy, its proof and its pacing."""

import argparse
import collections
import contextlib
import dataclasses
import os
import statistics
import time
from collections.abc import Iterator

from benchmark.contenders import formed
from harness import process
from harness.copies import READY, RunningCopy, dump_seconds, fill_sorted_set, writing
from harness.node import Node
from harness.settings import Settings
from harness.valkey import as_valkey

Figures = Iterator[tuple[str, float]]
_COPY_SECONDS = 600
_MEMBERS_MAX = 1_000_000
_BUSY_TURNS = 30  # The busy key is watched for this many times --seconds.


@contextlib.contextmanager
def _sides(settings: Settings, folder: str) -> Iterator[tuple[Node, list[str]]]:
    """The empty source, and the tool's arguments for both sides."""
    source = Node(as_valkey(settings), folder, {"enable-debug-command": "yes"}, cluster=False)
    try:
        source.start()
        with formed(settings, folder, 1) as cluster:
            yield source, [source.address, "--node", cluster.nodes[0].address]
    finally:
        source.release()


def _timed(settings: Settings, *words: str) -> float:
    begin = time.monotonic()
    process.run([settings.cli_binary, *words], timeout=_COPY_SECONDS)
    return time.monotonic() - begin


def _small_keys(keys: int, settings: Settings, folder: str, proves: bool) -> Figures:
    with _sides(settings, folder) as (source, sides):
        source.call("DEBUG", "POPULATE", keys, "key", 100)
        copy = _timed(settings, "import", *sides, "--once")
        yield "the first copy, s", copy
        if not proves:
            return
        yield "compare, to the first copy", _timed(settings, "compare", *sides) / copy
        script = "for i = 1, 100 do redis.call('APPEND', redis.call('RANDOMKEY'), 'x') end"
        tool = RunningCopy(settings, folder, "import", *sides, "--mirror", "--verify")
        with writing(source, "EVAL", script, 0, pause=0.02):
            tool.await_text(READY, _COPY_SECONDS)
        begin = time.monotonic()
        if tool.stop() != 0:
            raise AssertionError(tool.log())
        yield "the end with --verify, after 5,000 writes a second, s", time.monotonic() - begin


def _busy_key(options: argparse.Namespace, settings: Settings, folder: str) -> Figures:
    with _sides(settings, folder) as (source, sides):
        fill_sorted_set(source, "board", min(options.keys, _MEMBERS_MAX))
        tool = RunningCopy(settings, folder, "import", *sides)
        tool.await_text("following")
        with writing(source, "ZINCRBY", "board", 1, "player", pause=0.1):
            before, begin = dump_seconds(source), time.monotonic()
            time.sleep(_BUSY_TURNS * options.seconds)
            share = (dump_seconds(source) - before) / (time.monotonic() - begin)
        tool.stop()
        yield "a large busy key: the source's time in DUMP, %", 100 * share


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    tools = {"": settings}
    if options.baseline:
        earlier = os.path.realpath(options.baseline)
        tools["baseline: "] = dataclasses.replace(settings, cli_binary=earlier)
    rows: dict[str, list[float]] = collections.defaultdict(list)
    for _ in range(options.rounds):
        for prefix, tool in tools.items():
            for row, figure in (*_small_keys(options.keys, tool, folder, proves=tool is settings),
                                *_busy_key(options, tool, folder)):
                rows[prefix + row].append(figure)
    return "\n".join(f"{row}: median {statistics.median(figures):.2f}, from {min(figures):.2f} to "
                     f"{max(figures):.2f}" for row, figures in rows.items())
