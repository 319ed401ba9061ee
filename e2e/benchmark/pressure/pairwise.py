"""Picks few combinations in which every two choices of different dimensions meet."""

import itertools
import random
from collections.abc import Mapping, Sequence

Row = dict[str, str]
Dimensions = Mapping[str, Sequence[str]]
_ATTEMPTS = 10


def _greedy(dimensions: Dimensions, chance: random.Random) -> list[Row]:
    # The widest dimensions bound the number of rows, so each row starts with one of their pairs.
    names = sorted(dimensions, key=lambda name: -len(dimensions[name]))
    pairs = [((first, one), (second, other))
             for first, second in itertools.combinations(names, 2)
             for one in dimensions[first] for other in dimensions[second]]
    missing = {frozenset(pair) for pair in pairs}
    rows = []
    for pair in pairs:
        if frozenset(pair) not in missing:
            continue
        row = dict(pair)
        for name in names:
            gains = [(sum(frozenset((item, (name, choice))) in missing for item in row.items()),
                      chance.random(), choice) for choice in dimensions[name]]
            row.setdefault(name, max(gains)[-1])
        missing -= {frozenset(met) for met in itertools.combinations(row.items(), 2)}
        rows.append({name: row[name] for name in dimensions})
    return rows


def covering(dimensions: Dimensions, seed: int) -> list[Row]:
    """The same seed gives the same rows. Requires at least two dimensions."""
    chance = random.Random(seed)
    return min((_greedy(dimensions, chance) for _ in range(_ATTEMPTS)), key=len)
