"""Workloads of Bloom and cuckoo filters, and of the sketches. The peers need modules for them."""

import dataclasses
import random

from benchmark.sweep.workload import Command, Data, Word, on

_SIZE = 1000
_CHUNK_BYTES = 1024
_WORDS: dict[str, Command] = {
    "<chunk>": [1 + _CHUNK_BYTES, b"\x55" * _CHUNK_BYTES],  # The iterator names the chunk's end.
    "<increments>": [word for number in range(10) for word in (f"item:{number}", "1")],
}


def _sketch(title: str, create: str, add: str, *increment: Word) -> Data:
    def fill(data: Data, key: str, numbers: range) -> list[Command]:
        creation, addition = data.commands(f"{create}; {add}", key)
        return [creation, [*addition, *(w for i in numbers for w in (data.member(i), *increment))]]

    return Data(f"{title} of {_SIZE}", fill, _SIZE, words=_WORDS)


def _observation(index: int) -> float:
    return round(random.Random(index).gauss(100, 20), 3)


_BLOOM = _sketch("Bloom filter", "BF.RESERVE <key> 0.01 2000", "BF.MADD <key>")
_SCALED = _sketch("scaled Bloom filter", "BF.RESERVE <key> 0.01 100", "BF.MADD <key>")
_CUCKOO = _sketch("cuckoo filter", "CF.RESERVE <key> 4000", "CF.INSERT <key> ITEMS")
_COUNT_MIN = _sketch("count-min sketch", "CMS.INITBYDIM <key> 2000 5", "CMS.INCRBY <key>", 1)
_TOP_K = dataclasses.replace(
    _sketch("top 10", "TOPK.RESERVE <key> 10 200 5 0.9", "TOPK.ADD <key>"), null_is_miss=False)
_DIGEST = dataclasses.replace(
    _sketch("t-digest", "TDIGEST.CREATE <key>", "TDIGEST.ADD <key>"), member=_observation)

WORKLOADS = [
    *on(
        [_BLOOM, _SCALED],
        "BF.ADD <key> <member>",
        "BF.EXISTS <key> <member>",
        "BF.EXISTS <key> <missing>",
        "BF.MEXISTS <key> <members>",
    ),
    *on(
        _BLOOM,
        "BF.MADD <key> <members>",
        "BF.INSERT <key> NOCREATE ITEMS <members>",
        "BF.MADD <out> <members>; DEL <out>",
        "BF.RESERVE <out> 0.01 1000; DEL <out>",
        "BF.CARD <key>",
        "BF.INFO <key>",
        "BF.DEBUG <key>",
        "BF.SCANDUMP <key> 0; BF.SCANDUMP <key> 1",
        "BF.LOADCHUNK <key> <chunk>",
    ),
    *on(
        _CUCKOO,
        "CF.ADD <key> <member>; CF.DEL <key> <member>",
        "CF.ADDNX <key> <member>",
        "CF.INSERT <out> ITEMS <members>; DEL <out>",
        "CF.INSERTNX <key> ITEMS <members>",
        "CF.RESERVE <out> 1000; DEL <out>",
        "CF.EXISTS <key> <member>",
        "CF.MEXISTS <key> <members>",
        "CF.COUNT <key> <member>",
        "CF.COMPACT <key>",
        "CF.INFO <key>",
        "CF.DEBUG <key>",
        "CF.SCANDUMP <key> 0; CF.SCANDUMP <key> 1",
        "CF.LOADCHUNK <key> <chunk>",
    ),
    *on(
        _COUNT_MIN,
        "CMS.INCRBY <key> <member> 1",
        "CMS.INCRBY <key> <increments>",
        "CMS.QUERY <key> <member>",
        "CMS.QUERY <key> <members>",
        "CMS.MERGE <key> 2 <key> <other>",
        "CMS.INFO <key>",
        "CMS.INITBYDIM <out> 200 5; DEL <out>",
        "CMS.INITBYPROB <out> 0.01 0.01; DEL <out>",
    ),
    *on(
        _TOP_K,
        "TOPK.ADD <key> <member>",
        "TOPK.ADD <key> <members>",
        "TOPK.INCRBY <key> <member> 10",
        "TOPK.QUERY <key> <member>",
        "TOPK.COUNT <key> <members>",
        "TOPK.LIST <key> WITHCOUNT",
        "TOPK.INFO <key>",
        "TOPK.RESERVE <out> 10; DEL <out>",
    ),
    *on(
        _DIGEST,
        "TDIGEST.ADD <key> <member>",
        "TDIGEST.ADD <key> <members>",
        "TDIGEST.ADD <key> <member>; TDIGEST.QUANTILE <key> 0.99",
        "TDIGEST.RESET <key>; TDIGEST.ADD <key> <member>",
        "TDIGEST.CREATE <out>; DEL <out>",
        "TDIGEST.MERGE <out> 2 <key> <other> OVERRIDE",
        "TDIGEST.QUANTILE <key> 0.5 0.9 0.99",
        "TDIGEST.CDF <key> <member>",
        "TDIGEST.RANK <key> <member>",
        "TDIGEST.REVRANK <key> <member>",
        "TDIGEST.BYRANK <key> <index>",
        "TDIGEST.BYREVRANK <key> <index>",
        "TDIGEST.TRIMMED_MEAN <key> 0.1 0.9",
        "TDIGEST.MIN <key>",
        "TDIGEST.MAX <key>",
        "TDIGEST.INFO <key>",
    ),
]
