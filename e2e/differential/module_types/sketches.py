"""Generators of the commands of filters and sketches; see ../commands.py."""

from collections.abc import Callable

from differential.values import Values

# Only this key gets a Top-K's random decay, or so many observations that a t-digest merges them.
# Two slotmesh nodes must agree on it. The comparison with Redis skips it.
_INEXACT_KEY = b"inexact"
_SMALL_KEY = b"few"  # This t-digest stays so small that Redis finds each rank exactly.
# Another argument could allocate gigabytes, or make a further key inexact. After a bad increment,
# Redis never sends the rest of the reply to TOPK.INCRBY.
AS_MADE = (
    b"BF.RESERVE", b"BF.INSERT", b"CF.RESERVE", b"CF.INSERT", b"CF.INSERTNX", b"CMS.INITBYDIM",
    b"CMS.INITBYPROB", b"TOPK.RESERVE", b"TOPK.INCRBY", b"TDIGEST.CREATE", b"TDIGEST.MERGE",
)
_Make = Callable[[Values], list[bytes]]


def _key(v: Values) -> bytes:
    return v.one(b"a", b"b", b"s1", b"s1", b"s2", b"s2")


def _any_key(v: Values) -> bytes:
    return v.one(_INEXACT_KEY, _SMALL_KEY) if v.random.random() < 0.25 else _key(v)


def _number(v: Values, *valid: bytes) -> bytes:
    return v.one(*valid) if v.random.random() < 0.95 else v.one(b"0", b"-1", b"x", b"", b"1.5")


def _option(v: Values, name: bytes, *valid: bytes) -> list[bytes]:
    return list(v.maybe(0.4, v.word(name), _number(v, *valid)))


def _item(v: Values) -> bytes:
    return v.one(v.member(), b"item:%d" % v.random.randrange(100))


def _items(v: Values) -> list[bytes]:
    return [_item(v) for _ in range(v.random.choice([1, 2, 3, 20]))]


def _alone(v: Values) -> list[bytes]:
    return [_key(v)]


def _with_item(v: Values) -> list[bytes]:
    return [_key(v), _item(v)]


def _with_items(v: Values) -> list[bytes]:
    return [_key(v), *_items(v)]


def _increments(v: Values, largest: bytes) -> list[bytes]:
    """Only the last increment may be invalid."""
    valid = [word for item in _items(v)[1:3] for word in (item, v.one(b"1", b"2", largest))]
    return [*valid, _item(v), _number(v, b"1", largest)]


def _scaling(v: Values) -> list[bytes]:
    return [*_option(v, b"EXPANSION", b"1", b"2", b"3"), *v.maybe(0.2, v.word(b"NONSCALING"))]


def _insertion(v: Values) -> list[bytes]:
    return [*_option(v, b"CAPACITY", b"4", b"30", b"1000"), *v.maybe(0.2, v.word(b"NOCREATE")),
            v.word(b"ITEMS"), *v.maybe(0.97, *_items(v))]


def _scan(v: Values) -> list[bytes]:
    return [_key(v), v.one(b"0", b"0", b"1", b"1", b"9", b"1000000", b"x")]


def _chunk(v: Values) -> list[bytes]:
    return [_key(v), v.one(b"1", b"3", b"3", b"1000000", b"x"), b"\x05\x81"]


def _sources(v: Values) -> list[bytes]:
    keys = v.some(lambda: _key(v), 1, 2)
    return [_number(v, b"%d" % len(keys)), *keys]


def _merge_counts(v: Values) -> list[bytes]:
    sources = _sources(v)
    weights = [_number(v, b"1", b"3") for _ in sources[1:]]
    return [_key(v), *sources, *v.maybe(0.4, v.word(b"WEIGHTS"), *weights)]


def _reserve_top(v: Values) -> list[bytes]:
    """With a decay of 1, each collision decrements the bucket, which leaves nothing to chance."""
    key, count = _any_key(v), _number(v, b"1", b"3", b"10")
    shape = [_number(v, b"8", b"500"), _number(v, b"1", b"4")]
    if key == _INEXACT_KEY:
        return [key, count, *v.maybe(0.5, *shape, b"0.5")]
    if count == b"10":
        # Once collisions have lowered a count in a longer list, Redis orders its ties differently.
        shape = [b"2000", b"4"]
    return [key, count, *shape, _number(v, b"1")]


def _observation(v: Values) -> bytes:
    if v.random.random() < 0.03:
        return v.one(b"nan", b"inf", b"-inf", b"x", b"1e400")
    return b"%g" % (v.random.randint(-20, 60) / 4)


def _observe(v: Values) -> list[bytes]:
    key = _any_key(v)
    if key == _INEXACT_KEY:
        return [key, *v.some(lambda: b"%g" % v.random.gauss(5, 5), 1, 300)]
    return [key, *v.some(lambda: _observation(v), 1, 3 if key == _SMALL_KEY else 5)]


def _compression(v: Values, key: bytes) -> list[bytes]:
    if key == _INEXACT_KEY:
        return _option(v, b"COMPRESSION", b"10", b"50")
    return [v.word(b"COMPRESSION"), _number(v, b"5000", b"10000")]


def _create_digest(v: Values) -> list[bytes]:
    key = _any_key(v)
    return [key, *_compression(v, key)]


def _merge_digests(v: Values) -> list[bytes]:
    key = _any_key(v)
    return [key, *_sources(v), *v.maybe(0.3, *_compression(v, key)),
            *v.maybe(0.5, v.word(b"OVERRIDE"))]


