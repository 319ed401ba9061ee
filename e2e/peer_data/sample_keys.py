"""Commands that create a key of each type and encoding, in three databases, and a library."""

from collections.abc import Iterable, Iterator

Command = tuple[object, ...]

_LIBRARY = """#!lua name=samples
redis.register_function('sample_get', function(keys) return redis.call('GET', keys[1]) end)
redis.register_function{function_name='sample_one', callback=function() return 1 end,
                        flags={'no-writes'}}
"""


def _flat(pairs: Iterable[tuple[object, object]]) -> list[object]:
    return [word for pair in pairs for word in pair]


def _strings() -> Iterator[Command]:
    values = {
        "empty": "",
        "embstr": "a short text",
        "int8": -100,
        "int16": 30000,
        "int32": -2_000_000_000,
        "int64": 2**63 - 1,
        "lzf": "slot" * 1200,
        "raw": "r" * 20000,
        "binary": bytes(range(256)),
    }
    for name, value in values.items():
        yield ("SET", f"string:{name}", value)
    yield ("SET", "string:expires", "v", "PXAT", 4_000_000_000_123)
    yield ("SETBIT", "string:bitmap", 100_000, 1)
    yield ("SET", "{tag}:string", "same slot")
    yield ("SET", "schlüssel:鍵", "größe")
    yield ("PFADD", "hll:sparse", *range(100))
    yield ("PFADD", "hll:dense", *range(20000))


def _collections() -> Iterator[Command]:
    yield ("RPUSH", "list:small", "a", "b", 3, -4, "x" * 70)
    yield ("RPUSH", "list:integers", *range(-200, 200))
    yield ("RPUSH", "list:large", *(f"item {i}" for i in range(5000)))
    # An element above this threshold gets a list node of its own, without a listpack.
    yield ("DEBUG", "QUICKLIST-PACKED-THRESHOLD", 10000)
    yield ("RPUSH", "list:plain-node", "p" * 20000, "after")
    yield ("SADD", "set:intset16", *range(50))
    yield ("SADD", "set:intset32", -100_000, 5, 100_000)
    yield ("SADD", "set:intset64", -(2**40), 7, 2**40)
    yield ("SADD", "set:small", 1, 2, "a", "b", "c")
    yield ("SADD", "set:hashtable", *(f"member {i}" for i in range(3000)))
    yield ("HSET", "hash:listpack", "text", "v", "small", 2, "large", -(2**36))
    yield ("HSET", "hash:long-value", "long", "z" * 5000, "short", "v")
    yield ("HSET", "hash:hashtable", *_flat((f"field {i}", f"value {i}") for i in range(2000)))
    yield ("HSET", "{tag}:hash", "a", 1)
    scores = ("-inf", 0.1, 1, 2.5, 1e300, "inf")
    yield ("ZADD", "zset:listpack", *_flat(zip(scores, "abcdef", strict=True)))
    yield ("ZADD", "zset:skiplist", *_flat((i * 0.37, f"member {i}") for i in range(2000)))
    yield ("GEOADD", "zset:places", 13.405, 52.52, "Berlin", -9.139, 38.722, "Lisbon")


def _streams() -> Iterator[Command]:
    yield ("XADD", "stream:empty", "5-1", "field", "value")
    yield ("XDEL", "stream:empty", "5-1")
    key = "stream:groups"
    for i in range(1, 301):
        yield ("XADD", key, f"{1_700_000_000_000 + i}-{i % 3}", "degrees", i, "unit", "c")
    yield ("XADD", key, "1700000009999-0", "other", "fields")
    yield ("XDEL", key, "1700000000005-2")
    yield ("XGROUP", "CREATE", key, "reading", 0)
    yield ("XGROUP", "CREATE", key, "idle", "$")
    yield ("XREADGROUP", "GROUP", "reading", "first", "COUNT", 30, "STREAMS", key, ">")
    yield ("XREADGROUP", "GROUP", "reading", "second", "COUNT", 20, "STREAMS", key, ">")
    yield ("XGROUP", "CREATECONSUMER", key, "reading", "third")
    yield ("XACK", key, "reading", "1700000000001-1", "1700000000002-2")


def sample_commands() -> Iterator[Command]:
    """The server must allow DEBUG."""
    yield from _strings()
    yield from _collections()
    yield from _streams()
    yield ("FUNCTION", "LOAD", _LIBRARY)
    for database in (1, 9):
        yield ("SELECT", database)
        yield ("SET", "database", database)
        yield ("RPUSH", "list", 1, 2)
