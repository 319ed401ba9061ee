"""Workloads of lists."""

from benchmark.sweep.workload import SMALL_KEYS, Command, Data, id_member, on


def _fill(data: Data, key: str, numbers: range) -> list[Command]:
    return [["RPUSH", key, *map(data.member, numbers)]]


def _shuffled_number(index: int) -> int:
    return index * 7919 % 10007


SMALL = Data("list of 10", _fill, 10, "listpack", SMALL_KEYS)
LARGE = Data("list of 1000", _fill, 1000, "quicklist")
_WIDE = Data("list of 100 x 1 kB", _fill, 100, "quicklist", member=lambda i: f"{i:x>1024}")
_IDS = Data("list of 50 ids", _fill, 50, "listpack", member=id_member)
_NUMBERS = [Data(f"list of {size} numbers", _fill, size, "listpack", member=_shuffled_number)
            for size in (10, 1000)]

WORKLOADS = [
    *on(
        [SMALL, LARGE, _WIDE, _IDS],
        "LPUSH <key> <member>; RPOP <key>",
        "RPUSH <key> <member>; LPOP <key>",
        "RPUSH <key> <members>; LPOP <key> 10",
        "LMOVE <key> <key> LEFT RIGHT",
        "LINDEX <key> <index>",
        "LSET <key> <index> <member>",
        "LRANGE <key> 0 -1",
    ),
    *on(
        [SMALL, LARGE],
        "LPUSHX <key> <member>; BRPOP <key> 1",
        "RPUSHX <key> <member>; BLPOP <key> 1",
        "RPUSH <key> <member>; LMPOP 1 <key> LEFT",
        "RPUSH <key> <member>; BLMPOP 1 1 <key> LEFT",
        "RPOPLPUSH <key> <other>; BRPOPLPUSH <other> <key> 1",
        "BLMOVE <key> <key> LEFT RIGHT 1",
        "LMOVEM <key> <out> LEFT RIGHT COUNT 5 BULK; BLMOVEM <out> <key> RIGHT LEFT 1 COUNT 5 BULK",
        "LINSERT <key> BEFORE <member> new; LREM <key> 1 new",
        "LPUSH <key> <member>; LTRIM <key> 0 -2",
        "LPOS <key> <member>",
        "LLEN <key>",
        "SORT_RO <key> ALPHA",
    ),
    *on(SMALL, "RPUSH <out> <member>; LPOP <out> 1"),
    *on(LARGE, "LRANGE <key> 500 509"),
    *on(_NUMBERS, "SORT <key>", "SORT <key> LIMIT 0 10", "SORT <key> DESC STORE <out>"),
]
