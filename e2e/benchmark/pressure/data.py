"""The keys of a case. The peer writes each data set once, as an RDB file that both servers load."""

import os
import random
from collections.abc import Iterator, Sequence

from benchmark.measure import fill
from benchmark.pressure.cases import Case
from harness.node import Node
from harness.settings import Settings
from harness.snapshots import MOVED_TAG

HOT_KEY = MOVED_TAG + "hot"
HOT_PARTS = 2000
INDEX = "documents"
CREATE_INDEX = ("FT.CREATE", INDEX, "PREFIX", 1, HOT_KEY, "SCHEMA", "user", "TAG", "n", "NUMERIC")
# Only the plain keys expire, so volatile-lru evicts neither the hot key nor the counter.
EXPIRY = ("EX", 1_000_000)
_TAGGED_EVERY = 50
_PLAIN_NAME = "key:%012d"
_TAGGED_NAME = MOVED_TAG + ":%012d"
_ELEMENTS_PER_SCRIPT = 10_000
_ADD_ELEMENT = {
    "hash": "'HSET', KEYS[1], 'e' .. i, i",
    "hashes": f"'HSET', KEYS[1] .. i % {HOT_PARTS}, 'e' .. i, i",
    "documents": "'HSET', KEYS[1] .. i, 'user', 'u' .. i % 200000, 'n', i",
    "set": "'SADD', KEYS[1], 'e' .. i",
    "zset": "'ZADD', KEYS[1], i, 'e' .. i",
    "list": "'RPUSH', KEYS[1], 'e' .. i",
    "stream": "'XADD', KEYS[1], '*', 'e', i",
    "array": "'ARSET', KEYS[1], i, 'e' .. i",
    "vectors": "'VADD', KEYS[1], 'VALUES', 3, math.random(), math.random(), math.random(), "
               "'e' .. i, 'NOQUANT', 'M', 4, 'EF', 8",
    "json": "'JSON.ARRAPPEND', KEYS[1], '$.items', cjson.encode({n = i, name = 'e' .. i})",
    "bloom": "'BF.ADD', KEYS[1], 'e' .. i",
}
_BLOOM_CAPACITY_PER_ELEMENT = 40  # At --size 1, the filter has 110 MB.


def key_name(number: int) -> str:
    """Some keys share the hot key's slot, which is the one that moves key by key."""
    return (_PLAIN_NAME if number % _TAGGED_EVERY else _TAGGED_NAME) % number


def values_of(case: Case) -> list[bytes]:
    """Servers compress each value by itself, so a few distinct ones suffice."""
    chance = random.Random(case.value_bytes)
    period = case.value_bytes if case.content == "random" else 4
    return [chance.randbytes(period) * (case.value_bytes // period) for _ in range(8)]


def _plain_keys(case: Case) -> Iterator[Sequence[object]]:
    """A script makes the same names as key_name(), many times faster."""
    values = values_of(case)
    script = f"""for i = ARGV[1], ARGV[2] - 1 do
        local name = (i % {_TAGGED_EVERY} > 0 and '{_PLAIN_NAME}' or '{_TAGGED_NAME}'):format(i)
        redis.call('SET', name, ARGV[3 + i % {len(values)}], '{EXPIRY[0]}', {EXPIRY[1]})
    end"""
    for first in range(0, case.keys, _ELEMENTS_PER_SCRIPT):
        yield ("EVAL", script, 0, first, min(first + _ELEMENTS_PER_SCRIPT, case.keys), *values)


def _hot_key(case: Case) -> Iterator[Sequence[object]]:
    if case.hot == "json":
        yield ("JSON.SET", HOT_KEY, "$", '{"items":[]}')
    elif case.hot == "bloom":
        yield ("BF.RESERVE", HOT_KEY, 0.01, case.hot_elements * _BLOOM_CAPACITY_PER_ELEMENT)
    script = f"for i = ARGV[1], ARGV[2] - 1 do redis.call({_ADD_ELEMENT[case.hot]}) end"
    for first in range(0, case.hot_elements, _ELEMENTS_PER_SCRIPT):
        end = min(first + _ELEMENTS_PER_SCRIPT, case.hot_elements)
        yield ("EVAL", script, 1, HOT_KEY, first, end)


class DataSets:
    def __init__(self, peer: Settings, modules: dict[str, object], folder: str) -> None:
        self._peer = peer
        self._options: dict[str, object] = {"rdbcompression": "no", **modules}
        self._folder = folder

    def files(self, case: Case) -> list[str]:
        """The files that together have the case's keys."""
        paths = [self._file(f"{case.keys}-{case.values}-{case.content}", _plain_keys(case))]
        if case.hot != "none":
            paths.append(self._file(f"{case.hot_elements}-{case.hot}", _hot_key(case)))
        return paths

    def _file(self, name: str, commands: Iterator[Sequence[object]]) -> str:
        path = os.path.join(self._folder, f"{name}.rdb")
        if os.path.exists(path):
            return path
        node = Node(self._peer, self._folder, self._options, cluster=False)
        try:
            node.start()
            fill(node.port, commands)
            with node.connect(timeout=3600) as connection:
                connection.call("SAVE")
            os.rename(os.path.join(node.folder, "dump.rdb"), path)
        finally:
            node.release()
        return path
