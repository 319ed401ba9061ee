"""In which ways a sequence of commands reaches the servers."""

import dataclasses
import typing

from differential.choices import listing_for
from differential.replies import elements

_SCRIPTS = (
    b"return redis.call(unpack(ARGV))",
    b"return redis.pcall(unpack(ARGV))",
    b"local reply = redis.pcall(unpack(ARGV)) return {type(reply), reply}",
)
_OF_ONE_TRANSACTION = 4
_SMALL = {name: b"2" for name in (
    b"hash-max-listpack-entries", b"list-max-listpack-size", b"set-max-intset-entries",
    b"set-max-listpack-entries", b"zset-max-listpack-entries", b"stream-node-max-entries",
)} | {name: b"8" for name in (
    b"hash-max-listpack-value", b"set-max-listpack-value", b"zset-max-listpack-value",
    b"hll-sparse-max-bytes",
)}
# Classes of notify-keyspace-events, drawn for each sequence.
EVENTS = (b"", b"KEA", b"EA", b"EAn", b"Km", b"Eg$", b"KEhz")


def _as_they_are(commands):
    return [(one, one) for command in commands for one in (listing_for(command), command) if one]


def _in_scripts(commands):
    """The same script for the same command, so that a part of a sequence sends the same."""
    return [([b"EVAL", _SCRIPTS[sum(map(len, command)) % len(_SCRIPTS)], b"0", *command], command)
            for _, command in _as_they_are(commands)]


def unwrapped(sent: list[bytes], theirs: bytes, ours: bytes) -> tuple[bytes, bytes]:
    """The command's own replies, without the name of the type that a script has put before them.

    Different names stay, unless the peer's or our error is the reason.
    """
    if sent[:2] == [b"EVAL", _SCRIPTS[2]] and theirs[:4] == ours[:4] == b"*2\r\n":
        (their_type, left), (our_type, right) = elements(theirs), elements(ours)
        if their_type == our_type or left.startswith(b"-") != right.startswith(b"-"):
            return left, right
    return theirs, ours


def _in_transactions(commands):
    requests = []
    for start in range(0, len(commands), _OF_ONE_TRANSACTION):
        inner = commands[start : start + _OF_ONE_TRANSACTION]
        requests += _as_they_are([[b"MULTI"], *inner, [b"EXEC"]])
    return requests


def _repeats_a_member(command: list[bytes]) -> bool:
    """Valkey counts a repeated member of SADD twice when it chooses the set's encoding."""
    return command[0].upper() == b"SADD" and len(set(command[2:])) < len(command[2:])


@dataclasses.dataclass(frozen=True)
class Way:
    """`requests` turns commands into pairs: what is sent, and the command that its reply is of."""

    name: str
    protocol: int = 2
    requests: typing.Callable[[list], list] = _as_they_are
    directives: typing.Mapping[bytes, bytes] = dataclasses.field(default_factory=dict)
    omits: typing.Callable[[list[bytes]], bool] = lambda command: False


PLAIN = (Way("alone"), Way("RESP3", protocol=3),
         Way("small encodings", directives=_SMALL, omits=_repeats_a_member))
WAYS = (*PLAIN, Way("scripts", requests=_in_scripts), Way("scripts, RESP3", 3, _in_scripts),
        Way("transactions", requests=_in_transactions),
        Way("transactions, memory full", 2, _in_transactions, {b"maxmemory": b"1"}))
# Commands that are about the connection, scripts or transactions themselves.
_SELDOM = (*PLAIN, WAYS[4])
OF_FAMILY = {"transactions": PLAIN, **{family: _SELDOM for family in (
    "clients", "functions", "scripts", "server", "users")}}
