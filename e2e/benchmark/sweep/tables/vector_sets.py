"""Workloads of vector sets."""

import functools
import random
import struct

from benchmark.sweep.workload import Command, Data, on

_SIZE = 200


@functools.cache
def _vector(number: int, dimensions: int) -> bytes:
    chance = random.Random(number)
    return struct.pack(f"<{dimensions}f", *(chance.gauss(0, 1) for _ in range(dimensions)))


def _vectors(dimensions: int, option: str, encoding: str) -> Data:
    def fill(data: Data, key: str, numbers: range) -> list[Command]:
        return [["VADD", key, "FP32", _vector(i, dimensions), data.member(i), option,
                 "SETATTR", f'{{"year":{1900 + i}}}'] for i in numbers]

    words: dict[str, Command] = {
        "<vector>": ["FP32", _vector(_SIZE, dimensions)],
        "<encoding>": [option],
    }
    return Data(f"{_SIZE} vectors of {dimensions}", fill, _SIZE, encoding, words=words,
                encoding_query="VINFO <key>")


_SMALL = _vectors(32, "Q8", "int8")
_LARGE = [_vectors(768, *kind) for kind in (("Q8", "int8"), ("NOQUANT", "f32"), ("BIN", "bin"))]

WORKLOADS = [
    # Without NOTHREAD, Redis also pays for a thread for each search.
    *on(
        [_SMALL, *_LARGE],
        "VSIM <key> <vector> COUNT 10 NOTHREAD",
        "VADD <key> <vector> new <encoding>; VREM <key> new",
        "VEMB <key> <member>",
    ),
    *on(
        _SMALL,
        "VSIM <key> ELE <member> WITHSCORES",
        "VSIM <key> <vector> FILTER .year>2000 NOTHREAD",
        "VCARD <key>",
        "VDIM <key>",
        "VINFO <key>",
        "VISMEMBER <key> <member>",
        "VLINKS <key> <member>",
        "VRANDMEMBER <key>",
        "VRANGE <key> - + 10",
        "VGETATTR <key> <member>",
        'VSETATTR <key> <member> {"year":2000}',
    ),
]