def _fraction(v: Values) -> bytes:
    return _number(v, b"0", b"0.1", b"0.25", b"0.5", b"0.9", b"0.999", b"1")


def _ranks(v: Values) -> list[bytes]:
    ranks = v.some(lambda: _number(v, b"0", b"1", b"2", b"5", b"12", b"1000"), 1, 3)
    return [v.one(_SMALL_KEY, _any_key(v)), *ranks]


def _query(make: Callable[[Values], bytes]) -> _Make:
    return lambda v: [_any_key(v), *v.some(lambda: make(v), 1, 3)]


_ERROR_RATES = (b"0.1", b"0.01", b"1e-6", b"0.5")
_BLOOM_FIELDS = (b"CAPACITY", b"SIZE", b"FILTERS", b"ITEMS", b"EXPANSION", b"BAD")
_DELETION = (1, _alone)  # Lets the commands that create a key succeed again.

BLOOM = {
    b"DEL": _DELETION,
    b"BF.RESERVE": (4, lambda v: [_key(v), _number(v, *_ERROR_RATES),
                                  _number(v, b"2", b"10", b"1000"), *_scaling(v)]),
    b"BF.INSERT": (4, lambda v: [_key(v), *_option(v, b"ERROR", *_ERROR_RATES), *_scaling(v),
                                 *_insertion(v)]),
    b"BF.ADD": (3, _with_item),
    b"BF.MADD": (3, _with_items),
    b"BF.EXISTS": (3, _with_item),
    b"BF.MEXISTS": (3, _with_items),
    b"BF.CARD": (2, _alone),
    b"BF.INFO": (3, lambda v: [_key(v), *v.maybe(0.5, v.word(*_BLOOM_FIELDS))]),
    b"BF.DEBUG": (1, _alone),
    b"BF.SCANDUMP": (2, _scan),
    b"BF.LOADCHUNK": (1, _chunk),
}
CUCKOO = {
    b"DEL": _DELETION,
    b"CF.RESERVE": (5, lambda v: [_key(v), _number(v, b"4", b"20", b"1000"),
                                  *_option(v, b"BUCKETSIZE", b"1", b"2", b"4"),
                                  *_option(v, b"MAXITERATIONS", b"1", b"50"),
                                  *_option(v, b"EXPANSION", b"0", b"1", b"2")]),
    b"CF.INSERT": (2, lambda v: [_key(v), *_insertion(v)]),
    b"CF.INSERTNX": (2, lambda v: [_key(v), *_insertion(v)]),
    b"CF.ADD": (3, _with_item),
    b"CF.ADDNX": (2, _with_item),
    b"CF.DEL": (6, _with_item),
    b"CF.EXISTS": (2, _with_item),
    b"CF.MEXISTS": (2, _with_items),
    b"CF.COUNT": (3, _with_item),
    b"CF.COMPACT": (1, _alone),
    b"CF.INFO": (2, _alone),
    b"CF.DEBUG": (1, _alone),
    b"CF.SCANDUMP": (2, _scan),
    b"CF.LOADCHUNK": (0.5, _chunk),
}
COUNT_MIN = {
    b"DEL": _DELETION,
    b"CMS.INITBYDIM": (4, lambda v: [_key(v), _number(v, b"20"), _number(v, b"4")]),
    b"CMS.INITBYPROB": (2, lambda v: [_key(v), _number(v, b"0.1", b"0.003"), _number(v, b"0.1")]),
    b"CMS.INCRBY": (10, lambda v: [_key(v), *_increments(v, v.one(b"70000", b"2000000000"))]),
    b"CMS.QUERY": (8, _with_items),
    b"CMS.MERGE": (4, _merge_counts),
    b"CMS.INFO": (3, _alone),
}
TOP_K = {
    b"DEL": _DELETION,
    b"TOPK.RESERVE": (6, _reserve_top),
    b"TOPK.ADD": (8, lambda v: [_any_key(v), *_items(v)]),
    b"TOPK.INCRBY": (6, lambda v: [_any_key(v), *_increments(v, b"300")]),
    b"TOPK.QUERY": (4, _query(_item)),
    b"TOPK.COUNT": (4, _query(_item)),
    b"TOPK.LIST": (5, lambda v: [_any_key(v), *v.maybe(0.5, v.word(b"WITHCOUNT"))]),
    b"TOPK.INFO": (1, _alone),
}
T_DIGEST = {
    b"DEL": _DELETION,
    b"TDIGEST.CREATE": (6, _create_digest),
    b"TDIGEST.ADD": (12, _observe),
    b"TDIGEST.MERGE": (2, _merge_digests),
    b"TDIGEST.RESET": (1, _alone),
    b"TDIGEST.QUANTILE": (3, _query(_fraction)),
    b"TDIGEST.CDF": (3, _query(_observation)),
    b"TDIGEST.RANK": (2, _query(_observation)),
    b"TDIGEST.REVRANK": (2, _query(_observation)),
    b"TDIGEST.BYRANK": (2, _ranks),
    b"TDIGEST.BYREVRANK": (2, _ranks),
    b"TDIGEST.TRIMMED_MEAN": (3, lambda v: [_any_key(v), *sorted([_fraction(v), _fraction(v)])]),
    b"TDIGEST.MIN": (1, _alone),
    b"TDIGEST.MAX": (1, _alone),
    b"TDIGEST.INFO": (2, _alone),
}
