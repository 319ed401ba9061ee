"""`e2e/bench --shapes`: bytes of used_memory for each key of data as applications store it."""

import argparse
import dataclasses
import random
import re
import statistics
from collections.abc import Callable, Iterator, Sequence

from benchmark.comparison import Comparison
from benchmark.contenders import OURS, contenders, formed
from benchmark.measure import fill
from harness.node import Node
from harness.pressure import used_memory
from harness.settings import Settings

Words = Sequence[str | int]

_NOW = 1_800_000_000
_MONTH = 30 * 86_400
_TAGS = ("new", "sale", "red", "blue", "eco", "gift", "kids", "sport", "home", "tech", "books")
_FIRST_NAMES = ("Alice", "Mohammed", "Wei", "Sofia", "Jonathan", "Priya", "Lucas", "Ingrid")
_LAST_NAMES = ("Smith", "Garcia", "Nakamura", "Okafor", "Johansson", "Rossi", "Kowalski")
_PLACES = (("Berlin", "Germany"), ("San Francisco", "United States"), ("Osaka", "Japan"),
           ("Manchester", "United Kingdom"), ("Porto Alegre", "Brazil"))


@dataclasses.dataclass(frozen=True)
class Shape:
    title: str
    prefix: str  # Of each key, before a number of seven digits.
    keys: int  # At --size 1.
    command: str
    # The arguments of each element of one key. A string is one element.
    elements: Callable[[random.Random], Sequence[Words]]
    takes_many: bool = True  # False if the command takes only one element.

    def commands(self, keys: int, one_by_one: bool) -> Iterator[Words]:
        chance = random.Random(self.title)
        for number in range(keys):
            # All keys have one slot, so that the tables of 16,384 slots do not count.
            head = (self.command, f"{{{self.prefix}}}{number:07d}")
            elements = self.elements(chance)
            if one_by_one or not self.takes_many:
                yield from ((*head, *element) for element in elements)
            else:
                yield (*head, *(word for element in elements for word in element))


def _text(chance: random.Random, length: int) -> str:
    return chance.randbytes(length // 2).hex()


def _time(chance: random.Random) -> int:
    return _NOW - chance.randrange(_MONTH)


def _ids(chance: random.Random, count: int) -> list[Words]:
    return [(number,) for number in chance.sample(range(10**8, 10**9), count)]


def _timeline(chance: random.Random, count: int) -> list[Words]:
    times = sorted(_time(chance) for _ in range(count))
    return [(time, *member) for time, member in zip(times, _ids(chance, count), strict=True)]


def _counters(chance: random.Random) -> list[Words]:
    return [(item, chance.randrange(10**6)) for item in chance.sample(range(10**5, 10**6), 100)]


def _post(chance: random.Random) -> list[Words]:
    return [("author", chance.randrange(10**8, 10**9)), ("title", _text(chance, 24)),
            ("body", _text(chance, 200)), ("created_at", _time(chance)),
            ("likes", chance.randrange(1000))]


def _profile(chance: random.Random) -> list[Words]:
    first, last = chance.choice(_FIRST_NAMES), chance.choice(_LAST_NAMES)
    city, country = chance.choice(_PLACES)
    day = f"2026-{chance.randint(1, 12):02d}-{chance.randint(1, 28):02d}"
    return [("first_name", first), ("last_name", last),
            ("email", f"{first}.{last}{chance.randrange(100)}@example.com".lower()),
            ("city", city), ("country", country), ("created_at", f"{day}T09:30:00Z")]


def _order(chance: random.Random) -> list[Words]:
    return [("user_id", chance.randrange(10**8, 10**9)), ("item", chance.randrange(10**6)),
            ("quantity", chance.randint(1, 9)), ("price", chance.randrange(100, 50_000)),
            ("status", chance.choice(("new", "paid", "sent"))), ("created", _time(chance)),
            ("shop", chance.randrange(500))]


def _events(chance: random.Random) -> list[Words]:
    start = _time(chance) * 1000
    return [(f"{start + 1500 * i}-0", "type", chance.choice(("view", "click")),
             "item", chance.randrange(10**6)) for i in range(20)]


SHAPES = (
    Shape("list of 50 ids", "feed", 20_000, "RPUSH", lambda c: _ids(c, 50)),
    Shape("set of five tags", "tags", 100_000, "SADD",
          lambda c: [(tag,) for tag in c.sample(_TAGS, 5)]),
    Shape("sorted set of 50 ids", "seen", 10_000, "ZADD", lambda c: _timeline(c, 50)),
    Shape("hash of 100 counters", "views", 5000, "HSET", _counters),
    Shape("set of 40 ids", "likes", 10_000, "SADD", lambda c: _ids(c, 40)),
    Shape("set of 2,000 ids", "fans", 200, "SADD", lambda c: _ids(c, 2000)),
    Shape("string of 3 to 7 kB", "page", 10_000, "SET",
          lambda c: [(_text(c, c.randrange(3000, 7000)),)], takes_many=False),
    Shape("hash with a text of 200 bytes", "post", 50_000, "HSET", _post),
    Shape("counter with an expiry", "rate:api:requests", 100_000, "SET",
          lambda c: [(c.randrange(1000), "EX", 3600)], takes_many=False),
    # Its key is as long as one with a token of 32 characters.
    Shape("session of 300 bytes", "session:" + "t" * 23, 50_000, "SET",
          lambda c: [(_text(c, 300), "EX", 3600)], takes_many=False),
    Shape("record of six texts", "user", 50_000, "HSET", _profile),
    Shape("record of seven, mostly numbers", "order", 50_000, "HSET", _order),
    Shape("sorted set of 2,000 ids", "rank", 200, "ZADD", lambda c: _timeline(c, 2000)),
    Shape("stream of 20 events", "log", 5000, "XADD", _events, takes_many=False),
)


def _bytes_per_key(node: Node, shape: Shape, keys: int, one_by_one: bool) -> float:
    """Leaves the node empty."""
    # A node allocates statistics and buffers when it first runs such a pipeline.
    fill(node.port, shape.commands(1 + keys // 10, one_by_one))
    node.call("FLUSHALL", "SYNC")
    before = used_memory(node)
    fill(node.port, shape.commands(keys, one_by_one))
    grown = used_memory(node) - before
    node.call("FLUSHALL", "SYNC")
    return grown / keys


def _mean_ratio(comparison: Comparison) -> str:
    rows = comparison.medians().values()
    ratios = [row[OURS] / min(peers) for row in rows
              if (peers := [figure for server, figure in row.items() if server != OURS])]
    return f"\nthe geometric mean is {statistics.geometric_mean(ratios):.2f}" if ratios else ""


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    """Measures the shapes whose titles match --filter."""
    chosen = [shape for shape in SHAPES if re.search(options.filter, shape.title)]
    if not chosen:
        raise SystemExit(f"no shape's title matches {options.filter}")
    tables = {False: Comparison("bytes a key, in one command"),
              True: Comparison("bytes a key, one element at a time")}
    for name, own in contenders(settings, not options.no_peer, options.baseline).items():
        with formed(own, folder, 1) as cluster:
            for one_by_one, table in tables.items():
                for shape in chosen:
                    keys = max(1, round(shape.keys * options.size))
                    figure = _bytes_per_key(cluster.nodes[0], shape, keys, one_by_one)
                    table.add(shape.title, name, figure)
    return "\n".join(table.text() + _mean_ratio(table) for table in tables.values())
