"""`e2e/bench --documents`: bytes of used_memory for each JSON document, with its key."""

import argparse
import json
import random
import struct

from benchmark.comparison import Comparison
from benchmark.contenders import contenders, formed, module_options
from benchmark.measure import fill
from harness.pressure import used_memory
from harness.settings import Settings

RECORD_BYTES = 177
_DIMENSIONS = 768
_CITIES = ("Berlin", "London", "Madrid", "Lisbon", "Vienna")


def record(number: int) -> str:
    """An object of ten members, whose text has RECORD_BYTES for a number below 900,000.

    Each record has its own name and address, because RedisJSON stores equal strings only once.
    """
    return json.dumps({
        "id": 100_000 + number,
        "name": f"User-{number:06d}",
        "email": f"user{number:06d}@example.com",
        "age": 20 + number % 60,
        "active": True,
        "score": 10.5 + number % 80,
        "city": _CITIES[number % len(_CITIES)],
        "tags": ["new", "pro"],
        "visits": 10 + number % 90,
        "created_utc": 1_700_000_000 + number,
    }, separators=(",", ":"))


def embedding(number: int) -> str:
    """An array of float32 values, each with all the digits of the equal double."""
    chance, layout = random.Random(number), struct.Struct(f"{_DIMENSIONS}f")
    narrow = layout.pack(*(chance.uniform(-1, 1) for _ in range(_DIMENSIONS)))
    return json.dumps(layout.unpack(narrow), separators=(",", ":"))


# The function that makes a document, and the number of keys at --size 1.
_KINDS = {
    f"record of {RECORD_BYTES} bytes": (record, 200_000),
    f"{_DIMENSIONS} float32 values": (embedding, 2000),
}


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    """Leaves out the peers that have no JSON module."""
    comparison = Comparison("bytes a document")
    for name, own in contenders(settings, not options.no_peer, options.baseline).items():
        for title, (make, keys) in _KINDS.items():
            with formed(own, folder, 1, options=module_options(options, name, folder)) as cluster:
                (node,) = cluster.nodes
                if node.call("COMMAND", "INFO", "JSON.SET") == [None]:
                    break
                count, before = max(1, round(keys * options.size)), used_memory(node)
                # All keys have one slot, so that the tables of 16,384 slots do not count.
                fill(node.port, (("JSON.SET", f"{{d}}{i:07d}", "$", make(i)) for i in range(count)))
                comparison.add(title, name, (used_memory(node) - before) / count)
    return comparison.text()
