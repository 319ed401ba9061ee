"""Keys of each type and encoding, and deletes that leave holes in the server's memory."""

from harness.node import Node

# Lua that creates `key`, by kind, and about how many bytes that takes. `text` has 100 bytes.
KINDS = {
    "strings": ("call('SET', key, text)", 140),
    "strings of 20 kB": ("call('SET', key, text:rep(200))", 20500),
    "small hashes": ("call('HSET', key, 'a', text:sub(50), 'b', i)", 130),
    "hashes": ("call('HSET', key, 'a', text, 'b', i) call('HEXPIRE', key, 9999, 'FIELDS', 1, 'a')",
               380),
    "lists": ("call('RPUSH', key, text, i)", 270),
    "sets": ("call('SADD', key, text, i)", 320),
    "sorted sets": ("call('ZADD', key, 1, text, 2, text .. i)", 1100),
    "records": ("call('HSET', key, 'name', text:sub(70), 'text', text, 'id', i)", 210),
    "lists of ids": ("for j = 1, 20 do call('RPUSH', key, 1e8 + i * j) end", 130),
    "sets of ids": ("call('SADD', key, text) for j = 1, 9 do call('SADD', key, i * j) end", 420),
    "sorted sets of ids": ("for j = 1, 20 do call('ZADD', key, j, 1e8 + i * j) end", 170),
    "streams": ("call('XADD', key, '1-1', 'a', text) call('XGROUP', 'CREATE', key, 'g', 0) "
                "call('XREADGROUP', 'GROUP', 'g', 'c', 'STREAMS', key, '>')", 900),
    "arrays": ("call('ARSET', key, 0, text, i)", 300),
    "vector sets": ("call('VADD', key, 'VALUES', 2, 1, i, 'a', 'SETATTR', text)", 520),
    "JSON documents": ("call('JSON.SET', key, '$', cjson.encode({a = text, b = i}))", 190),
    "Bloom filters": ("call('BF.ADD', key, i)", 330),
    "time series": ("call('TS.ADD', key, i, i)", 330),
}
_BATCH = 5000


def _for_each_key(node: Node, count: int, statement: str) -> None:
    script = f"""local call, text = redis.call, ('x'):rep(100)
        for i = tonumber(ARGV[1]), ARGV[2] - 1 do local key = 'key:' .. i; {statement} end"""
    with node.connect() as connection:
        for first in range(0, count, _BATCH):
            connection.call("EVAL", script, 0, first, min(count, first + _BATCH))


def fill(node: Node, kind: str, total_bytes: int) -> int:
    """Returns the number of keys. The node must own all slots."""
    statement, key_bytes = KINDS[kind]
    _for_each_key(node, total_bytes // key_bytes, statement)
    return total_bytes // key_bytes


def delete_three_of_four(node: Node, count: int) -> None:
    _for_each_key(node, count, "if math.random(4) > 1 then call('DEL', key) end")


def resident_to_used(node: Node) -> float:
    info = node.info("memory")
    return int(info["used_memory_rss"]) / int(info["used_memory"])
