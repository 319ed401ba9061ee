"""Workloads of the commands that apply to keys of any type, and of transactions."""

from benchmark.contenders import VALKEY
from benchmark.sweep.tables import arrays, hashes, lists, sets, sorted_sets, streams, strings
from benchmark.sweep.workload import SMALL_KEYS, Command, Data, on, times


def _fill_expiring(data: Data, key: str, _: range) -> list[Command]:
    return [["SET", key, data.value, "EX", 10000]]


_EXPIRING = Data("string that expires", _fill_expiring, keys=SMALL_KEYS)
_EACH_ENCODING = [
    strings.SMALL, strings.LARGE, hashes.MEDIUM, hashes.LARGE, lists.SMALL, lists.LARGE, sets.SMALL,
    sets.NUMBERS, sets.LARGE, sorted_sets.SMALL, sorted_sets.LARGE, streams.LARGE,
]
_WHOLE_VALUES = ("DUMP <key>", "RESTORE <out> 0 <dump> REPLACE", "COPY <key> <out>; DEL <out>")

WORKLOADS = [
    *on(_EACH_ENCODING, *_WHOLE_VALUES),
    *on(arrays.LARGE, *_WHOLE_VALUES, lacking=VALKEY),
    *on([strings.SMALL, hashes.LARGE], "COPY <key> <out>; UNLINK <out>", "MEMORY USAGE <key>"),
    *on(
        strings.SMALL,
        "EXISTS <key>",
        "TYPE <key>",
        "TOUCH <key>",
        "DEL <missing>",
        "RENAME <key> <out>; RENAME <out> <key>",
        "RENAMENX <key> <out>; RENAMENX <out> <key>",
        "RESTORE-ASKING <out> 0 <dump> REPLACE",
        "OBJECT ENCODING <key>",
        "OBJECT IDLETIME <key>",
        "OBJECT REFCOUNT <key>",
        "KEYS key:0:*",
        "MULTI; SET <key> <value>; GET <key>; EXEC",
        f"MULTI; {times(30, 'SET <key> <value>')}; EXEC",
        "WATCH <key>; GET <key>; MULTI; SET <key> <value>; EXEC",
        "WATCH <key>; UNWATCH",
        "MULTI; SET <key> <value>; DISCARD",
        "SET <key> <value>; WAIT 0 0",
        "SET <key> <value>; WAITAOF 0 0 0",
    ),
    *on(strings.SMALL, "GET <key>; SET <key> <value>", setup="HELLO 3; CLIENT TRACKING ON"),
    *on(
        strings.MANY,
        "RANDOMKEY",
        "DBSIZE",
        "SCAN 0",
        "SCAN 0 MATCH key:0:* COUNT 1000",
        "CLUSTERSCAN 0",
    ),
    *on(
        _EXPIRING,
        "EXPIRE <key> 10000",
        "PEXPIRE <key> 10000000",
        "EXPIREAT <key> 4000000000",
        "PERSIST <key>; PEXPIREAT <key> 4000000000000",
        "TTL <key>",
        "PTTL <key>",
        "EXPIRETIME <key>",
        "PEXPIRETIME <key>",
    ),
]
