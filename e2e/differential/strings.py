"""Generators of the string commands; see commands.py."""

from differential import expiries

_SET_OPTIONS = (b"NX", b"XX", b"GET", b"KEEPTTL")


def _set(v):
    options = []
    if v.random.random() < 0.4:
        options = v.some(lambda: v.word(*_SET_OPTIONS), 1, 2)
    options += v.maybe(0.15, b"IFEQ", v.string())
    if v.random.random() < 0.3:
        options += expiries.option(v)
    return [v.key(), v.string(), *options]


def _getex(v):
    return [v.key(), *v.random.choice(
        [[], [b"PERSIST"], expiries.option(v), expiries.option(v) + [b"PERSIST"], [b"BAD"]]
    )]


def _pairs(v):
    return [value for _ in range(v.random.randint(1, 3)) for value in (v.key(), v.string())]


def _msetex(v):
    pairs = _pairs(v)
    count = str(len(pairs) // 2).encode() if v.random.random() < 0.9 else v.small()
    options = [*v.maybe(0.3, v.word(b"NX", b"XX")),
               *(expiries.option(v) if v.random.random() < 0.5 else v.maybe(0.3, b"KEEPTTL"))]
    return [count, *pairs, *options]


def _lcs(v):
    options = v.random.choice(
        [[], [b"LEN"], [b"IDX"], [b"IDX", b"WITHMATCHLEN"], [b"IDX", b"MINMATCHLEN", v.small()],
         [b"LEN", b"IDX"], [b"BAD"]]
    )
    return [v.key(), v.key(), *options]


COMMANDS = {
    b"SET": (12, _set),
    b"GET": (10, lambda v: [v.key()]),
    b"GETSET": (2, lambda v: [v.key(), v.string()]),
    b"GETDEL": (2, lambda v: [v.key()]),
    b"GETEX": (4, _getex),
    b"SETNX": (2, lambda v: [v.key(), v.string()]),
    b"SETEX": (2, lambda v: [v.key(), v.seconds(), v.string()]),
    b"PSETEX": (2, lambda v: [v.key(), v.milliseconds(), v.string()]),
    b"MGET": (3, lambda v: v.some(v.key, 1, 4)),
    b"MSET": (3, _pairs),
    b"MSETNX": (2, _pairs),
    b"MSETEX": (2, _msetex),
    b"DELIFEQ": (2, lambda v: [v.key(), v.string()]),
    b"APPEND": (4, lambda v: [v.key(), v.string()]),
    b"STRLEN": (3, lambda v: [v.key()]),
    b"INCR": (5, lambda v: [v.key()]),
    b"DECR": (3, lambda v: [v.key()]),
    b"INCRBY": (5, lambda v: [v.key(), v.integer()]),
    b"DECRBY": (4, lambda v: [v.key(), v.integer()]),
    b"INCRBYFLOAT": (6, lambda v: [v.key(), v.floating()]),
    b"GETRANGE": (5, lambda v: [v.key(), v.small(), v.small()]),
    b"SUBSTR": (2, lambda v: [v.key(), v.small(), v.small()]),
    b"SETRANGE": (4, lambda v: [v.key(), v.offset(), v.string()]),
    b"LCS": (3, _lcs),
}
