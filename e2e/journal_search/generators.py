"""The generators of each row of the command table that can reach the journal.

A row has up to three kinds: the random one of e2e/differential, recipes, and the request that
differential/cluster/table.py derives from the row's syntax.
"""

import dataclasses
import itertools
import random
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from differential.cluster import table
from differential.cluster.sites import VALUES
from differential.commands import DATA_FAMILIES, FAMILIES, MODULE_FAMILIES
from differential.values import Values
from harness.node import Node
from journal_search import recipes

Command = list[bytes]
_Make = Callable[[Values], list[bytes]]
_FAMILIES: dict[str, Any] = {name: FAMILIES[name] for name in DATA_FAMILIES}
_FAMILIES.update(MODULE_FAMILIES)


@dataclasses.dataclass(frozen=True)
class Place:
    """The prefixes of a write's keys, and the words that recipes name in angle brackets."""

    prefix: bytes
    other_slot: bytes
    staying_slot: bytes
    words: Mapping[str, bytes]


@dataclasses.dataclass
class Write:
    row: str
    commands: list[Command]
    preparation: list[Command] = dataclasses.field(default_factory=list)
    # Set while the keys of a generator of e2e/differential still lack this prefix.
    missing_prefix: bytes | None = None


def rows_of(node: Node) -> dict[str, table.Request]:
    """The commands and subcommands of the node that can reach the journal, by name."""
    return {name: request for name, request in table.requests_of(node).items()
            if request.flags & {"write", "may_replicate"}}


def _random_generators(row: str) -> list[tuple[str, _Make]]:
    name = row.split()[0].encode()
    return [(family, rows[name][1]) for family, rows in _FAMILIES.items() if name in rows]


def is_shared(row: str) -> bool:
    return any(f"{line} ".startswith(f"{row} ") for line in recipes.SHARED)


def has_generator(row: str) -> bool:
    """A derived request does not count, because it has none of the command's options."""
    has_recipe = row in recipes.REPEATABLE or row in recipes.UNREPEATABLE or is_shared(row)
    return has_recipe or bool(_random_generators(row))


class _Values(Values):
    def __init__(self, chance: random.Random, databases: list[bytes]) -> None:
        super().__init__(chance)
        self._databases = databases

    def database(self) -> bytes:
        return self.one(*self._databases)


class Generator:
    """Draws the writes of one row. Equal labels give equal writes, and others give other keys."""

    def __init__(self, label: str) -> None:
        self.random = random.Random(label)
        self._names = (b"%s.%d." % (label.replace(" ", "-").encode(), number)
                       for number in itertools.count())

    def writes(self, request: table.Request, place: Place, repeatable: bool) -> Iterator[Write]:
        """One write of each generator. With `repeatable`, only those that a twin can follow."""
        row = request.name
        # Behind a fence, a read such as PFCOUNT runs without storing its result. A twin stores it.
        if repeatable and "readonly" in request.flags:
            return
        for recipe in recipes.REPEATABLE.get(row, ()):
            yield self.from_recipe(row, recipe, place)
        if request.key_count > 0:
            yield from self._drawn(row, place, repeatable)
        if repeatable:
            return
        for recipe in recipes.UNREPEATABLE.get(row, ()):
            yield self.from_recipe(row, recipe, place)
        has_values = any(word.startswith("<") and word != table.KEY for word in request.words)
        if request.key_count > 0 and not has_values:
            yield self._derived(request, place)

    def from_recipe(self, row: str, recipe: str, place: Place) -> Write:
        own = next(self._names)
        prefixes = {"@": place.prefix + own, "~": place.prefix, "^": place.other_slot + own,
                    "!": place.staying_slot + own}

        def word_of(text: str) -> bytes:
            if text[0] in prefixes:
                return prefixes[text[0]] + text[1:].encode()
            if text[0] == "<":
                return place.words[text[1:-1]]
            return b"%d" % self.random.randrange(8) if text == "#" else text.encode()

        def command_of(line: str) -> Command:
            choices = (self.random.choice(word.split("|")) for word in line.split())
            return [word_of(text) for choice in choices for text in choice.split(",") if text]

        preparation, _, write = recipe.rpartition(" => ")
        return Write(row, [command_of(line) for line in write.split("; ")],
                     [command_of(line) for line in preparation.split("; ") if line])

    def _drawn(self, row: str, place: Place, repeatable: bool) -> Iterator[Write]:
        generators = _random_generators(row)
        if not generators:
            return
        name, *subcommand = row.encode().split()
        family, make = self.random.choice(generators)
        if family == "keys":  # These commands take the values of every family.
            family = self.random.choice(list(_FAMILIES))
        databases = [place.words["database"], place.words["other-database"]]
        values = _Values(self.random, databases[:1] if repeatable else databases)
        arguments = make(values)
        if subcommand:
            draws = (make(values) for _ in range(1000))
            arguments = next((one for one in draws if one[:1] == subcommand), subcommand)
        yield Write(row, [[name, *arguments]], missing_prefix=place.prefix + family.encode() + b".")

    def _derived(self, request: table.Request, place: Place) -> Write:
        own = place.prefix + next(self._names)
        keys = [own + b"%d" % number for number in range(request.key_count)]
        # Some commands write only if their first key is absent, and others only if their last is.
        present = self.random.choice([keys, keys, keys[1:], keys[:-1]])
        lines = [] if request.name in table.CREATING else VALUES.get(request.kind, VALUES["string"])
        preparation = [[key if word == "<key>" else word.encode()
                        for word in line.format("<key>").split()]
                       for key in present for line in lines]
        unused = iter(keys)
        words = [next(unused) if word == table.KEY else word.encode() for word in request.words]
        return Write(request.name, [words], preparation)
