"""The requests of a case.

Writes replace data of the same size, so a full node refuses only for its buffers. In a cache, a
quarter of them goes to further keys.
"""

import random

from benchmark.pressure.cases import Case
from benchmark.pressure.data import EXPIRY, HOT_KEY, HOT_PARTS, INDEX, key_name, values_of
from benchmark.pressure.generator import COUNTER, Flow
from harness.resp import encode

MAIN = "main"
HOT = "hot"
CLIENTS = 16
# The writes of a shallow and of a deep pipeline. Each write comes with one read.
_WRITES = {"tiny": (16, 256), "100B": (16, 256), "4kB": (4, 64), "1MB": (1, 4)}
_DISTINCT_WRITES_MAX = 1_000_000
_HOT_RATE = 100
_HOT_CLIENTS = 4
_HOT_WRITES: dict[str, list[tuple[object, ...]]] = {
    "hash": [("HINCRBY", HOT_KEY, "e0", 1)],
    "set": [("SADD", HOT_KEY, "new"), ("SREM", HOT_KEY, "new")],
    "zset": [("ZINCRBY", HOT_KEY, 1, "e0")],
    "list": [("RPOPLPUSH", HOT_KEY, HOT_KEY)],
    "stream": [("XADD", HOT_KEY, "*", "e", 1)],
    "array": [("ARSET", HOT_KEY, 0, "new")],
    "vectors": [("VADD", HOT_KEY, "VALUES", 3, 1, 2, 3, "new", "NOQUANT", "M", 4, "EF", 8),
                ("VREM", HOT_KEY, "new")],
    "json": [("JSON.NUMINCRBY", HOT_KEY, "$.items[0].n", 1)],
    # Only a new item changes a filter, so each write adds the current time.
    "bloom": [("EVAL", "return redis.call('BF.ADD', KEYS[1], table.concat(redis.call('TIME')))",
               1, HOT_KEY)],
}
_SLOW = Flow([[encode(("DEBUG", "SLEEP", 0.05))]], rate=10)  # Takes half of the engine's time.


class Workload:
    def __init__(self, case: Case, seed: int) -> None:
        self._case = case
        self.writes_per_pipeline = _WRITES[case.values][case.requests == "deep"]
        chance = random.Random(seed)
        endings = [encode((value, *EXPIRY)).partition(b"\n")[2] for value in values_of(case)]

        def read_and_write(keys: int) -> tuple[bytes, bytes]:
            read, written = (key_name(chance.randrange(keys)).encode() for _ in range(2))
            return (b"*4\r\n$8\r\nGETRANGE\r\n$%d\r\n%s\r\n$1\r\n0\r\n$2\r\n99\r\n"
                    b"*5\r\n$3\r\nSET\r\n$%d\r\n%s\r\n" % (len(read), read, len(written), written),
                    chance.choice(endings))

        count = max(CLIENTS, min(case.keys, _DISTINCT_WRITES_MAX) // self.writes_per_pipeline)

        def pipelines(keys: int) -> list[list[bytes]]:
            return [[part for _ in range(self.writes_per_pipeline) for part in read_and_write(keys)]
                    for _ in range(count)]

        self._replacing = pipelines(case.keys)
        self._adding = pipelines(case.keys * 4 // 3) if case.adds_keys else []

    def flows(self, rate: float, ours: bool, adds_keys: bool) -> dict[str, Flow]:
        """`rate` is that of the main flow. On Valkey, WAIT stands in for synced writes."""
        wait = encode(("WAIT", 1, 0)) if self._case.safety == "synced" and not ours else b""
        ending = encode(("INCR", COUNTER)) + wait
        pipelines = self._adding if adds_keys else self._replacing
        flows = {MAIN: Flow([[*parts, ending] for parts in pipelines], rate, CLIENTS)}
        if self._case.hot == "hashes":
            each = [[encode(("HINCRBY", f"{HOT_KEY}{i}", f"e{i}", 1))] for i in range(HOT_PARTS)]
            flows[HOT] = Flow(each, _HOT_RATE, _HOT_CLIENTS)
        elif self._case.hot == "documents":
            lookup = ("FT.SEARCH", INDEX, "@user:{u1}") if ours else ("HGETALL", f"{HOT_KEY}1")
            write = ("HINCRBY", f"{HOT_KEY}1", "n", 1)
            flows[HOT] = Flow([[encode(write), encode(lookup)]], _HOT_RATE, _HOT_CLIENTS)
        elif self._case.hot != "none":
            writes = [*map(encode, _HOT_WRITES[self._case.hot]), wait]
            flows[HOT] = Flow([writes], _HOT_RATE, _HOT_CLIENTS)
        if self._case.requests == "slow":
            flows["slow"] = _SLOW
        return flows
