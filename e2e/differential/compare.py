"""Whether two replies are the same: byte by byte, but for the exceptions of exceptions.txt."""

import itertools
from pathlib import Path

from differential.rows import Row, read_rows
from differential.rules import RULES


def _rows(path: str) -> list[Row]:
    return read_rows(Path(__file__).parent / path, (*RULES, "end", "skip"))


class Exceptions:
    """The rows of exceptions.txt."""

    def __init__(self, rows):
        self.rows = rows

    @classmethod
    def load(cls):
        return cls(_rows("exceptions.txt"))

    @classmethod
    def load_for_modules(cls) -> "Exceptions":
        """With the further rows for a peer that is Redis with its modules."""
        return cls(_rows("exceptions.txt") + _rows("module_types/exceptions.txt"))

    def skips(self, command):
        """Whether a command (list of bytes) is never sent."""
        return any(self._matching(("skip",), command))

    def same(self, call, theirs, ours):
        """Whether the raw replies to a differential.rules.Call agree."""
        if theirs == ours:
            return True
        for row in self._matching(RULES, call.command):
            theirs, ours = RULES[row.rule](row, call, theirs, ours)
            if theirs == ours:
                return True
        return False

    def ends(self, command, theirs, ours):
        """Whether the replies show a known difference, after which the servers' data differ."""
        return any(row.peer.match(theirs) and row.ours.match(ours)
                   for row in self._matching(("end",), command))

    def _matching(self, rules, command):
        text = b" ".join(command).upper()
        return (row for row in self.rows if row.rule in rules and row.pattern.fullmatch(text))


def comparable_events(events):
    """A list of events (channel, text) with each run of misses sorted.

    SORT looks weights up in the order of a hash table.
    """
    runs = itertools.groupby(events, lambda event: b"keymiss" in b" ".join(event))
    return [event for misses, run in runs for event in (sorted(run) if misses else run)]
