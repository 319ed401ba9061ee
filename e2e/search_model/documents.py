"""The model's documents, and how hashes and JSON store them."""

import json
import struct
from random import Random
from typing import Any

Command = tuple[object, ...]
Document = dict[str, Any]

# Each index covers the keys that start with its name and a colon.
INDEXES = ("hash", "json")
# The words of a group have the same stem.
WORD_GROUPS = (("run", "runs", "running"), ("river", "rivers"), ("walk", "walked"), ("wall",),
               ("rust",), ("green",), ("café",), ("trust",))
WORDS = [word for group in WORD_GROUPS for word in group]
TAGS = ("red", "reed", "dark blue", "a-b", "x|y", "grün", "42")
KINDS = ("book", "film", "game", "song")
_FIELDS = {
    "tags": "TAG",
    "kind": "TAG INDEXMISSING SORTABLE",
    "price": "NUMERIC INDEXMISSING",
    "rank": "NUMERIC SORTABLE",
    "place": "GEO",
    "title": "TEXT NOSTEM WEIGHT 2",
    "body": "TEXT",
    "vector": "VECTOR FLAT 6 TYPE FLOAT32 DIM 4 DISTANCE_METRIC L2",
}
OPTIONAL_FIELDS = [name for name in _FIELDS if name != "rank"]


def definition(index: str) -> Command:
    schema = []
    for name, options in _FIELDS.items():
        if index == "json":
            schema += ["$.tags[*]" if name == "tags" else f"$.{name}", "AS"]
        schema += [name, *options.split()]
    return ("FT.CREATE", index, "ON", index, "PREFIX", 1, f"{index}:", "SCHEMA", *schema)


def draw_values(random: Random) -> Document:
    """A value for each field. Sums of prices and squared distances are exact in a float."""
    return {
        "tags": random.sample(TAGS, random.randint(1, 3)),
        "kind": random.choice(KINDS),
        "price": random.randint(-40, 40) / 4,
        "rank": random.randrange(50),
        "place": (random.randint(-4, 4), random.randint(46, 54)),
        "title": random.choices(WORDS, k=random.randint(1, 3)),
        "body": random.choices(WORDS, k=random.randint(1, 8)),
        "vector": [random.randint(-5, 5) for _ in range(4)],
    }


def draw_document(random: Random) -> Document:
    return {name: value for name, value in draw_values(random).items()
            if name not in OPTIONAL_FIELDS or random.random() < 0.85}


def blob(vector: list[int]) -> bytes:
    return struct.pack(f"<{len(vector)}f", *vector)


def in_json(name: str, value: Any) -> Any:
    if name == "place":
        return f"{value[0]},{value[1]}"
    if name == "title":
        return ", ".join(value).upper()
    return " ".join(value) if name == "body" else value


def in_hash(name: str, value: Any) -> bytes:
    if name == "vector":
        return blob(value)
    return (", ".join(value).title() if name == "tags" else str(in_json(name, value))).encode()


def is_json(key: str) -> bool:
    return key.startswith("json:")


def set_fields(key: str, fields: Document) -> Command:
    """The command creates the key if necessary, and keeps its other fields."""
    if is_json(key):
        members = {name: in_json(name, value) for name, value in fields.items()}
        return ("JSON.MERGE", key, "$", json.dumps(members))
    return ("HSET", key, *(word for name in fields for word in (name, in_hash(name, fields[name]))))
