"""Generators of the commands of time series; see ../commands.py."""

from collections.abc import Callable

from differential.values import Values

# Redis has these from 8.10 on.
NEWER = (b"TS.NRANGE", b"TS.NREVRANGE", b"TS.QUERYLABELS", b"TS.READ")
# Another argument could make a sample late, or leave its timestamp to the clock.
AS_MADE = (b"TS.ADD", b"TS.MADD", b"TS.INCRBY", b"TS.DECRBY")
# Only these keys get late samples and deletions. The comparison with Redis skips their rules.
_DISORDERED = (b"a", b"b")
_AGGREGATORS = (b"min", b"max", b"sum", b"avg", b"count", b"first", b"last", b"range", b"std.p",
                b"std.s", b"var.p", b"var.s", b"twa", b"countnan", b"countall")
_POLICIES = (b"block", b"first", b"last", b"min", b"max", b"sum")
_Make = Callable[[Values], list[bytes]]


def _source(v: Values) -> bytes:
    return v.one(*_DISORDERED, b"s1", b"s1", b"s2")


def _target(v: Values) -> bytes:
    return v.one(b"t1", b"t2")


def _key(v: Values) -> bytes:
    return _target(v) if v.random.random() < 0.3 else _source(v)


def _valid(v: Values, *words: bytes) -> bytes:
    return v.one(*words) if v.random.random() < 0.98 else v.one(b"-1", b"x", b"1.5")


def _option(v: Values, chance: float, name: bytes, *words: bytes) -> list[bytes]:
    return list(v.maybe(chance, v.word(name), _valid(v, *words)))


def _time(v: Values) -> bytes:
    return _valid(v, b"%d" % v.random.randrange(120))


def _value(v: Values) -> bytes:
    """Sums of quarters are exact in any order."""
    return _valid(v, b"%g" % (v.random.randint(-20, 60) / 4))


def _sample(v: Values) -> list[bytes]:
    key = _source(v)
    return [key, _time(v) if key in _DISORDERED else b"%d" % v.later(), _value(v)]


def _alterable(v: Values) -> list[bytes]:
    labels = [b"room", v.one(b"hall", b"yard"), *v.maybe(0.5, b"kind", v.one(b"x", b"y"))]
    return [*_option(v, 0.1, b"RETENTION", b"0", b"1000"),
            *_option(v, 0.4, b"CHUNK_SIZE", b"48", b"128"),
            *_option(v, 0.7, b"DUPLICATE_POLICY", *_POLICIES),
            *v.maybe(0.1, b"IGNORE", b"5", b"2"), *v.maybe(0.8, v.word(b"LABELS"), *labels)]


def _options(v: Values) -> list[bytes]:
    return [*_option(v, 0.3, b"ENCODING", b"COMPRESSED", b"UNCOMPRESSED"), *_alterable(v)]


def _increment(v: Values) -> list[bytes]:
    return [_source(v), _value(v), b"TIMESTAMP", b"%d" % v.later(), *_options(v)]


def _rule(v: Values) -> list[bytes]:
    return [_source(v), _target(v), *_option(v, 1, b"AGGREGATION", *_AGGREGATORS),
            _valid(v, b"10", b"25"), *v.maybe(0.3, b"3")]


def _range(v: Values, *aggregators: bytes) -> list[bytes]:
    aggregation = [*_option(v, 0.3, b"ALIGN", b"3", b"start"), b"AGGREGATION", *aggregators,
                   _valid(v, b"7", b"20"), *_option(v, 0.2, b"BUCKETTIMESTAMP", b"-", b"+", b"~"),
                   *v.maybe(0.2, b"EMPTY")]
    return [v.one(b"-", _time(v)), v.one(b"+", b"+", _time(v)), *v.maybe(0.2, v.word(b"LATEST")),
            *v.maybe(0.1, b"FILTER_BY_TS", *(b"%d" % time for time in range(0, 120, 3))),
            *v.maybe(0.1, b"FILTER_BY_VALUE", b"0", _value(v)),
            *_option(v, 0.2, b"COUNT", b"1", b"4"), *v.maybe(0.6, *aggregation)]


def _aggregators(v: Values) -> bytes:
    return b",".join(v.random.choices(_AGGREGATORS, k=v.random.choice([1, 1, 1, 2])))


def _filter(v: Values) -> list[bytes]:
    return [_valid(v, b"room=hall", b"room=(hall,yard)", b"kind=x"),
            *v.maybe(0.4, v.one(b"kind=", b"kind!=", b"room!=yard", b"kind!=(x,z)"))]


def _shown_labels(v: Values) -> list[bytes]:
    return list(v.random.choice([[], [b"WITHLABELS"], [b"SELECTED_LABELS", b"kind", b"none"]]))


def _of_key(v: Values) -> list[bytes]:
    return [_key(v), *_range(v, _aggregators(v))]


def _of_keys(v: Values) -> list[bytes]:
    return [b"2", _key(v), _key(v), *_range(v, _aggregators(v), _aggregators(v))]


def _of_labels(v: Values) -> list[bytes]:
    reducer = _valid(v, b"sum", b"max", b"avg", b"count", b"range")
    return [*_range(v, v.one(*_AGGREGATORS)), *_shown_labels(v), b"FILTER", *_filter(v),
            *v.maybe(0.4, b"GROUPBY", b"room", b"REDUCE", reducer)]


COMMANDS: dict[bytes, tuple[float, _Make]] = {
    b"DEL": (0.5, lambda v: [_key(v)]),
    b"TS.CREATE": (4, lambda v: [v.one(_source(v), _target(v)), *_options(v)]),
    b"TS.ALTER": (1, lambda v: [_key(v), *_alterable(v)]),
    b"TS.ADD": (12, lambda v: [*_sample(v), *_option(v, 0.3, b"ON_DUPLICATE", *_POLICIES),
                               *_options(v)]),
    b"TS.MADD": (6, lambda v: [word for one in v.some(lambda: _sample(v), 1, 6) for word in one]),
    b"TS.INCRBY": (1, _increment),
    b"TS.DECRBY": (1, _increment),
    b"TS.DEL": (1, lambda v: [v.one(*_DISORDERED), _time(v), _time(v)]),
    b"TS.CREATERULE": (4, _rule),
    b"TS.DELETERULE": (0.5, lambda v: [_source(v), _target(v)]),
    b"TS.GET": (2, lambda v: [_key(v), *v.maybe(0.5, b"LATEST")]),
    b"TS.INFO": (2, lambda v: [_key(v)]),
    b"TS.RANGE": (6, _of_key),
    b"TS.REVRANGE": (4, _of_key),
    b"TS.NRANGE": (1, _of_keys),
    b"TS.NREVRANGE": (1, _of_keys),
    b"TS.READ": (1, lambda v: [_key(v), _time(v), *_option(v, 0.5, b"MAX_COUNT", b"2")]),
    b"TS.QUERYINDEX": (2, _filter),
    b"TS.QUERYLABELS": (1, lambda v: [*v.random.choice([[b"LABELS"], [b"VALUES", b"room"]]),
                                      *v.maybe(0.5, b"FILTER", *_filter(v))]),
    b"TS.MGET": (2, lambda v: [*v.maybe(0.3, b"LATEST"), *_shown_labels(v), b"FILTER",
                               *_filter(v)]),
    b"TS.MRANGE": (3, _of_labels),
    b"TS.MREVRANGE": (2, _of_labels),
}
