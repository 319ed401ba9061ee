"""Workloads of HyperLogLogs."""

from benchmark.sweep.workload import Command, Data, on


def _fill(data: Data, key: str, numbers: range) -> list[Command]:
    return [["PFADD", key, *map(data.member, numbers)]]


_KINDS = [
    Data(f"HyperLogLog of {size}", _fill, size, encoding, encoding_query="PFDEBUG ENCODING <key>")
    for size, encoding in ((100, "sparse"), (10_000, "dense"))
]

WORKLOADS = [
    *on(
        _KINDS,
        "PFADD <key> <member>",
        "PFADD <key> <members>",
        "PFCOUNT <key>",
        "PFCOUNT <key> <other>",
        "PFMERGE <out> <key> <other>",
        # PFMERGE discards the cached count, so this PFCOUNT reads all registers.
        "PFMERGE <key> <key>; PFCOUNT <key>",
    ),
    *on(_KINDS[0], "PFADD <out> <members>; DEL <out>"),
]
