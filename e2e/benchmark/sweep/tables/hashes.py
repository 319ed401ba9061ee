"""Workloads of hashes."""

import dataclasses

from benchmark.sweep.workload import SMALL_KEYS, VALUE, Command, Data, id_member, on, text_member


def _fill(data: Data, key: str, numbers: range) -> list[Command]:
    return [["HSET", key, *(word for i in numbers for word in (data.member(i), data.value))]]


def _fill_expiring(data: Data, key: str, numbers: range) -> list[Command]:
    return [
        *_fill(data, key, numbers),
        ["HEXPIRE", key, 10000, "FIELDS", data.size, *map(data.member, numbers)],
    ]


_WORDS = {"<pairs>": [word for i in range(10) for word in (text_member(i), VALUE)]}
SMALL = Data("hash of 10", _fill, 10, "listpack", SMALL_KEYS, words=_WORDS)
MEDIUM = Data("hash of 100", _fill, 100, "listpack")
LARGE = Data("hash of 1000", _fill, 1000, "hashtable", words=_WORDS)
_WIDE = Data("hash of 10 x 1 kB", _fill, 10, "hashtable", value="v" * 1024)
_LONG = Data("hash of 10 x 100 bytes", _fill, 10, "hashtable", SMALL_KEYS, value="v" * 100)
_IDS = Data("hash of 100 ids", _fill, 100, "listpack", value=1000, member=id_member)
_COUNTERS = [dataclasses.replace(data, title=f"{data.title} numbers", value=1000)
             for data in (SMALL, LARGE)]
# Each server has an encoding of its own for small hashes whose fields expire.
_EXPIRING = [
    Data("hash of 10 that expire", _fill_expiring, 10, keys=SMALL_KEYS),
    Data("hash of 1000 that expire", _fill_expiring, 1000, "hashtable"),
]

WORKLOADS = [
    *on(
        [SMALL, MEDIUM, LARGE, _WIDE, _LONG, _IDS],
        "HGET <key> <member>",
        "HMGET <key> <members>",
        "HSET <key> <member> <value>",
        "HDEL <key> <member>; HSET <key> <member> <value>",
        "HGETALL <key>",
    ),
    *on(
        [SMALL, LARGE],
        "HGET <key> <missing>",
        "HMSET <key> <pairs>",
        "HSETNX <key> <member> <value>",
        "HGETDEL <key> FIELDS 1 <member>; HSET <key> <member> <value>",
        "HEXISTS <key> <member>",
        "HSTRLEN <key> <member>",
        "HLEN <key>",
        "HKEYS <key>",
        "HVALS <key>",
        "HRANDFIELD <key>",
        "HRANDFIELD <key> 5 WITHVALUES",
        "HSCAN <key> 0 COUNT 100",
    ),
    *on(SMALL, "HSET <out> <pairs>; DEL <out>"),
    *on(SMALL, "HGETALL <key>", setup="HELLO 3"),
    *on(_COUNTERS, "HINCRBY <key> <member> 1", "HINCRBYFLOAT <key> <member> 0.25"),
    *on(
        _EXPIRING,
        "HGET <key> <member>",
        "HGETALL <key>",
        "HEXPIRE <key> 10000 FIELDS 1 <member>",
        "HPEXPIRE <key> 10000000 FIELDS 1 <member>",
        "HEXPIREAT <key> 4000000000 FIELDS 1 <member>",
        "HPERSIST <key> FIELDS 1 <member>; HPEXPIREAT <key> 4000000000000 FIELDS 1 <member>",
        "HTTL <key> FIELDS 1 <member>",
        "HPTTL <key> FIELDS 1 <member>",
        "HEXPIRETIME <key> FIELDS 1 <member>",
        "HPEXPIRETIME <key> FIELDS 1 <member>",
        "HGETEX <key> EX 10000 FIELDS 1 <member>",
        "HSETEX <key> EX 10000 FIELDS 1 <member> <value>",
        "HIMPORT PREPARE record name text; HIMPORT SET <out> record <member> <value>",
    ),
]
