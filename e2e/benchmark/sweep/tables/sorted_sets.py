"""Workloads of sorted sets. A member's score is its number, unless the data says otherwise."""

from benchmark.sweep.workload import SMALL_KEYS, Command, Data, id_member, on, text_member


def _fill(data: Data, key: str, numbers: range) -> list[Command]:
    return [["ZADD", key, *(word for i in numbers for word in (i, data.member(i)))]]


def _fill_fractions(data: Data, key: str, numbers: range) -> list[Command]:
    return [["ZADD", key, *(word for i in numbers for word in (i / 7, data.member(i)))]]


def _fill_equal(data: Data, key: str, numbers: range) -> list[Command]:
    return [["ZADD", key, *(word for i in numbers for word in (0, data.member(i)))]]


_WORDS = {"<pairs>": [word for i in range(10) for word in (str(i), text_member(i))]}
SMALL = Data("zset of 10", _fill, 10, "listpack", SMALL_KEYS, words=_WORDS)
_MEDIUM = Data("zset of 100", _fill, 100, "listpack")
LARGE = Data("zset of 1000", _fill, 1000, "skiplist")
_WIDE = Data("zset of 100 x 256 bytes", _fill, 100, "skiplist", member=lambda i: f"{i:x>256}")
_IDS = [Data(f"zset of {size} ids", _fill, size, encoding, member=id_member)
        for size, encoding in ((50, "listpack"), (2000, "skiplist"))]
_SIZES = ((10, "listpack"), (1000, "skiplist"))
_FRACTIONS = [Data(f"zset of {size} fractions", _fill_fractions, size, encoding)
              for size, encoding in _SIZES]
_EQUAL = [Data(f"zset of {size} equal scores", _fill_equal, size, encoding)
          for size, encoding in _SIZES]

WORKLOADS = [
    *on(
        [SMALL, _MEDIUM, LARGE, _WIDE, *_IDS],
        "ZREM <key> <member>; ZADD <key> <index> <member>",
        "ZINCRBY <key> 5 <member>; ZINCRBY <key> -5 <member>",
        "ZSCORE <key> <member>",
        "ZRANK <key> <member>",
        "ZRANGE <key> 0 -1",
        "ZRANGEBYSCORE <key> <index> +inf LIMIT 0 10",
    ),
    *on(
        [SMALL, LARGE],
        "ZADD <key> <index> <member>",
        "ZCARD <key>",
        "ZCOUNT <key> 2 <index>",
        "ZMSCORE <key> <members>",
        "ZREVRANK <key> <member> WITHSCORE",
        "ZRANGE <key> 0 9 WITHSCORES",
        "ZREVRANGE <key> 0 9",
        "ZREVRANGEBYSCORE <key> <index> -inf LIMIT 0 10",
        "ZRANGESTORE <out> <key> 0 -1",
        "ZRANDMEMBER <key>",
        "ZRANDMEMBER <key> 5 WITHSCORES",
        "ZSCAN <key> 0 COUNT 100",
        "ZADD <key> -1 new; ZPOPMIN <key>",
        "ZADD <key> 5000 new; ZPOPMAX <key>",
        "ZADD <key> -1 new; BZPOPMIN <key> 1",
        "ZADD <key> 5000 new; BZPOPMAX <key> 1",
        "ZADD <key> -1 new; ZMPOP 1 <key> MIN",
        "ZADD <key> -1 new; BZMPOP 1 1 <key> MIN",
        "ZMOVE <key> <out> MIN COUNT 5; BZMOVE <out> <key> MAX 1 COUNT 5",
        "ZMOVEMEMBER <key> <out> MEMBERS 1 <member>; ZMOVEMEMBER <out> <key> MEMBERS 1 <member>",
        "ZADD <key> -1 new; ZREMRANGEBYRANK <key> 0 0",
        "ZADD <key> -1 new; ZREMRANGEBYSCORE <key> -inf -1",
        "ZUNION 2 <key> <other>",
        "ZINTER 2 <key> <other>",
        "ZDIFF 2 <key> <other>",
        "ZINTERCARD 2 <key> <other>",
        "ZUNIONSTORE <out> 2 <key> <other>",
        "ZINTERSTORE <out> 2 <key> <other>",
        "ZDIFFSTORE <out> 2 <key> <other>",
    ),
    *on(SMALL, "ZADD <out> <pairs>; DEL <out>"),
    *on(_FRACTIONS, "ZSCORE <key> <member>", "ZRANGE <key> 0 -1 WITHSCORES"),
    *on(
        _EQUAL,
        "ZLEXCOUNT <key> [member:00005 +",
        "ZRANGEBYLEX <key> [member:00005 + LIMIT 0 10",
        "ZREVRANGEBYLEX <key> [member:00500 - LIMIT 0 10",
        "ZADD <key> 0 new; ZREMRANGEBYLEX <key> [new +",
    ),
]
