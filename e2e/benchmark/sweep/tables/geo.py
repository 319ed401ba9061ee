"""Workloads of the geo commands."""

from benchmark.sweep.workload import SMALL_KEYS, Command, Data, on

_COLUMNS = 32
_STEP_DEGREES = 0.01


def _fill(data: Data, key: str, numbers: range) -> list[Command]:
    """Places the members on a grid, about a kilometre apart."""
    points = [(13 + i % _COLUMNS * _STEP_DEGREES, 52 + i // _COLUMNS * _STEP_DEGREES,
               data.member(i)) for i in numbers]
    return [["GEOADD", key, *(word for point in points for word in point)]]


_KINDS = [
    Data("10 places", _fill, 10, "listpack", SMALL_KEYS),
    Data("1000 places", _fill, 1000, "skiplist"),
]

WORKLOADS = on(
    _KINDS,
    "GEOADD <key> 13.1 52.1 new; ZREM <key> new",
    "GEOPOS <key> <member>",
    "GEOHASH <key> <member>",
    "GEODIST <key> <member> member:00000",
    "GEOSEARCH <key> FROMLONLAT 13 52 BYRADIUS 5 km ASC",
    "GEOSEARCH <key> FROMMEMBER <member> BYBOX 10 10 km WITHCOORD WITHDIST",
    "GEOSEARCHSTORE <out> <key> FROMMEMBER <member> BYRADIUS 5 km",
    "GEORADIUS <key> 13 52 5 km",
    "GEORADIUS_RO <key> 13 52 50 km COUNT 10",
    "GEORADIUSBYMEMBER <key> <member> 5 km",
    "GEORADIUSBYMEMBER_RO <key> <member> 5 km WITHDIST",
)
