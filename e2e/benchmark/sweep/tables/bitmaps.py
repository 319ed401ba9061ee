"""Workloads of the bit commands."""

import random

from benchmark.contenders import VALKEY
from benchmark.sweep.workload import SMALL_KEYS, Command, Data, on


def _fill(data: Data, key: str, bits: range) -> list[Command]:
    return [["SET", key, random.Random(bits.start).randbytes(data.size // 8)]]


def _fill_last_bit(data: Data, key: str, _: range) -> list[Command]:
    return [["SETBIT", key, data.size - 1, 1]]


_SMALL = Data("bitmap of 128 bytes", _fill, 128 * 8, "raw", SMALL_KEYS)
_MEDIUM = Data("bitmap of 4 kB", _fill, 4096 * 8, "raw")
_LARGE = Data("bitmap of 100 kB", _fill, 100_000 * 8, "raw")
_EMPTY = Data("100 kB with only the last bit set", _fill_last_bit, 100_000 * 8, "raw")

WORKLOADS = [
    *on(
        [_SMALL, _LARGE],
        "GETBIT <key> <index>",
        "SETBIT <key> <index> 1; SETBIT <key> <index> 0",
        "BITFIELD <key> INCRBY u8 80 1 GET i16 100",
        "BITFIELD_RO <key> GET u8 <index>",
        "BITCOUNT <key> 5 -5 BIT",
        "BITOP OR <out> <key> <other>",
        "BITOP XOR <out> <key> <other>",
        "BITOP NOT <out> <key>",
    ),
    *on([_SMALL, _MEDIUM, _LARGE], "BITCOUNT <key>", "BITOP AND <out> <key> <other>"),
    *on(_LARGE, "BITOP DIFF <out> <key> <other>", "BITOP ONE <out> <key> <other>", lacking=VALKEY),
    *on([_SMALL, _EMPTY], "BITPOS <key> 1"),
]
