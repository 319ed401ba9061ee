"""Random requests, and the answers that a plain scan of the documents gives."""

import dataclasses
import json
import re
from collections.abc import Callable
from random import Random
from typing import Any

from search_model.documents import (
    WORD_GROUPS,
    Command,
    Document,
    blob,
    draw_values,
    in_hash,
    in_json,
    is_json,
)
from search_model.filters import draw_filter

Documents = dict[str, Document]
_ALL = ("LIMIT", 0, 10_000)
_DEEP_OFFSET = 100  # From here on, a page takes two rounds.


@dataclasses.dataclass
class Query:
    command: str
    arguments: Command  # After the name of the index.
    read: Callable[[Any], object]  # Gives a reply of RESP2 the form of `expected`.
    expected: object
    has_cursor: bool = False  # `read` gets the rows of all reads.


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
    offset, count = random.choice((0, 0, 3, 20, _DEEP_OFFSET)), random.randint(1, 30)
    keys = sorted(key for key in matches if field in matches[key])
    keys.sort(key=lambda key: matches[key][field], reverse=order == "DESC")
    keys += sorted(key for key in matches if field not in matches[key])
    rows = [(key, matches[key]["rank"]) for key in keys[offset:offset + count]]
    arguments = (text, "SORTBY", field, order, "RETURN", 1, "rank", "LIMIT", offset, count)
    return Query("FT.SEARCH", arguments, _numbers_of("rank"), (len(matches), rows))


def _distances(centre: list[int], documents: Documents) -> list[tuple[str, int]]:
    return [(key, sum((a - b) ** 2 for a, b in zip(centre, document["vector"], strict=True)))
            for key, document in documents.items() if "vector" in document]


def _vectors(random: Random, text: str, matches: Documents) -> Query:
    centre = draw_values(random)["vector"]
    rows = sorted(_distances(centre, matches), key=lambda row: (row[1], row[0]))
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


def _cursor(random: Random, text: str, matches: Documents) -> Query:
    arguments = (text, "LOAD", 1, "@__key", "WITHCURSOR", "COUNT", random.choice((7, 50, 1000)))
    return Query("FT.AGGREGATE", arguments, lambda rows: [row[1].decode() for row in rows],
                 sorted(matches), has_cursor=True)


def _frequencies(forms: tuple[str, ...], documents: Documents) -> list[tuple[str, int]]:
    """The scores of DISMAX for a union of these words, without stemming."""
    counts = {key: max(document.get("body", []).count(word) for word in forms)
              for key, document in documents.items()}
    return [(key, count) for key, count in counts.items() if count > 0]


def _hybrid(random: Random, text: str, matches: Documents, documents: Documents) -> Query:
    """`text` filters only the vectors. Shorter keys win ties."""
    forms, centre = random.choice(WORD_GROUPS), draw_values(random)["vector"]
    window, count = random.randint(1, 30), random.randint(1, 30)
    scores: dict[str, float] = {}
    for rows, sign, kept in ((_frequencies(forms, documents), -1, window),
                             (_distances(centre, matches), 1, min(count, window))):
        ranked = sorted((sign * value, len(key), key) for key, value in rows)
        for rank, (*_, key) in enumerate(ranked[:kept], 1):
            scores[key] = scores.get(key, 0) + 1 / (60 + rank)
    unstemmed = "|".join(f'"{word}"' for word in forms)
    arguments = ("SEARCH", f"@body:({unstemmed})", "SCORER", "DISMAX",
                 "VSIM", "@vector", "$centre", "KNN", 2, "K", count, "FILTER", text,
                 "COMBINE", "RRF", 2, "WINDOW", window, *_ALL,
                 "PARAMS", 2, "centre", blob(centre))

    def read(reply: Any) -> object:
        rows = map(pairs, pairs(reply)["results"])
        return [(row["__key"].decode(), row["__score"].decode()) for row in rows]

    keys = sorted(scores, key=lambda key: (-scores[key], len(key), key))
    return Query("FT.HYBRID", arguments, read, [(key, f"{scores[key]:.12g}") for key in keys])


def _highlighted(random: Random, documents: Documents) -> Query:
    forms = random.choice(WORD_GROUPS)
    word = re.compile(rf"\b({'|'.join(forms)})\b")
    rows = {key: (f"#{documents[key]['rank']}",
                  word.sub(r"<b>\1</b>", " ".join(documents[key]["body"])))
            for key, _ in _frequencies(forms, documents)}

    def read(reply: Any) -> object:
        return {key.decode(): (rank.decode(), row[1].decode())
                for key, rank, row in zip(reply[1::3], reply[2::3], reply[3::3], strict=True)}

    arguments = (f"@body:{random.choice(forms)}", "SORTBY", "rank", "WITHSORTKEYS",
                 "RETURN", 1, "body", "HIGHLIGHT", *_ALL)
    return Query("FT.SEARCH", arguments, read, rows)


def _info(documents: Documents) -> Query:
    def read(reply: Any) -> object:
        info = pairs(reply)
        # During a long build, the reply counts only a part of the documents, and says so.
        is_partial = info["indexing"] and info["num_docs"] <= len(documents)
        return len(documents) if is_partial else info["num_docs"]

    return Query("FT.INFO", (), read, len(documents))


def _tag_values(documents: Documents) -> Query:
    tags = {tag.encode() for document in documents.values() for tag in document.get("tags", ())}
    return Query("FT.TAGVALS", ("tags",), sorted, sorted(tags))


def draw_query(random: Random, documents: Documents, timeout_ms: int) -> Query:
    if random.random() < 0.08:
        return random.choice((_info, _tag_values))(documents)
    form = random.choice((_count, _keys, _contents, _page, _vectors, _groups, _computed, _cursor))
    is_hybrid = random.random() < 0.1
    dialect = 2 if form is _vectors or is_hybrid else random.randint(1, 2)
    text, matches = "*", documents
    if random.random() < 0.8:
        text, holds = draw_filter(random, dialect)
        matches = {key: document for key, document in documents.items() if holds(document)}
    if is_hybrid:
        query = _hybrid(random, text, matches, documents)
    elif random.random() < 0.05:
        query = _highlighted(random, documents)
    else:
        query = form(random, text, matches)
    query.arguments += ("DIALECT", dialect, "TIMEOUT", timeout_ms)
    return query
