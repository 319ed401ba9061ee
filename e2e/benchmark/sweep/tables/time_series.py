"""Workloads of time series. Redis needs its module for them."""

import dataclasses
import random

from benchmark.sweep.workload import Command, Data, on

_SIZE = 1000
_KEYS = 16
_STEP_MS = 1000
_GROUPS = 4


def _value(index: int) -> float:
    return round(random.Random(index).gauss(100, 20), 1)


def _fill(_: Data, key: str, numbers: range) -> list[Command]:
    group = sum(key.encode()) % _GROUPS
    samples: list[Command] = [(key, i * _STEP_MS, _value(i)) for i in numbers]
    return [["TS.CREATE", key, "DUPLICATE_POLICY", "LAST", "LABELS", "id", key, "group", group],
            ["TS.MADD", *(word for sample in samples for word in sample)]]


def _appends(count: int) -> str:
    return "; ".join(f"TS.ADD <out> {i * _STEP_MS} {_value(i)}" for i in range(count))


# A member is the timestamp of a sample.
_SERIES = Data(f"time series of {_SIZE}", _fill, _SIZE, keys=_KEYS, value="7.5",
               member=lambda index: index * _STEP_MS)
_SHORT = dataclasses.replace(_SERIES, title="time series of 10", size=10)
_RULE = "TS.CREATERULE <key> <other> AGGREGATION avg 60000; TS.DELETERULE <key> <other>"
_LAST = (_SIZE - 1) * _STEP_MS

WORKLOADS = [
    *on(
        _SERIES,
        "TS.ADD <key> <member> 7.5; TS.ADD <key> <member> 8.5",
        "TS.DEL <key> <member> <member>; TS.ADD <key> <member> <value>",
        f"TS.INCRBY <key> 1 TIMESTAMP {_LAST}",
        f"TS.DECRBY <key> 1 TIMESTAMP {_LAST}",
        f"TS.READ <key> {_LAST - 10 * _STEP_MS}",
        "TS.RANGE <key> - +",
        "TS.RANGE <key> <member> + COUNT 10",
        "TS.RANGE <key> - + AGGREGATION avg 60000",
        "TS.RANGE <key> - + AGGREGATION min,max,std.p 60000",
        "TS.RANGE <key> - + AGGREGATION twa 60000 EMPTY",
        "TS.RANGE <key> - + FILTER_BY_VALUE 130 140",
        "TS.REVRANGE <key> - + COUNT 10",
        "TS.REVRANGE <key> - + AGGREGATION max 60000",
        "TS.NRANGE 2 <key> <other> - + AGGREGATION avg max 60000",
        "TS.NREVRANGE 2 <key> <other> - + COUNT 10",
        "TS.MRANGE - + AGGREGATION avg 60000 FILTER group=1",
        "TS.MRANGE - + AGGREGATION avg 60000 FILTER group=(1,2) GROUPBY group REDUCE max",
    ),
    *on(
        _SHORT,
        "TS.CREATE <out>; DEL <out>",
        "TS.CREATE <out> RETENTION 86400000 LABELS kind new room 1; DEL <out>",
        f"{_appends(5)}; DEL <out>",
        "TS.CREATE <out>; TS.MADD <out> 1 1 <out> 2 2.5 <out> 3 3 <out> 4 4.5 <out> 5 5; DEL <out>",
        "TS.ALTER <key> RETENTION 0",
        _RULE,
        "TS.GET <key>",
        "TS.INFO <key>",
        "TS.RANGE <key> - +",
        "TS.MGET FILTER id=key:0:000000",
        "TS.MGET WITHLABELS FILTER group=1",
        "TS.MRANGE - + FILTER id=key:0:000000",
        "TS.MREVRANGE - + COUNT 5 FILTER group=1",
        "TS.QUERYINDEX id=key:0:000000",
        "TS.QUERYINDEX group=1 id!=key:0:000000",
        "TS.QUERYLABELS VALUES group",
    ),
]
