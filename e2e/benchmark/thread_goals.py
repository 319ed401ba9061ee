"""The goals of `e2e/bench --threads`, and its report. benchmark/threads.py measures them."""

import dataclasses
import math
import statistics

# The servers. slotmesh runs several times, so that no measurement follows a change of io-threads.
SINGLE = "slotmesh"
THREADED = "slotmesh-threads"
VALKEY = "valkey"
REDIS = "redis-threads"
# These two have both threads on one core, so that the load generator can keep them busy.
THREADED_ONE_CORE = "slotmesh-one-core"
REDIS_ONE_CORE = "redis-one-core"
ALWAYS_ACTIVE = "slotmesh-always-active"  # Like THREADED_ONE_CORE, without pauses between polls.
BASELINE = "baseline"
BARE = "bare"  # node/net/bare_server_bench.cc: sockets and parser, but no engine.
_LABELS = {
    SINGLE: "slotmesh, 1",
    THREADED: "slotmesh, 2 apart",
    THREADED_ONE_CORE: "slotmesh, 2",
    ALWAYS_ACTIVE: "slotmesh, 2 active",
    VALKEY: "Valkey, 1",
    REDIS: "Redis, 2 apart",
    REDIS_ONE_CORE: "Redis, 2",
    BASELINE: "baseline, 1",
    BARE: "no engine, 1",
}

HASH_ROW = "hash"
_HASH_BYTES_MAX = 190
_ESTIMATED_CORES = 16
# One core runs the engine. One is left to the control thread and the background threads.
_ESTIMATED_IO_THREADS = _ESTIMATED_CORES - 2

# A workload's name and a pipeline depth.
Cell = tuple[str, int]
# Cell -> server -> the figures of each round.
Speeds = dict[Cell, dict[str, list[dict[str, float]]]]


@dataclasses.dataclass(frozen=True)
class Goal:
    """A bound on the ratio of one figure of two servers."""

    row: str  # The name for --rows.
    cell: Cell
    figure: str
    ours: str
    theirs: str
    # A lower bound for requests a second, otherwise an upper bound. None for a mere comparison.
    bound: float | None

    def verdict(self, ratio: float) -> str:
        if self.bound is None:
            return ""
        if self.figure == "rps":
            return _verdict(f"at least {self.bound:g}", ratio >= self.bound)
        return _verdict(f"at most {self.bound:g}", ratio <= self.bound)


def _verdict(bound: str, met: bool) -> str:
    return f"  {bound:20}{'met' if met else 'MISSED'}"


def _goals(
    row: str, cells: list[Cell], figure: str, servers: tuple[str, str], bound: float | None
) -> list[Goal]:
    return [Goal(row, cell, figure, *servers, bound) for cell in cells]


def _cells(tests: str, *pipelines: int) -> list[Cell]:
    return [(test, pipeline) for pipeline in pipelines for test in tests.split()]


_LARGE_GETS = _cells("get100k get1m", 10)
_BASELINE_CELLS = _cells("get set", 1, 16, 100) + _cells("hset", 16, 100) + _cells("set1m", 1)
GOALS = (
    *_goals(
        "engine", _cells("get set", 1, 10), "engine_us", (THREADED_ONE_CORE, REDIS_ONE_CORE), 0.5
    ),
    *_goals("apart", _cells("get set", 1, 10), "engine_us", (THREADED, REDIS), 0.5),
    *_goals("total", _cells("get set", 1), "cpu_us", (THREADED, SINGLE), 1.15),
    *_goals("pauses", _cells("get", 1), "engine_us", (THREADED_ONE_CORE, ALWAYS_ACTIVE), 1.0),
    *_goals("rate", _cells("get set", 1), "rps", (SINGLE, VALKEY), 1.05),
    *_goals("deep", _cells("get set hset", 100), "cpu_us", (SINGLE, VALKEY), 0.4),
    *_goals("shallow", _cells("get set hset", 16), "cpu_us", (SINGLE, VALKEY), 0.65),
    *_goals("large", _LARGE_GETS, "cpu_us", (SINGLE, VALKEY), 1.0),
    *_goals("bare-rate", _cells("get set", 1), "rps", (BARE, VALKEY), None),
    *_goals("bare", _cells("get", 1, 16) + _LARGE_GETS, "cpu_us", (BARE, VALKEY), None),
    *_goals("baseline", _BASELINE_CELLS, "cpu_us", (SINGLE, BASELINE), 1.0),
)
_TITLES = {
    "engine": "us of the engine thread a request, io-threads 2 on one core, beside Redis",
    "apart": "us of the engine thread a request, io-threads 2 on two cores, beside Redis",
    "total": "us of all threads a request, io-threads 2, beside slotmesh with io-threads 1",
    "pauses": "us of the engine thread a request, beside slotmesh with io-threads-always-active",
    "rate": "requests a second, io-threads 1, beside Valkey",
    "deep": "us of all threads a request, io-threads 1, beside Valkey",
    "shallow": "us of all threads a request, io-threads 1, beside Valkey",
    "large": "us of all threads a GET of 100 kB and 1 MB, io-threads 1, beside Valkey",
    "bare-rate": "requests a second of a server without an engine, beside Valkey",
    "bare": "us a request of a server without an engine, beside Valkey",
    "baseline": "us of all threads a request, io-threads 1, beside the build of --baseline",
    HASH_ROW: "bytes of a hash with 10 fields of 8 bytes, beside Valkey",
}
ROWS = tuple(_TITLES)


