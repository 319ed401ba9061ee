"""Random query expressions that mean the same in both dialects, each with its predicate."""

import math
import re
from collections.abc import Callable
from random import Random

from search_model.documents import KINDS, TAGS, WORD_GROUPS, WORDS, Document, draw_values

Filter = tuple[str, Callable[[Document], bool]]
_EARTH_RADIUS_KM = 6372.8


def _tags(random: Random) -> Filter:
    tags = random.sample(TAGS, random.randint(1, 3))
    text = " | ".join(re.sub(r"\W", r"\\\g<0>", tag) for tag in tags)
    return f"@tags:{{{text}}}", lambda document: bool({*tags} & {*document.get("tags", ())})


def _kind(random: Random) -> Filter:
    kind = random.choice(KINDS)
    text = random.choice((kind, kind.upper(), f"{kind[:2]}*"))
    return f"@kind:{{{text}}}", lambda document: document.get("kind") == kind


def _missing(random: Random) -> Filter:
    field = random.choice(("kind", "price"))
    return f"ismissing(@{field})", lambda document: field not in document


def _numbers(random: Random) -> Filter:
    field = random.choice(("price", "rank"))
    bounds = [-math.inf, math.inf, *(draw_values(random)[field] for _ in range(3))]
    low, high = sorted(random.sample(bounds, 2))
    excluded = [bound for bound in (low, high) if random.random() < 0.3]
    text = " ".join(f"({bound}" if bound in excluded else str(bound) for bound in (low, high))
    return f"@{field}:[{text}]", lambda document: (
        field in document and low <= document[field] <= high and document[field] not in excluded)


def _kilometres(one: tuple[int, int], other: tuple[int, int]) -> float:
    x1, y1, x2, y2 = map(math.radians, (*one, *other))
    across = math.cos(y1) * math.cos(y2) * math.sin((x2 - x1) / 2) ** 2
    return 2 * _EARTH_RADIUS_KM * math.asin(math.sqrt(math.sin((y2 - y1) / 2) ** 2 + across))


def _circle(random: Random) -> Filter:
    centre = draw_values(random)["place"]
    radius = random.choice((1, 120, 250, 400))  # No two places are within 100 m of such a distance.
    return f"@place:[{centre[0]} {centre[1]} {radius} km]", lambda document: (
        "place" in document and _kilometres(centre, document["place"]) <= radius)


def _in_texts(random: Random, text: str, holds: Callable[[str, list[str]], bool]) -> Filter:
    selector = random.choice(("", "@title:", "@body:", "@title|body:"))
    fields = re.findall(r"\w+", selector) or ["title", "body"]
    return selector + text, lambda document: any(
        holds(field, document.get(field, [])) for field in fields)


def _word(random: Random) -> Filter:
    group = random.choice(WORD_GROUPS)
    if random.random() < 0.5:
        return f"@body:{random.choice(group)}", lambda document: any(
            word in group for word in document.get("body", ()))
    forms = {"title": {group[0]}, "body": {*group}}
    return _in_texts(random, group[0], lambda field, words: not forms[field].isdisjoint(words))


def _phrase(random: Random) -> Filter:
    phrase = " ".join(random.choices(WORDS, k=2))
    return _in_texts(random, f'"{phrase}"',
                     lambda _, words: f" {phrase} " in f" {' '.join(words)} ")


def _affix(random: Random) -> Filter:
    pattern = random.choice(("ru*", "wal*", "runn*", "caf*", "*ust", "*ed", "*ive*"))
    matching = {word for word in WORDS if re.fullmatch(pattern.replace("*", ".*"), word)}
    return _in_texts(random, pattern, lambda _, words: not matching.isdisjoint(words))


def draw_filter(random: Random, dialect: int, depth: int = 3) -> Filter:
    if depth == 0 or random.random() < 0.4:
        leaves = [_tags, _kind, _numbers, _circle, _word, _phrase, _affix]
        return random.choice([*leaves, _missing] if dialect == 2 else leaves)(random)
    left, first = draw_filter(random, dialect, depth - 1)
    right, second = draw_filter(random, dialect, depth - 1)
    choices: list[Filter] = [
        (f"-({left})", lambda document: not first(document)),
        (f"({left}) ({right})", lambda document: first(document) and second(document)),
        (f"({left}) | ({right})", lambda document: first(document) or second(document)),
        (f"({left}) (-({right}))", lambda document: first(document) and not second(document)),
        (f"({left}) (~({right}))", first),
    ]
    return random.choice(choices)
