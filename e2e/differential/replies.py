"""Takes raw replies apart. Parsed values would hide differences of type and spelling."""

from collections.abc import Sequence

_AGGREGATES = (b"*", b"~", b">", b"%")


def split(data: bytes) -> list[bytes]:
    """The replies of which `data` consists."""
    parts, at = [], 0
    while at < len(data):
        end = _end(data, at)
        parts.append(data[at:end])
        at = end
    return parts


def head(reply: bytes) -> bytes:
    """The first line, which has the type and the length of an aggregate."""
    return reply.partition(b"\r\n")[0]


def elements(reply: bytes) -> list[bytes]:
    """Those of an aggregate, with a map's names and values in turn. Other replies have none."""
    return split(reply.partition(b"\r\n")[2]) if reply.startswith(_AGGREGATES) else []


def pairs(reply: bytes) -> list[bytes]:
    """Each name joined with its value. RESP3 nests some pairs, which RESP2 lists in turn."""
    parts = elements(reply)
    if parts and parts[0].startswith(b"*"):
        return parts
    return [b"".join(parts[at : at + 2]) for at in range(0, len(parts), 2)]


def with_elements(reply: bytes, parts: Sequence[bytes]) -> bytes:
    """An aggregate of the type of `reply`. A reply without elements stays as it is."""
    if not elements(reply):
        return reply
    body = b"".join(parts)
    count = len(split(body)) // (2 if reply.startswith(b"%") else 1)
    return b"%s%d\r\n%s" % (reply[:1], count, body)


def _end(data: bytes, at: int) -> int:
    line_end = data.index(b"\r\n", at)
    kind, rest = data[at : at + 1], data[at + 1 : line_end]
    at = line_end + 2
    if kind in (b"$", b"=", b"!"):
        return at if int(rest) < 0 else at + int(rest) + 2
    if kind in _AGGREGATES:
        for _ in range(int(rest) * (2 if kind == b"%" else 1)):
            at = _end(data, at)
    return at
