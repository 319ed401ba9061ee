"""Reproducible hashes with a tag, a number and 20 words, and queries for them.

The words follow Zipf's law, without the most frequent ranks, which would be stop words.
"""

import itertools
import random
from collections.abc import Iterator

Command = tuple[object, ...]

INDEX = "bench"
CREATE = ("FT.CREATE", INDEX, "PREFIX", 1, "doc:", "SCHEMA",
          "tag", "TAG", "number", "NUMERIC", "SORTABLE", "text", "TEXT")
TAGS = 100
_NUMBERS = 1_000_000
_VOCABULARY = 50_000
_STOP_WORDS = 30
_SYLLABLES = [consonant + vowel for consonant in "bdfgklmnprstvz" for vowel in "aeiou"]
_ENDINGS = ["", "", "n", "r", "s", "ted", "ling"]
# A query and its options, by name.
QUERIES = {
    "tag, 1% match": ["@tag:{{{tag}}}"],
    "tag, only the count": ["@tag:{{{tag}}}", "LIMIT", "0", "0"],
    "tag, sorted by number": ["@tag:{{{tag}}}", "SORTBY", "number"],
    "numbers, 0.01% match": ["@number:[{low} {near}]"],
    "numbers, 1% match": ["@number:[{low} {far}]"],
    "tag and numbers": ["@tag:{{{tag}}} @number:[{low} {far}]"],
    "rare word": ["{rare}"],
    "common word": ["{common}"],
    "both of two words": ["{common} {other}"],
    "either of two words": ["{common}|{other}"],
    "phrase": ['"{common} {other}"'],
    "prefix": ["{rare:.4}*"],
    "word and tag": ["{common} @tag:{{{tag}}}"],
}


def search(query: str, *options: object) -> Command:
    return ("FT.SEARCH", INDEX, query, *options, "DIALECT", 2)


class Corpus:
    def __init__(self) -> None:
        draw = random.Random(1)
        self._words = ["".join(draw.choices(_SYLLABLES, k=3)) + draw.choice(_ENDINGS)
                       for _ in range(_VOCABULARY)]
        self._weights = list(itertools.accumulate(
            1 / (_STOP_WORDS + rank) for rank in range(_VOCABULARY)))

    def writes(self, numbers: range) -> Iterator[Command]:
        draw = random.Random(numbers.start)
        for number in numbers:
            text = " ".join(draw.choices(self._words, cum_weights=self._weights, k=20))
            yield ("HSET", f"doc:{number}", "tag", f"t{number % TAGS}",
                   "number", draw.randrange(_NUMBERS), "text", text)

    def queries(self, name: str, count: int) -> Iterator[Command]:
        draw = random.Random(name)
        query, *options = QUERIES[name]
        for _ in range(count):
            low = draw.randrange(_NUMBERS - _NUMBERS // 100)
            common, other = draw.sample(self._words[:200], 2)
            yield search(query.format(
                tag=f"t{draw.randrange(TAGS)}", low=low, near=low + _NUMBERS // 10_000,
                far=low + _NUMBERS // 100, common=common, other=other,
                rare=self._words[draw.randrange(_VOCABULARY // 10, _VOCABULARY)]), *options)
