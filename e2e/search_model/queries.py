"""Random requests, and the answers that a plain scan of the documents gives."""

import dataclasses
import json
from collections.abc import Callable
from random import Random
from typing import Any

from search_model.documents import Command, Document, blob, draw_values, in_hash, in_json, is_json
from search_model.filters import draw_filter

Documents = dict[str, Document]
_ALL = ("LIMIT", 0, 10_000)


@dataclasses.dataclass
class Query:
    command: str
    arguments: Command  # After the name of the index.
    read: Callable[[Any], object]  # Gives a reply of RESP2 the form of `expected`.
    expected: object


def pairs(words: list[Any]) -> dict[str, Any]:
    names = [name.decode() if isinstance(name, bytes) else name for name in words[::2]]
    return dict(zip(names, words[1::2], strict=True))


def _numbers_of(field: str) -> Callable[[Any], object]:
    return lambda reply: (reply[0], [(key.decode(), float(pairs(row)[field]))
                                     for key, row in zip(reply[1::2], reply[2::2], strict=True)])


def _count(_random: Random, text: str, matches: Documents) -> Query:
    return Query("FT.SEARCH", (text, "LIMIT", 0, 0), list, [len(matches)])


def _keys(_random: Random, text: str, matches: Documents) -> Query:
    return Query("FT.SEARCH", (text, "NOCONTENT", *_ALL),
                 lambda reply: (reply[0], sorted(key.decode() for key in reply[1:])),
                 (len(matches), sorted(matches)))


def _contents(_random: Random, text: str, matches: Documents) -> Query:
    def read(reply: Any) -> object:
        return reply[0], {key: json.loads(pairs(row)["$"]) if is_json(key) else pairs(row)
                          for key, row in pairs(reply[1:]).items()}

    stored = {key: {name: (in_json if is_json(key) else in_hash)(name, value)
                    for name, value in document.items()} for key, document in matches.items()}
    return Query("FT.SEARCH", (text, *_ALL), read, (len(matches), stored))


def _page(random: Random, text: str, matches: Documents) -> Query:
    """Documents without the field come last, and ties are in the order of their keys."""
    field, order = random.choice(("rank", "price", "kind")), random.choice(("ASC", "DESC"))
    offset, count = random.choice((0, 0, 3, 20)), random.randint(1, 30)
    keys = sorted(key for key in matches if field in matches[key])
    keys.sort(key=lambda key: matches[key][field], reverse=order == "DESC")
    keys += sorted(key for key in matches if field not in matches[key])
    rows = [(key, matches[key]["rank"]) for key in keys[offset:offset + count]]
    arguments = (text, "SORTBY", field, order, "RETURN", 1, "rank", "LIMIT", offset, count)
    return Query("FT.SEARCH", arguments, _numbers_of("rank"), (len(matches), rows))


def _vectors(random: Random, text: str, matches: Documents) -> Query:
    centre = draw_values(random)["vector"]
    rows = [(key, sum((a - b) ** 2 for a, b in zip(centre, document["vector"], strict=True)))
            for key, document in matches.items() if "vector" in document]
    rows.sort(key=lambda row: (row[1], row[0]))
    if random.random() < 0.5:
        bound = random.randint(1, 20)
        text, rows = f"({text})=>[KNN $bound @vector $centre AS distance]", rows[:bound]
    else:
        bound = random.randint(10, 80)
        near = "@vector:[VECTOR_RANGE $bound $centre]=>{$YIELD_DISTANCE_AS: distance}"
        text = near if text == "*" else f"({text}) {near}"
        rows = [row for row in rows if row[1] <= bound]
    arguments = (text, "SORTBY", "distance", "RETURN", 1, "distance", *_ALL,
                 "PARAMS", 4, "bound", bound, "centre", blob(centre))
    return Query("FT.SEARCH", arguments, _numbers_of("distance"), (len(rows), rows))


def _groups(_random: Random, text: str, matches: Documents) -> Query:
    reducers: dict[str, Callable[[list[int]], float]] = {
        "COUNT": len, "SUM": sum, "MIN": min, "MAX": max,
        "AVG": lambda ranks: sum(ranks) / len(ranks),
        "COUNT_DISTINCT": lambda ranks: len(set(ranks)),
    }
    groups: dict[str, list[int]] = {}
    for document in matches.values():
        groups.setdefault(document.get("kind", ""), []).append(document["rank"])
    arguments: Command = (text, "GROUPBY", 1, "@kind")
    for name in reducers:
        operands: Command = () if name == "COUNT" else ("@rank",)
        arguments += ("REDUCE", name, len(operands), *operands, "AS", name)

    def read(reply: Any) -> object:
        return sorted(((row["kind"] or b"").decode(),
                       [round(float(row[name]), 6) for name in reducers])
                      for row in map(pairs, reply[1:]))

    return Query("FT.AGGREGATE", arguments, read, sorted(
        (kind, [round(reduce(ranks), 6) for reduce in reducers.values()])
        for kind, ranks in groups.items()))


def _computed(random: Random, text: str, matches: Documents) -> Query:
    least, count = random.randrange(60), random.randint(1, 30)
    rows = [(document["rank"] * 2 + 1, key) for key, document in matches.items()]
    arguments = (text, "LOAD", 2, "@__key", "@rank", "APPLY", "@rank * 2 + 1", "AS", "odd",
                 "FILTER", f"@odd >= {least}", "SORTBY", 4, "@odd", "ASC", "@__key", "ASC",
                 "LIMIT", 0, count)

    def read(reply: Any) -> object:
        return [(int(row["odd"]), row["__key"].decode()) for row in map(pairs, reply[1:])]

    return Query("FT.AGGREGATE", arguments, read,
                 sorted(row for row in rows if row[0] >= least)[:count])


def draw_query(random: Random, documents: Documents, timeout_ms: int) -> Query:
    if random.random() < 0.05:
        return Query("FT.INFO", (), lambda reply: pairs(reply)["num_docs"], len(documents))
    form = random.choice((_count, _keys, _contents, _page, _vectors, _groups, _computed))
    dialect = 2 if form is _vectors else random.randint(1, 2)
    text = "*"
    if random.random() < 0.8:
        text, holds = draw_filter(random, dialect)
        documents = {key: document for key, document in documents.items() if holds(document)}
    query = form(random, text, documents)
    query.arguments += ("DIALECT", dialect, "TIMEOUT", timeout_ms)
    return query
