"""The rules of exceptions.txt that compare replies.

Each rule rewrites the peer's reply and slotmesh's, and removes only the difference that it allows.
So several rules can apply to one reply, and all other bytes must still be equal.
"""

import dataclasses
import functools
import json
import math
import re
from collections.abc import Callable

from differential import choices
from differential.replies import elements, pairs, with_elements
from differential.rows import Row

_SEVENTEEN_DIGITS = re.compile(rb"-?[0.]*[1-9](\.?\d){16}")
_DOUBLE = re.compile(rb"(?:(,)|\$\d+\r\n)(-?\d+(?:\.\d+)?(?:e[-+]?\d+)?)\r\n")


@dataclasses.dataclass(frozen=True)
class Call:
    """A command, and what the comparison knows besides its replies."""

    command: list[bytes]
    seconds: float = 0  # Both servers ran the whole sequence within this time.
    previous: bytes = b""  # slotmesh's reply to the command before, such as a listing.


Replies = tuple[bytes, bytes]
Rule = Callable[[Row, Call, bytes, bytes], Replies]


def _text(row: Row, _call: Call, theirs: bytes, ours: bytes) -> Replies:
    if not (row.peer.search(theirs) and row.ours.search(ours)):
        return theirs, ours
    matches = row.peer.finditer(theirs)

    def replace(match: re.Match[bytes]) -> bytes:
        other = next(matches, match)
        return other[0] if other.groups() == match.groups() else match[0]

    return theirs, row.ours.sub(replace, ours)


def _masked(row: Row, _call: Call, theirs: bytes, ours: bytes) -> Replies:
    def mask(pattern: re.Pattern[bytes], reply: bytes) -> bytes:
        if parts := elements(reply):
            return with_elements(reply, [mask(pattern, part) for part in parts])
        masked = pattern.sub(lambda match: b"".join(match.groups(b"")), reply)
        if masked == reply or not reply.startswith((b"$", b"=")):
            return masked
        body = masked.partition(b"\r\n")[2]
        return b"%s%d\r\n%s" % (reply[:1], len(body) - 2, body)

    return mask(row.peer, theirs), mask(row.ours, ours)


def _times(per_second: int, row: Row, call: Call, theirs: bytes, ours: bytes) -> Replies:
    matches = row.peer.finditer(theirs)

    def replace(match: re.Match[bytes]) -> bytes:
        other = next(matches, match)
        # A script rounds a large number to a double.
        limit = math.ceil(call.seconds * per_second) + int(math.ulp(int(other[0])))
        return other[0] if abs(int(other[0]) - int(match[0])) <= limit else match[0]

    return theirs, row.ours.sub(replace, ours)


def _adjacent(row: Row, call: Call, theirs: bytes, ours: bytes) -> Replies:
    return _times(1, row, dataclasses.replace(call, seconds=1), theirs, ours)


def _near(row: Row, _call: Call, theirs: bytes, ours: bytes) -> Replies:
    matches = row.peer.finditer(theirs)

    def replace(match: re.Match[bytes]) -> bytes:
        other = next(matches, match)
        is_near = math.isclose(float(other[0]), float(match[0]), rel_tol=1e-9, abs_tol=1e-9)
        return other[0] if is_near else match[0]

    return theirs, row.ours.sub(replace, ours)


def _digits(_row: Row, _call: Call, theirs: bytes, ours: bytes) -> Replies:
    spellings = {(match[1], float(match[2])): match[0] for match in _DOUBLE.finditer(ours)}

    def replace(match: re.Match[bytes]) -> bytes:
        if match[0] in ours:  # A member's name may be another spelling of a score.
            return match[0]
        other = spellings.get((match[1], float(match[2])), match[0])
        is_long = _SEVENTEEN_DIGITS.match(match[2]) and len(other) <= len(match[0])
        return other if is_long else match[0]

    return _DOUBLE.sub(replace, theirs), ours


def _unordered(
    members: Callable[[bytes], list[bytes]], _row: Row, call: Call, theirs: bytes, ours: bytes
) -> Replies:
    def ordered(reply: bytes) -> bytes:
        return with_elements(reply, sorted(members(reply)))

    def with_ordered_page(reply: bytes) -> bytes:
        return with_elements(reply, [ordered(part) for part in elements(reply)])

    rewrite = with_ordered_page if call.command[0].upper().endswith(b"SCAN") else ordered
    return rewrite(theirs), rewrite(ours)


def _json_order(all_objects: bool, _row: Row, call: Call, theirs: bytes, ours: bytes) -> Replies:
    def ordered(members: list[tuple[str, object]]) -> tuple[object, ...]:
        are_paths = all(name.encode() in call.command[2:] for name, _ in members)
        return tuple(sorted(members, key=repr) if all_objects or are_paths else members)

    def parsed(reply: bytes) -> object:
        length, _, text = reply.partition(b"\r\n")
        # Numbers keep their spelling.
        return length, json.loads(
            text, object_pairs_hook=ordered, parse_int=str.encode, parse_float=str.encode)

    try:
        return theirs, theirs if parsed(theirs) == parsed(ours) else ours
    except ValueError:
        return theirs, ours


def _added(row: Row, _call: Call, theirs: bytes, ours: bytes) -> Replies:
    def without_fields(reply: bytes) -> bytes:
        reply = with_elements(reply, [without_fields(part) for part in elements(reply)])
        return with_elements(reply, [one for one in pairs(reply) if not row.ours.fullmatch(one)])

    return theirs, without_fields(ours)


def _covers(row: Row, _call: Call, theirs: bytes, ours: bytes) -> Replies:
    wanted, found = set(row.peer.findall(theirs)), set(row.ours.findall(ours))
    return theirs, theirs if theirs[:1] == ours[:1] and wanted and wanted <= found else ours


def _choice(
    is_valid: Callable[[list[bytes], bytes, bytes, bytes], bool],
    _row: Row,
    call: Call,
    theirs: bytes,
    ours: bytes,
) -> Replies:
    return theirs, theirs if is_valid(call.command, call.previous, theirs, ours) else ours


RULES: dict[str, Rule] = {
    "text": _text,
    "masked": _masked,
    "seconds": functools.partial(_times, 1),
    "milliseconds": functools.partial(_times, 1000),
    "adjacent": _adjacent,
    "near": _near,
    "digits": _digits,
    "sorted": functools.partial(_unordered, elements),
    "pairs": functools.partial(_unordered, pairs),
    "members": functools.partial(_json_order, True),
    "paths": functools.partial(_json_order, False),
    "added": _added,
    "covers": _covers,
    "drawn": functools.partial(_choice, choices.is_drawn),
    "page": functools.partial(_choice, choices.is_page),
    "ties": functools.partial(_choice, choices.is_sorted),
}
