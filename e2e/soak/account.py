"""The model of account.lua: what an account must hold now, and at any earlier moment."""

import bisect
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

LIBRARY = Path(__file__).with_suffix(".lua")
CREATE_INDEX = "FT.CREATE accounts ON JSON PREFIX 1 document: SCHEMA $.steps AS steps NUMERIC"
_KINDS = ("count", "document", "list", "words", "tallies", "blob", "stream", "filter")
_RECENT = 8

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

    def values_after(self, steps: int) -> list[object]:
        recent = [b"%d" % step for step in range(1, steps + 1)[-_RECENT:]]
        return [steps, b'{"steps":%d}' % steps, recent, sorted(recent), [self._fields, steps],
                [self._blob_bytes, steps], recent, len(recent)]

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
