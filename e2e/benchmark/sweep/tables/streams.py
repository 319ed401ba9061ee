"""Workloads of streams. A member is the ID of an entry."""

from benchmark.sweep.workload import VALUE, Command, Data, on


def _id(index: int) -> str:
    return f"{index + 1}-0"


def _fill(data: Data, key: str, numbers: range) -> list[Command]:
    """In the group `busy` all entries are pending. The group `idle` has read none."""
    return [
        *(["XADD", key, _id(i), "field", data.value] for i in numbers),
        ["XGROUP", "CREATE", key, "idle", 0],
        ["XGROUP", "CREATE", key, "busy", 0],
        ["XREADGROUP", "GROUP", "busy", "c", "STREAMS", key, ">"],
    ]


def _stream(title: str, size: int, value: str = VALUE) -> Data:
    return Data(title, _fill, size, "stream", value=value, member=_id, words={"<size>": [size]})


SMALL = _stream("stream of 10", 10)
LARGE = _stream("stream of 1000", 1000)
_WIDE = _stream("stream of 100 x 1 kB", 100, "v" * 1024)
# A stream never accepts a deleted ID again, so the cycles that delete by ID use a new stream.
_NEW = "XADD <out> 1 f <value>; XADD <out> 2 f <value>"

WORKLOADS = [
    *on(
        [SMALL, LARGE, _WIDE],
        "XADD <key> MAXLEN <size> * field <value>",
        "XRANGE <key> - +",
        "XREAD COUNT 10 STREAMS <key> 0",
    ),
    *on(
        [SMALL, LARGE],
        "XADD <key> * field <value>; XTRIM <key> MAXLEN <size>",
        "XLEN <key>",
        "XRANGE <key> <member> + COUNT 1",
        "XREVRANGE <key> + - COUNT 10",
        "XADD <key> MAXLEN <size> * field <value>; XREADGROUP GROUP idle c NOACK STREAMS <key> >",
        "XGROUP SETID <key> idle 0; XREADGROUP GROUP idle c COUNT 1 STREAMS <key> >;"
        " XACK <key> idle 1",
        "XREADGROUP GROUP busy c COUNT 10 STREAMS <key> 0",
        "XPENDING <key> busy",
        "XPENDING <key> busy - + 10",
        "XCLAIM <key> busy c 0 <member>",
        "XAUTOCLAIM <key> busy c 0 <member> COUNT 10",
        "XNACK <key> busy FAIL IDS 1 <member>; XCLAIM <key> busy c 0 <member> JUSTID",
        "XINFO STREAM <key>",
    ),
    *on(
        SMALL,
        f"{_NEW}; XDEL <out> 1 2; DEL <out>",
        f"{_NEW}; XDELEX <out> IDS 2 1 2; DEL <out>",
        f"{_NEW}; XGROUP CREATE <out> g 0; XREADGROUP GROUP g c STREAMS <out> >;"
        " XACKDEL <out> g IDS 2 1 2; DEL <out>",
        "XGROUP CREATE <key> new $; XGROUP DESTROY <key> new",
        "XGROUP CREATECONSUMER <key> idle new; XGROUP DELCONSUMER <key> idle new",
        "XINFO GROUPS <key>",
        "XINFO CONSUMERS <key> busy",
        "XSETID <key> 5000",
        "XCFGSET <key> IDMP-MAXSIZE 100",
        "XIDMPRECORD <key> producer <member> <member>",
    ),
]
