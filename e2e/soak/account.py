"""The model of account.lua: what an account must hold now, and at any earlier moment."""

import bisect
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from harness.resp import RespError

LIBRARY = Path(__file__).with_suffix(".lua")
CREATE_INDEX = "FT.CREATE accounts ON JSON PREFIX 1 document: SCHEMA $.steps AS steps NUMERIC"
_KINDS = ("count", "document", "list", "words", "tallies", "blob", "stream", "filter", "series",
          "sums")
_RECENT = 8
_BUCKET = 4
_ROWS_PER_READ = 5
# The code of the error with which the function `stumble` ends.
UNDONE = "UNDONE"

# Runs the command of its arguments, and returns the reply.
Call = Callable[..., Any]


class Account:
    """One thread takes the steps. Others may ask about moments that have passed."""

    def __init__(self, tag: str, big: bool = False) -> None:
        self.tag = tag
        # A write to a value of 8 MB makes a running snapshot fork.
        self._fields, self._blob_bytes = (50_000, 9 << 20) if big else (16, 100)
        # The Unix times of each step.
        self._sent: list[float] = []
        self._acknowledged: list[float] = []

    @property
    def steps(self) -> int:
        return len(self._acknowledged)

    def key(self, kind: str) -> str:
        return f"{kind}:{{{self.tag}}}"

    def _run(self, call: Call, function: str, *arguments: int) -> Any:
        return call("FCALL", function, len(_KINDS), *map(self.key, _KINDS), *arguments)

    def create(self, call: Call) -> None:
        self._run(call, "create", self._fields, self._blob_bytes)

    def step(self, call: Call, clock: Callable[[], float] = time.time) -> None:
        self._sent.append(clock())
        taken = self._run(call, "step", self.steps + 1)
        assert taken == self.steps + 1, f"{self.tag} has {taken} of {self.steps} acknowledged steps"
        self._acknowledged.append(clock())

    def stumble(self, call: Call) -> None:
        """Makes the next step's writes in a function that fails. Later checks find any remains."""
        try:
            reply = self._run(call, "stumble", self.steps + 1)
        except RespError as error:
            reply = str(error)
        assert reply == f"{UNDONE} step {self.steps + 1}", f"{self.tag} stumbles with {reply}"

    def values_after(self, steps: int) -> list[object]:
        numbers = list(range(1, steps + 1)[-_RECENT:])
        recent = [b"%d" % step for step in numbers]
        # The rule writes a bucket's sum with the first sample of the next bucket.
        bucket = (steps // _BUCKET - 1) * _BUCKET
        last_sum = [bucket, str(sum(range(bucket, bucket + _BUCKET)))] if bucket >= 0 else []
        return [steps, b'{"steps":%d}' % steps, recent, sorted(recent), [self._fields, steps],
                [self._blob_bytes, steps], recent, len(recent), numbers, last_sum]

    def check(self, call: Call, first: float, last: float) -> int:
        """The server has all steps acknowledged by `first`, and none sent after `last`.

        Returns the number of its steps.
        """
        values = self._run(call, "read")
        steps: int = values[0]
        least, most = bisect.bisect(self._acknowledged, first), bisect.bisect(self._sent, last)
        assert least <= steps <= most, f"{self.tag} has {steps} steps, not {least} to {most}"
        assert values == self.values_after(steps), f"the keys of {self.tag} disagree: {values}"
        return steps


def check_index(call: Call, steps: dict[Account, int], least: int) -> None:
    """A search finds exactly the accounts that have `least` steps or more."""
    total, *found = call("FT.SEARCH", "accounts", f"@steps:[{least} +inf]", "NOCONTENT",
                         "LIMIT", 0, 2 * len(steps), "TIMEOUT", 0)
    wanted = sorted(one.key("document").encode() for one, taken in steps.items() if taken >= least)
    assert (total, sorted(found)) == (len(wanted), wanted), f"found {total} {found}, not {wanted}"


def check_labels(call: Call, steps: dict[Account, int]) -> None:
    """A query by label finds each account's series once, with its last step."""
    found = sorted((key, sample[0] if sample else 0)
                   for key, _, sample in call("TS.MGET", "FILTER", "kind=steps"))
    wanted = sorted((one.key("series").encode(), taken) for one, taken in steps.items())
    assert found == wanted, f"the series are {found}, not {wanted}"


def check_cursor(call: Call, steps: dict[Account, int], meanwhile: Callable[[], None]) -> None:
    """A cursor has each account once, as it was at the query. `meanwhile` runs between reads."""
    (_, *rows), cursor = call("FT.AGGREGATE", "accounts", "*", "LOAD", 2, "@__key", "@steps",
                              "WITHCURSOR", "COUNT", _ROWS_PER_READ, "MAXIDLE", 60_000,
                              "TIMEOUT", 0)
    while cursor != 0:
        meanwhile()
        (_, *more), cursor = call("FT.CURSOR", "READ", "accounts", cursor)
        rows += more
    found = sorted((row[1], int(row[3])) for row in rows)
    wanted = sorted((one.key("document").encode(), taken) for one, taken in steps.items())
    assert found == wanted, f"the cursor has {found}, not {wanted}"
