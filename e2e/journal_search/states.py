"""Reads the values and expiries of keys, and compares two such states."""

import time
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from harness.resp import Connection, RespError

_SHOWN_MAX = 8
_PERSISTENT, _ABSENT = -1, -2
# A stream's digest covers only its entries. These fields of XINFO differ between correct copies.
_VOLATILE = (b"radix-tree-keys", b"radix-tree-nodes", b"entries", b"seen-time", b"active-time",
             b"iids-duplicates")


class Item(NamedTuple):
    value: object
    expiry_ms: int  # Unix time, or -1.


# By key, or by key and field for a hash, because each field may expire alone.
State = dict[tuple[bytes, ...], Item]


def _stream_facts(reply: dict[bytes, Any]) -> dict[bytes, object]:
    """XINFO STREAM FULL without the times. A pending entry has its time second to last."""
    facts: dict[bytes, object] = {}
    for name, value in reply.items():
        if name in (b"groups", b"consumers"):
            facts[name] = [_stream_facts(one) for one in value]
        elif name == b"pending":
            facts[name] = [(*entry[:-2], entry[-1]) for entry in value]
        elif name not in _VOLATILE:
            facts[name] = value
    return facts


def _hash_items(connection: Connection, hashes: dict[bytes, int]) -> State:
    """`hashes` has the expiry of each key."""
    contents = dict(zip(hashes, connection.pipeline([("HGETALL", key) for key in hashes]),
                        strict=True))
    contents = {key: fields for key, fields in contents.items() if fields}
    expiries = connection.pipeline([("HPEXPIRETIME", key, "FIELDS", len(fields), *fields)
                                    for key, fields in contents.items()])
    state: State = {}
    for (key, fields), times in zip(contents.items(), expiries, strict=True):
        for (field, value), own in zip(fields.items(), times, strict=True):
            if own != _ABSENT:
                due = [one for one in (own, hashes[key]) if one != _PERSISTENT]
                state[key, field] = Item((value, own != _PERSISTENT), min(due, default=_PERSISTENT))
    return state


def read(connection: Connection, pattern: bytes) -> State:
    """The matching keys of the selected database. The connection must use RESP3."""
    keys = connection.call("KEYS", pattern)
    if not keys:
        return {}
    digests = connection.call("DEBUG", "DIGEST-VALUE", *keys)
    # The expiry is read last, so it shows whether the key has expired in between.
    replies = connection.pipeline([(name, key) for key in keys for name in ("TYPE", "PEXPIRETIME")])
    state: State = {}
    hashes, streams = {}, []
    for key, digest, kind, expiry in zip(keys, digests, replies[::2], replies[1::2], strict=True):
        assert not isinstance(expiry, RespError), f"{key!r} cannot be read: {expiry}"
        if expiry == _ABSENT:
            continue
        if kind == "hash":
            hashes[key] = expiry
        else:
            state[key,] = Item((kind, digest), expiry)
        if kind == "stream":
            streams.append(key)
    details = connection.pipeline([("XINFO", "STREAM", key, "FULL") for key in streams])
    for key, reply in zip(streams, details, strict=True):
        if not isinstance(reply, RespError):  # Otherwise it has expired.
            state[key, b"XINFO"] = Item(_stream_facts(reply), state[key,].expiry_ms)
    return state | _hash_items(connection, hashes)


def _differing(expected: State, found: State,
               equal: Callable[[Item, Item], bool]) -> Iterator[str]:
    now_ms = time.time() * 1000 + 1
    for name in sorted(expected.keys() | found.keys()):
        wanted, got = expected.get(name), found.get(name)
        if wanted and got:
            agree = equal(wanted, got)
        else:  # It may have expired between the two reads.
            agree = wanted is not None and 0 <= wanted.expiry_ms <= now_ms
        if not agree:
            yield f"{name}: expected {wanted}, found {got}"


def _alike(one: Item, other: Item) -> bool:
    return one.value == other.value and (one.expiry_ms < 0) == (other.expiry_ms < 0)


def differences(where: str, expected: State, found: State, same_times: bool = True) -> list[str]:
    """Lines for a report. `found` was read later. Without `same_times`, all expiries are equal."""
    lines = list(_differing(expected, found, Item.__eq__ if same_times else _alike))
    shown = [f"{where} differs in {line}" for line in lines[:_SHOWN_MAX]]
    return shown + [f"{where} differs in {len(lines)} items in all"] * (len(lines) > _SHOWN_MAX)