def _median(speeds: Speeds, cell: Cell, server: str, figure: str) -> float:
    return statistics.median(row[figure] for row in speeds[cell][server])


def _paired_ratio(speeds: Speeds, goal: Goal) -> float:
    """The median of the rounds' own ratios, which cancels slow changes of the machine's speed."""
    pairs = zip(speeds[goal.cell][goal.ours], speeds[goal.cell][goal.theirs], strict=True)
    return statistics.median(ours[goal.figure] / theirs[goal.figure] for ours, theirs in pairs)


def _name(cell: Cell) -> str:
    return f"  {cell[0]:8}{cell[1]:>8}"


def measurements_text(speeds: Speeds) -> str:
    """One line for each cell and server: the medians, and the range of the CPU time."""
    lines = [
        f"  {'test':8}{'pipeline':>8}  {'io-threads':18}{'engine us':>10}{'I/O us':>10}"
        f"{'all us':>10}{'(range)':>22}{'requests/s':>12}{'p50 us':>9}{'load us':>10}"
    ]
    for cell, by_server in speeds.items():
        for server, rounds in by_server.items():
            engine, io, cpu, rps, latency, load = (
                _median(speeds, cell, server, figure)
                for figure in ("engine_us", "io_us", "cpu_us", "rps", "p50_us", "load_us")
            )
            all_us = [row["cpu_us"] for row in rounds]
            spread = f"({min(all_us):.3f} to {max(all_us):.3f})"
            lines.append(
                f"{_name(cell)}  {_LABELS[server]:18}{engine:10.3f}{io:10.3f}{cpu:10.3f}"
                f"{spread:>22}{rps:12.0f}{latency:9.0f}{load:10.3f}"
            )
    return "\n".join(lines)


def goals_text(goals: list[Goal], speeds: Speeds, hash_bytes: dict[str, float]) -> str:
    """One line for each goal: both medians, their ratio, and whether that ratio meets the goal."""
    lines = [
        f"  {'test':8}{'pipeline':>8}{'ours':>12}{'other':>12}{'ratio':>8}{'paired':>8}  goal"
    ]
    row = None
    for goal in goals:
        if goal.row != row:
            row = goal.row
            lines.append(f"{row}: {_TITLES[row]}")
        ours = _median(speeds, goal.cell, goal.ours, goal.figure)
        theirs = _median(speeds, goal.cell, goal.theirs, goal.figure)
        digits = 0 if goal.figure == "rps" else 3
        lines.append(
            f"{_name(goal.cell)}{ours:12.{digits}f}{theirs:12.{digits}f}{ours / theirs:8.2f}"
            f"{_paired_ratio(speeds, goal):8.2f}{goal.verdict(ours / theirs)}"
        )
    if hash_bytes:
        ours, theirs = hash_bytes[SINGLE], hash_bytes[VALKEY]
        lines.append(f"{HASH_ROW}: {_TITLES[HASH_ROW]}")
        lines.append(
            f"{'':18}{ours:12.1f}{theirs:12.1f}{ours / theirs:8.2f}{'':8}"
            + _verdict(f"at most {_HASH_BYTES_MAX} bytes", ours <= _HASH_BYTES_MAX)
        )
    return "\n".join(lines)


def estimate_text(speeds: Speeds) -> str:
    """The rate on a larger machine: that of the engine, or of all I/O threads if it is lower."""
    lines = []
    for cell, by_server in speeds.items():
        for server in (name for name in (THREADED_ONE_CORE, REDIS_ONE_CORE) if name in by_server):
            engine, io = (_median(speeds, cell, server, part) for part in ("engine_us", "io_us"))
            threads = min(_ESTIMATED_IO_THREADS, math.ceil(io / engine))
            limit = "the engine" if io / threads <= engine else "the I/O threads"
            lines.append(
                f"{_name(cell)}  {_LABELS[server].partition(',')[0]:10}"
                f"{1e6 / max(engine, io / threads):12.0f} requests a second"
                f" with io-threads {threads + 1}, limited by {limit}"
            )
    if not lines:
        return ""
    title = (
        f"computed, not measured: {_ESTIMATED_CORES} cores with at most {_ESTIMATED_IO_THREADS} I/O"
        " threads,\nif each thread's time a request stays as above and the clients run elsewhere"
    )
    return "\n".join([title, *lines])
