"""Checks replies in which each server makes a choice: a random member, a page, an order of ties.

The peer's reply cannot tell whether slotmesh's choice is valid. So a listing of all candidates
precedes such a command, and is itself compared with the peer's.
"""

import collections

from differential.replies import elements, head, pairs, split
from harness.resp import parse

_ALL = b"1000"  # More than any generated key has members.
_FINISHED = b"$1\r\n0\r\n"


def listing_for(command: list[bytes]) -> list[bytes] | None:
    """The command that lists the candidates. None if `command` leaves no choice."""
    name, key = command[0].upper(), command[1:2]
    options = [word.upper() for word in command[2:]]
    if name == b"RANDOMKEY":
        return [b"KEYS", b"*"]
    if name == b"SRANDMEMBER":
        return [b"SMEMBERS", *key]
    if name == b"HRANDFIELD":
        return [b"HGETALL" if b"WITHVALUES" in options else b"HKEYS", *key]
    if name == b"ZSCAN" and b"COUNT" not in options:
        return [*command, b"COUNT", _ALL]
    if name in (b"SORT", b"SORT_RO") and b"ALPHA" in options and b"STORE" not in options:
        weight, output = (_option(command, word, b"#") for word in (b"BY", b"GET"))
        return [b"SORT_RO", *key, b"BY", b"unordered", b"GET", weight, b"GET", output]
    return None


def is_drawn(command: list[bytes], listing: bytes, theirs: bytes, ours: bytes) -> bool:
    """True if both replies have the same form, and only listed members."""
    if not elements(theirs):
        return {theirs, ours} <= set(elements(listing))
    members = pairs if command[-1].upper() == b"WITHVALUES" else elements
    nesting = b"*2\r\n" if elements(theirs)[0].startswith(b"*") else b""
    candidates = {nesting + member for member in members(listing)}
    return head(theirs) == head(ours) and set(members(ours)) <= candidates


def is_page(_command: list[bytes], listing: bytes, theirs: bytes, ours: bytes) -> bool:
    """True if a first page has only listed pairs, and all of them if it is also the last."""
    if not head(listing) == head(theirs) == head(ours) == b"*2":
        return False
    cursor, page = elements(ours)
    found, listed = sorted(pairs(page)), sorted(pairs(elements(listing)[1]))
    return found == listed if cursor == _FINISHED else set(found) <= set(listed)


def is_sorted(command: list[bytes], listing: bytes, theirs: bytes, ours: bytes) -> bool:
    """True if each place of a SORT ALPHA has an element with the weight that belongs there."""
    if not elements(theirs) or head(theirs) != head(ours):
        return False
    listed = [(_weight(weight), output) for weight, output in map(split, pairs(listing))]
    descending = b"DESC" in map(bytes.upper, command[2:])
    weights = sorted((weight for weight, _ in listed), reverse=descending)
    offset = max(0, int(_option(command, b"LIMIT", b"0")))
    placed = collections.Counter(zip(weights[offset:], elements(ours), strict=False))
    return placed.total() == len(elements(ours)) and placed <= collections.Counter(listed)


def _weight(reply: bytes) -> tuple[bytes, ...]:
    """A missing weight comes first. The peer's strcoll() stops at a zero byte."""
    text = parse(reply)
    return () if text is None else (text.partition(b"\0")[0],)


def _option(command: list[bytes], name: bytes, default: bytes) -> bytes:
    words = zip(command[2:], command[3:], strict=False)
    return next((value for word, value in words if word.upper() == name), default)
