"""Whether slotmesh's replies to a case agree with a peer's, or have a reason to differ."""

import dataclasses
import os
import re

from differential.cluster.cases import Case
from harness.resp import RespError, parse_available

_SCRIPT_NAME = re.compile(rb" script: \w+, on @")
_PRODUCT_NAME = re.compile(rb"ERR This (Redis|Valkey) command is")
_PATH = os.path.join(os.path.dirname(os.path.realpath(__file__)), "exceptions.txt")


def _without_names(replies: bytes) -> bytes:
    """Each peer names itself in an error, and Valkey omits the name of the script that failed."""
    return _PRODUCT_NAME.sub(b"ERR This command is", _SCRIPT_NAME.sub(b" script: on @", replies))


def _unordered(value: object) -> object:
    return sorted(map(_unordered, value), key=repr) if isinstance(value, list) else repr(value)


def _outline(value: object) -> str:
    return f"-{value}" if isinstance(value, RespError) else "a value"


@dataclasses.dataclass(frozen=True)
class Rule:
    """A line of exceptions.txt."""

    kind: str
    pattern: re.Pattern[str]
    reason: str


def _rule(line: str) -> Rule:
    text, _, reason = line.partition("  # ")
    kind, _, pattern = text.partition(" ")
    if kind not in ("varies", "fault", "mixed", "differs") or not pattern or not reason.strip():
        raise ValueError(f"{_PATH}: want RULE PATTERN  # reason, not {line!r}")
    return Rule(kind, re.compile(pattern, re.DOTALL), reason.strip())


class Judge:
    """Applies the rules of exceptions.txt."""

    def __init__(self) -> None:
        with open(_PATH, encoding="utf-8") as file:
            rules = [_rule(line) for line in file if line.strip() and not line.startswith("#")]
        self._varying = [rule.pattern for rule in rules if rule.kind == "varies"]
        self.explanations = [rule for rule in rules if rule.kind != "varies"]

    def agree(self, case: Case, ours: bytes, theirs: bytes) -> bool:
        ours, theirs = _without_names(ours), _without_names(theirs)
        if ours == theirs:
            return True
        request = case.request
        if "nondeterministic_output" in request.tips or any(
            pattern.fullmatch(request.name) for pattern in self._varying
        ):
            return self._outlines(case, ours) == self._outlines(case, theirs)
        if "nondeterministic_output_order" in request.tips:
            return _unordered(parse_available(ours)[0]) == _unordered(parse_available(theirs)[0])
        return False

    @staticmethod
    def _outlines(case: Case, replies: bytes) -> list[str]:
        values, _ = parse_available(replies)
        if case.way.after and values and isinstance(values[-1], list):
            values += values.pop()
        return [_outline(value) for value in values]

    def explanation(self, name: str, ours: bytes) -> Rule | None:
        """The first rule that explains slotmesh's replies to the case with this name."""
        description = f"{name}: {ours.decode('latin-1')}"
        return next((rule for rule in self.explanations if rule.pattern.match(description)), None)
