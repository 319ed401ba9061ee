"""Workloads of arrays. A member is the index of an element."""

from benchmark.sweep.workload import SMALL_KEYS, Command, Data, on


def _fill(data: Data, key: str, numbers: range) -> list[Command]:
    return [["ARMSET", key, *(word for i in numbers for word in (data.member(i), data.value))]]


def _array(title: str, size: int, step: int, keys: int = 1, value: str | int = "v" * 16) -> Data:
    return Data(title, _fill, size, "sliced-array", keys, value, lambda index: index * step,
                {"<size>": [size], "<end>": [size * step - 1]})


_SMALL = _array("array of 10", 10, 1, SMALL_KEYS)
LARGE = _array("array of 1000", 1000, 1)
_SPARSE = _array("array of 1000 with gaps", 1000, 1000)
_WIDE = _array("array of 100 x 1 kB", 100, 1, value="v" * 1024)
_NUMBERS = _array("array of 1000 numbers", 1000, 1, value=12345)

WORKLOADS = [
    *on(
        [_SMALL, LARGE, _SPARSE, _WIDE],
        "ARGET <key> <member>",
        "ARSET <key> <member> <value>",
        "ARDEL <key> <member>; ARMSET <key> <member> <value>",
        "ARMGET <key> <members>",
        "ARSCAN <key> 0 <end>",
    ),
    *on(
        [_SMALL, LARGE],
        "ARLEN <key>",
        "ARCOUNT <key>",
        "ARNEXT <key>",
        "ARINFO <key>",
        "ARGETRANGE <key> 0 <end>",
        "ARDELRANGE <key> 0 2; ARSET <key> 0 <value> <value> <value>",
        "ARSEEK <key> <member>; ARINSERT <key> <value>",
        "ARLASTITEMS <key> 10",
        "ARRING <key> <size> <value>",
        "ARGREP <key> 0 <end> MATCH vvv",
        "ARGREP <key> 0 <end> RE ^v+$",
    ),
    *on(_NUMBERS, "AROP <key> 0 <end> SUM", "AROP <key> 0 <end> MAX"),
]
