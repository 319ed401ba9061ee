"""Whether slotmesh's replies to a case agree with a peer's, or have a reason to differ.

A case's name is "STATE WAY KEYS COMMAND".
"""

import re
from pathlib import Path

from differential.compare import Exceptions
from differential.replies import elements, split
from differential.rows import Row, read_rows
from differential.rules import RULES, Call

_EXPLANATIONS = ("fault", "mixed", "differs")
# The text around the part of a transaction's replies that an explanation describes.
_TRANSACTIONS = (
    rb"\+OK\r\n\+QUEUED\r\n(?:\*1|\+QUEUED\r\n\*2\r\n:[01])\r\n(.*)",
    rb"\+OK\r\n(.*)-EXECABORT Transaction discarded because of previous errors\.\r\n",
)
_LINE_END = re.compile(rb"( script: \w+, on @user_(script|function):\d+\.)?\r\n\Z")


def _own_reply(way: str, replies: bytes) -> bytes:
    """The end of `replies` that answers the command itself."""
    if not way.startswith("multi") or not replies:
        return replies
    last = split(replies)[-1]
    return (elements(last) or [last])[-1]


def _outcome(replies: bytes) -> bytes:
    matches = (re.fullmatch(pattern, replies, re.DOTALL) for pattern in _TRANSACTIONS)
    return _LINE_END.sub(b"", next((match[1] for match in matches if match), replies))


class Judge:
    """Applies the rows of exceptions.txt."""

    def __init__(self, rows: list[Row]) -> None:
        self.rows = rows
        self.explanations = [row for row in rows if row.rule in _EXPLANATIONS]
        self._exceptions = Exceptions(rows)

    @classmethod
    def load(cls) -> "Judge":
        return cls(read_rows(Path(__file__).with_name("exceptions.txt"), (*RULES, *_EXPLANATIONS)))

    def agree(self, name: str, ours: bytes, theirs: bytes, seconds: float) -> bool:
        """Both clusters stored the case's keys and answered it within `seconds`."""
        _, way, _, command = name.split(" ", 3)
        left, right = _own_reply(way, theirs), _own_reply(way, ours)
        if theirs.removesuffix(left) != ours.removesuffix(right):
            return False
        return self._exceptions.same(Call(command.encode().split(), seconds), left, right)

    def explanation(self, name: str, ours: bytes) -> Row | None:
        """The first row that explains slotmesh's replies."""
        rows = (row for row in self.explanations if row.pattern.fullmatch(name.encode()))
        return next((row for row in rows if row.ours.fullmatch(_outcome(ours))), None)
