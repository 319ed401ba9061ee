"""Workloads of strings and counters."""

import random

from benchmark.sweep.workload import SMALL_KEYS, Command, Data, on, times


def _fill(data: Data, key: str, _: range) -> list[Command]:
    return [["SET", key, data.value]]


def _letters(count: int) -> str:
    return "".join(random.Random(count).choices("abcdefghijklmnopqrstuvwxyz", k=count))


def _fill_different(data: Data, key: str, numbers: range) -> list[Command]:
    return [["SET", key, _letters(2 * data.size)[numbers.start:numbers.stop]]]


SMALL = Data("string of 16 bytes", _fill, encoding="embstr", keys=SMALL_KEYS)
MANY = Data("16384 strings of 16 bytes", _fill, encoding="embstr", keys=4096)
MEDIUM = Data("string of 256 bytes", _fill, encoding="raw", keys=SMALL_KEYS, value=_letters(256))
LARGE = Data("string of 4 kB", _fill, encoding="raw", keys=SMALL_KEYS, value=_letters(4096))
_HUGE = Data("string of 100 kB", _fill, encoding="raw", value=_letters(100_000))
_COUNTER = Data("counter", _fill, encoding="int", keys=SMALL_KEYS, value=5_000_000_000)
# The servers differ in the encoding that a string has after a change in place.
_EDITED = Data("string of 16 bytes", _fill, keys=SMALL_KEYS)
_FLOAT = Data("decimal number", _fill, keys=SMALL_KEYS, value=1000.5)
_TEXTS = [Data(f"strings of {size} bytes", _fill_different, size) for size in (16, 256)]

WORKLOADS = [
    *on([SMALL, MANY, MEDIUM, LARGE, _HUGE, _COUNTER], "GET <key>", "SET <key> <value>"),
    *on(SMALL, "GET <missing>"),
    *on(
        [SMALL, LARGE],
        "SET <key> <value> EX 10000",
        "SET <key> <value> XX GET",
        "SET <key> <value> IFEQ <value>",
        "SET <out> <value> NX PX 30000; DEL <out>",
        "SETEX <key> 10000 <value>",
        "PSETEX <key> 10000000 <value>",
        "SETNX <out> <value>; DEL <out>",
        "GETSET <key> <value>",
        "GETEX <key> EX 10000",
        "GETDEL <key>; SET <key> <value>",
        "DELIFEQ <key> <value>; SET <key> <value>",
        "DELEX <key> IFEQ <value>; SET <key> <value>",
        "DIGEST <key>",
        "MGET <key> <other> <key> <other>",
        "MSET <key> <value> <other> <value> <out> <value>",
        "MSETEX 2 <key> <value> <other> <value> EX 10000",
        "MSETNX <out> <value>; DEL <out>",
        "STRLEN <key>",
        "GETRANGE <key> 4 -4",
        "SUBSTR <key> 4 11",
        times(7, "APPEND <out> <value>") + "; DEL <out>",
    ),
    *on([_EDITED, LARGE], "SETRANGE <key> 4 abcdefgh"),
    *on(
        _COUNTER,
        "INCR <key>",
        "DECR <key>",
        "INCRBY <key> 7",
        "DECRBY <key> 7",
        "INCREX <key> BYINT 7 EX 10000",
    ),
    *on(_FLOAT, "INCRBYFLOAT <key> 0.25; INCRBYFLOAT <key> -0.25"),
    *on(_TEXTS, "LCS <key> <other>", "LCS <key> <other> IDX"),
]
