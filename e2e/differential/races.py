"""Relative expiries, which each server counts from the moment at which it gets the command."""

import itertools
from collections.abc import Iterable, Iterator

# In seconds. The time follows the key of these commands, and the name of these options.
_COMMAND_UNITS = {
    b"EXPIRE": 1, b"HEXPIRE": 1, b"SETEX": 1, b"PEXPIRE": 1e-3, b"HPEXPIRE": 1e-3, b"PSETEX": 1e-3,
}
_OPTION_UNITS = {b"EX": 1, b"PX": 1e-3}
_ABOUT_ALL_KEYS = (b"DBSIZE", b"KEYS", b"RANDOMKEY")
_STEP_SECONDS = 170  # No two generated times are a small multiple of it apart.


def without_ties(commands: Iterable[list[bytes]]) -> Iterator[list[bytes]]:
    """Gives each relative expiry with GT or LT a time of its own.

    Between equal times, the result would depend on whether a millisecond has passed.
    """
    steps = itertools.count(_STEP_SECONDS, _STEP_SECONDS)
    for command in commands:
        unit = _COMMAND_UNITS.get(command[0].upper())
        compares = {b"GT", b"LT"} & {word.upper() for word in command[3:]}
        if unit and compares and command[2].isdigit() and 0 < int(command[2]) < 1 << 40:
            time = int(command[2]) + round(next(steps) / unit)
            yield [*command[:2], b"%d" % time, *command[3:]]
        else:
            yield command


def expiry_explains(earlier: Iterable[list[bytes]], command: list[bytes], seconds: float) -> bool:
    """True if `command` reads a key that may have expired in a sequence that took `seconds`.

    `earlier` are the commands that succeeded before it. Any of their arguments may be a key, and
    a command such as RENAME passes the doubt on to its other keys.
    """
    doubtful: set[bytes] = set()
    for one in earlier:
        if doubtful.intersection(one[1:]) or any(0 < time <= seconds for time in _lifetimes(one)):
            doubtful.update(one[1:])
    if command[0].upper() in _ABOUT_ALL_KEYS:
        return bool(doubtful)
    return not doubtful.isdisjoint(command[1:])


def _lifetimes(command: list[bytes]) -> list[float]:
    words = [word.upper() for word in command]
    times = [(_OPTION_UNITS.get(name), time) for name, time in itertools.pairwise(words)]
    times += [(_COMMAND_UNITS.get(words[0]), time) for time in words[2:3]]
    return [int(time) * unit for unit, time in times if unit and time.isdigit()]
