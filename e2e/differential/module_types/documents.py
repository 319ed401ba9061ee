"""Generators of the JSON commands; see ../commands.py."""

from collections.abc import Callable

from differential.values import Values

# Redis reorders an object when it deletes a member. Only this key loses members, and it is only
# read as a whole.
_PRUNED_KEY = b"pruned"
_NAMES = (b"a", b"b", b"n", b"s", b"t", b"list")
_NUMBERS = (b"0", b"1", b"2", b"-3", b"300", b"70000", b"5000000000", b"1.5", b"-2.50", b"1E2")
_STRINGS = (b'""', b'"a"', b'"hello"', rb'"q\"\\\/\n\u0001"', rb'"\u00e9\ud83d\ude00"',
            '"größe"'.encode(), b'"%s"' % (b"x" * 300))
_EXTREMES = (b"9223372036854775807", b"-9223372036854775808", b"18446744073709551615", b"0.1",
             b"1e308", b"1e-7", b"1e16", b"-0.0")
_BAD_TEXTS = (b"", b"{", b"[1,]", b"nul", b"'a'", b'{"a"}', b"01", b"1e999", rb'"\ud800"')
# No index is below -1, because Redis moves an index before an array's start to the start.
_INDEXES = (b"[0]", b"[1]", b"[-1]", b"[7]", b"[0,2]", b"[1:]", b"[:2]", b"[-2:]", b"[0:9:2]")
_STEPS = (b".*", b"[*]", b'["a"]', b"['list']", b'["n","s"]', b".nope")
_FILTERS = (b"@>1", b"@<=1.5", b'@=="a"', b"@==true", b"@.n", b"@.n>=1", b"@.n<$.n", b"@.t==false",
            b'@.s=~"^h.*o"', b'@.n>0&&@.s>"a"', b"@.n==0 || (@.t==true && @.n<2)", b"@!=1")
_BAD_PATHS = (b"$[", b"$.a[x]", b"$..", b"$[?(@.a==)]", b"a[", b"$['a]")
_LONG_ELEMENTS = 400  # Such an array is too large for one packed allocation.


def _key(v: Values) -> bytes:
    return v.one(b"j1", b"j1", b"j1", b"j2", b"j2", b"a")


def _value(v: Values, depth: int = 2, null: bytes = b"null") -> bytes:
    kind = v.random.random() if depth else 1
    if kind < 0.2:
        return _array(v, depth - 1)
    if kind < 0.4:
        names = v.random.sample(_NAMES, v.random.randrange(4))
        return b"{%s}" % b",".join(b'"%s":%s' % (one, _value(v, depth - 1, null)) for one in names)
    return v.one(*_NUMBERS, *_STRINGS, b"true", b"false", null)


def _array(v: Values, depth: int) -> bytes:
    if v.random.random() < 0.01:
        return b"[%s]" % b",".join(_value(v, 0) for _ in range(_LONG_ELEMENTS))
    return b"[%s]" % b", ".join(v.some(lambda: _value(v, depth), 0, 5))


def _record(v: Values, depth: int = 1) -> bytes:
    """An object in which the names n, s, t and list have the types that the commands expect."""
    return b'{"n":%s,"s":%s,"a":%s,"t":%s,"list":%s,"b":%s}' % (
        v.one(*_NUMBERS, *_EXTREMES), v.one(*_STRINGS), _record(v, 0) if depth else _value(v),
        v.one(b"true", b"false"), _array(v, 1), _value(v))


def _text(v: Values) -> bytes:
    return v.one(*_BAD_TEXTS) if v.random.random() < 0.03 else _value(v)


def _step(v: Values) -> bytes:
    name = b"." + v.one(*_NAMES)
    return v.one(name, name, b"." + name, b".list" + v.one(*_INDEXES), v.one(*_INDEXES),
                 v.one(*_STEPS), b"[?(%s)]" % v.one(*_FILTERS))


def _path(v: Values, name: bytes = b"") -> bytes:
    """A JSONPath or a legacy path, which often ends at a member with this name."""
    kind = v.random.random()
    if kind < 0.02:
        return v.one(*_BAD_PATHS)
    if kind < 0.5:
        return v.one(b"$.", b"$..", b"$.a.", b"$.*.", b".", b"", b"a.") + (name or v.one(*_NAMES))
    return v.one(b"$", b"$", b"$", b"") + b"".join(v.some(lambda: _step(v), 0, 2)) or b"."


