"""Workloads of sets."""

from benchmark.sweep.workload import SMALL_KEYS, Command, Data, id_member, on, times


def _fill(data: Data, key: str, numbers: range) -> list[Command]:
    return [["SADD", key, *map(data.member, numbers)]]


def _number(index: int) -> int:
    return 100_000 + 3 * index


# Only a script can return a random member to its set.
_WORDS = {"<SPOP+SADD>": ["return redis.call('SADD', KEYS[1], redis.call('SPOP', KEYS[1]))"]}
SMALL = Data("set of 10", _fill, 10, "listpack", SMALL_KEYS)
_MEDIUM = Data("set of 100", _fill, 100, "listpack")
LARGE = Data("set of 1000", _fill, 1000, "hashtable", words=_WORDS)
_FEW_NUMBERS = Data("set of 10 numbers", _fill, 10, "intset", SMALL_KEYS, member=_number)
NUMBERS = Data("set of 500 numbers", _fill, 500, "intset", member=_number)
_IDS = Data("set of 2000 ids", _fill, 2000, "hashtable", member=id_member)

WORKLOADS = [
    *on(
        [SMALL, _MEDIUM, LARGE, _FEW_NUMBERS, NUMBERS, _IDS],
        "SADD <key> <member>",
        "SREM <key> <member>; SADD <key> <member>",
        "SISMEMBER <key> <member>",
        "SMEMBERS <key>",
        "SINTER <key> <other>",
        "SUNION <key> <other>",
        "SDIFF <key> <other>",
    ),
    *on(
        [SMALL, LARGE, NUMBERS, _IDS],
        "SCARD <key>",
        "SMISMEMBER <key> <members>",
        "SMOVE <key> <out> <member>; SMOVE <out> <key> <member>",
        "SRANDMEMBER <key>",
        "SRANDMEMBER <key> 5",
        "SSCAN <key> 0 COUNT 100",
        "SINTERCARD 2 <key> <other>",
        "SUNIONCARD 2 <key> <other>",
        "SDIFFCARD 2 <key> <other>",
        "SINTERSTORE <out> <key> <other>",
        "SUNIONSTORE <out> <key> <other>",
        "SDIFFSTORE <out> <key> <other>",
    ),
    *on(
        [SMALL, _FEW_NUMBERS],
        times(7, "SPOP <key>") + "; SADD <key> <members>",
        "SPOP <key> 5; SADD <key> <members>",
        "SADD <out> <members>; DEL <out>",
    ),
    *on(LARGE, "EVAL <SPOP+SADD> 1 <key>"),
    *on(NUMBERS, "SORT <key> DESC LIMIT 0 10"),
]
