"""Generators of the commands for places on a globe; see commands.py."""

# Each place mostly has its own position, so that no two distances are equal.
_PLACES = {
    b"p1": (b"13.361389", b"38.115556"), b"p2": (b"15.087269", b"37.502669"),
    b"p3": (b"0", b"0"), b"p4": (b"179.9", b"10"), b"p5": (b"-179.9", b"10.5"),
    b"p6": (b"2.35", b"48.85"), b"p7": (b"-122.4", b"37.7"), b"p8": (b"10", b"84"),
    b"p9": (b"11", b"-84"), b"edge": (b"180", b"0"), b"pole": (b"20", b"85.05112878"),
}
# Corners of the search polygons. No corner is a stored place. All are far from the poles and the
# antimeridian, because Valkey misses places in polygons that reach there.
_CORNERS = [(b"-5", b"-6"), (b"25", b"-4"), (b"27", b"55"), (b"-7", b"53"), (b"14", b"30"),
            (b"14.5", b"45"), (b"5", b"41")]
_BAD_POSITIONS = [(b"181", b"0"), (b"0", b"86"), (b"x", b"0"), (b"0", b"nan"), (b"inf", b"0")]
# No two members of this key share a position. Only its searches get a COUNT, because each server
# has its own order for places at the same distance when it sorts only the first few.
DISTINCT_KEY = b"g1"


def may_write_distinct_key(name: bytes, arguments: list[bytes]) -> bool:
    """True if an odd form of the command could put two members of DISTINCT_KEY at one position."""
    return name in (b"GEOADD", b"GEOSEARCHSTORE") and DISTINCT_KEY in arguments


def _pair(v):
    if v.random.random() < 0.05:
        return v.random.choice(_BAD_POSITIONS)
    return _PLACES[_place(v)]


def _place(v):
    return v.random.choice(list(_PLACES))


def _unit(v):
    return v.word(b"m", b"km", b"ft", b"mi") if v.random.random() < 0.95 else b"cm"


def _length(v):
    return v.random.choice([b"0", b"1000", b"200", b"5000", b"1e7", b"3.5", b"-1", b"x", b"100000"])


def _geo_key(v):
    return v.random.choice([DISTINCT_KEY, b"g2", DISTINCT_KEY, b"z9"])


def _geoadd(v):
    options = v.maybe(0.3, v.word(b"NX", b"XX", b"CH"))
    places = [_place(v) for _ in range(3)]
    words = [word for place in places for word in (*_PLACES[place], place)]
    if v.random.random() < 0.1:
        words = [*v.random.choice(_BAD_POSITIONS), b"p1"]
    return [_geo_key(v), *options, *words]


def _count(v, key):
    return v.maybe(0.6 if key == DISTINCT_KEY else 0, v.word(b"COUNT"), v.small())


def _with(v, key):
    return [
        *v.maybe(0.3, v.word(b"WITHDIST")), *v.maybe(0.2, v.word(b"WITHHASH")),
        *v.maybe(0.2, v.word(b"WITHCOORD")), *_count(v, key), *v.maybe(0.1, v.word(b"ANY")),
    ]


def _georadius(v):
    key = _geo_key(v)
    return [key, *_pair(v), _length(v), _unit(v), v.word(b"ASC", b"DESC"), *_with(v, key)]


def _georadius_bymember(v):
    key = _geo_key(v)
    return [key, _place(v), _length(v), _unit(v), v.word(b"ASC", b"DESC"), *_with(v, key)]


def _store(v):
    return v.maybe(0.6, v.word(b"STORE", b"STOREDIST"), v.random.choice([b"g2", b"g3"]))


def _polygon(v):
    choices = _CORNERS if v.random.random() < 0.9 else _CORNERS + _BAD_POSITIONS
    corners = [word for _ in range(v.random.randint(2, 5)) for word in v.random.choice(choices)]
    count = str(len(corners) // 2).encode() if v.random.random() < 0.9 else v.small()
    return [v.word(b"BYPOLYGON"), count, *corners]


def _area(v):
    center = v.random.choice(
        [[v.word(b"FROMMEMBER"), _place(v)], [v.word(b"FROMLONLAT"), *_pair(v)]]
    )
    shape = v.random.choice([
        [v.word(b"BYRADIUS"), _length(v), _unit(v)],
        [v.word(b"BYBOX"), _length(v), _length(v), _unit(v)],
        _polygon(v),
    ])
    words = center + shape + [v.word(b"ASC", b"DESC")]
    return words if v.random.random() < 0.95 else words[len(center):]


def _geosearch(v):
    key = _geo_key(v)
    return [key, *_area(v), *_with(v, key)]


def _geosearchstore(v):
    key = _geo_key(v)
    return [v.random.choice([b"g2", b"g3"]), key, *_area(v), *_count(v, key),
            *v.maybe(0.3, v.word(b"STOREDIST"))]


COMMANDS = {
    b"GEOADD": (8, _geoadd),
    b"GEODIST": (3, lambda v: [_geo_key(v), _place(v), _place(v), *v.maybe(0.5, _unit(v))]),
    b"GEOHASH": (3, lambda v: [_geo_key(v), *v.some(lambda: _place(v), 1, 3)]),
    b"GEOPOS": (3, lambda v: [_geo_key(v), *v.some(lambda: _place(v), 1, 3)]),
    b"GEORADIUS": (4, lambda v: _georadius(v) + _store(v)),
    b"GEORADIUSBYMEMBER": (4, lambda v: _georadius_bymember(v) + _store(v)),
    b"GEORADIUS_RO": (3, _georadius),
    b"GEORADIUSBYMEMBER_RO": (3, _georadius_bymember),
    b"GEOSEARCH": (6, _geosearch),
    b"GEOSEARCHSTORE": (4, _geosearchstore),
}