def _at(name: bytes) -> Callable[[Values], list[bytes]]:
    return lambda v: [_key(v), *v.maybe(0.9, _path(v, name))]


def _assignment(v: Values) -> list[bytes]:
    if v.random.random() < 0.6:
        return [v.one(_key(v), _key(v), _PRUNED_KEY), v.one(b"$", b"."), _record(v)]
    return [_key(v), _path(v), _text(v)]


def _set(v: Values) -> list[bytes]:
    if v.random.random() < 0.05:
        return [b"narrow", b"$", v.one(b"[0.1,2.5]", b'{"a":[1.5,7e4]}', b"[1,2]", b"[3.14159]"),
                b"FPHA", v.word(b"FP16", b"BF16", b"FP32", b"FP64", b"BAD")]
    return [*_assignment(v), *v.maybe(0.2, v.word(b"NX", b"XX"))]


def _get(v: Values) -> list[bytes]:
    kind = v.random.random()
    if kind < 0.2:
        return [v.one(_PRUNED_KEY, _PRUNED_KEY, b"narrow")]
    if kind < 0.3:
        return [_key(v), _path(v), _path(v)]
    return [_key(v), *v.maybe(0.1, v.word(b"INDENT"), b"\t"), *v.maybe(0.1, b"NEWLINE", b"\n"),
            *v.maybe(0.1, b"SPACE", b" "), *v.maybe(0.9, _path(v))]


def _delete(v: Values) -> list[bytes]:
    if v.random.random() < 0.6:
        return [_PRUNED_KEY, *v.maybe(0.95, _path(v))]
    return [_key(v), _path(v, b"list") + v.one(*_INDEXES)]


def _merge(v: Values) -> list[bytes]:
    if v.random.random() < 0.4:
        return [_PRUNED_KEY, _path(v, b"a"), v.one(_text(v), b'{"n":null,"a":{"s":null}}')]
    return [_key(v), _path(v, b"a"), _value(v, null=b"0")]


def _arithmetic(v: Values) -> list[bytes]:
    return [_key(v), _path(v, b"n"), v.one(b"0", b"1", b"2", b"2", b"-1", b"0.5", b"2.0", b'"a"')]


def _list(v: Values) -> list[bytes]:
    return [_key(v), _path(v, b"list")]


COMMANDS = {
    b"JSON.SET": (16, _set),
    b"JSON.MSET": (2, lambda v: [*_assignment(v), *v.maybe(0.7, *_assignment(v))]),
    b"JSON.GET": (14, _get),
    b"JSON.MGET": (2, lambda v: [*v.some(lambda: _key(v), 1, 3), _path(v)]),
    b"JSON.DEL": (4, _delete),
    b"JSON.FORGET": (1, _delete),
    b"JSON.MERGE": (4, _merge),
    b"JSON.CLEAR": (1, _at(b"")),
    b"JSON.TYPE": (2, _at(b"")),
    b"JSON.RESP": (2, _at(b"")),
    b"JSON.TOGGLE": (2, _at(b"t")),
    b"JSON.NUMINCRBY": (3, _arithmetic),
    b"JSON.NUMMULTBY": (2, _arithmetic),
    b"JSON.NUMPOWBY": (1, _arithmetic),
    b"JSON.STRLEN": (2, _at(b"s")),
    b"JSON.STRAPPEND": (2, lambda v: [*_at(b"s")(v), v.one(*_STRINGS, _text(v))]),
    b"JSON.OBJKEYS": (2, _at(b"a")),
    b"JSON.OBJLEN": (2, _at(b"a")),
    b"JSON.ARRLEN": (2, _at(b"list")),
    b"JSON.ARRAPPEND": (3, lambda v: [*_list(v), *v.some(lambda: _text(v), 1, 3)]),
    b"JSON.ARRINSERT": (3, lambda v: [*_list(v), v.small(), *v.some(lambda: _text(v), 1, 2)]),
    b"JSON.ARRINDEX": (3, lambda v: [*_list(v), _text(v), *v.some(v.small, 0, 2)]),
    b"JSON.ARRPOP": (3, lambda v: [*_list(v), v.small()][: v.random.randint(1, 3)]),
    b"JSON.ARRTRIM": (2, lambda v: [*_list(v), v.small(), v.small()]),
    b"JSON.DEBUG": (1, lambda v: [v.word(b"MEMORY", b"MEMORY", b"BAD"), *_at(b"")(v)]),
}
