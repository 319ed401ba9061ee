"""A server under the sweep: loads a workload's data, and checks that the workload is valid."""

import contextlib
import functools
import random
from collections.abc import Iterable, Iterator

from benchmark.pipelined_load import MARKER, MARKER_REQUEST, Load
from benchmark.sweep.workload import Command, Data, Workload, other_key, out_key
from harness.node import Node, fields
from harness.resp import Connection, RespError, encode

PIPELINE = 32
# A client has at least this many different pipelines, so that the members vary.
_PIPELINES_MIN = 4
_CHECKED_CYCLES = 3
_SIZE_COMMANDS = {
    "none": "EXISTS",
    "string": "STRLEN",
    "list": "LLEN",
    "hash": "HLEN",
    "set": "SCARD",
    "zset": "ZCARD",
    "stream": "XLEN",
    "array": "ARCOUNT",
    "vectorset": "VCARD",
    "ReJSON-RL": "JSON.GET",  # A document has no single size, so all of it must stay the same.
    "MBbloom--": "BF.CARD",
    "bloomfltr": "BF.CARD",
    # No command returns only the size of these.
    **dict.fromkeys(("MBbloomCF", "CMSk-TYPE", "TopK-TYPE", "TDIS-TYPE", "TSDB-TYPE"), "EXISTS"),
}
_MISSES: tuple[object, ...] = (None, [], [None], b"[]")


class InvalidWorkload(Exception):
    """The workload does not measure what its name says."""


def _key(client: int, number: int) -> str:
    return f"key:{client}:{number:06d}"


_FIRST_KEY = _key(0, 0)


def _encoded(commands: Iterable[Command]) -> bytes:
    return b"".join(map(encode, commands))


@functools.lru_cache(maxsize=16)
def _filling(data: Data, client: int, with_other: bool) -> bytes:
    if data.fill is None:
        return b""
    commands: list[Command] = []
    for key in (_key(client, number) for number in range(data.keys)):
        commands += data.fill(data, key, range(data.size))
        if with_other:
            first = (data.size + 1) // 2
            commands += data.fill(data, other_key(key), range(first, first + data.size))
    return _encoded(commands)


def _cycles_per_pipeline(workload: Workload) -> int:
    return max(1, round(PIPELINE / (workload.cycle.count(";") + 1)))


def requests_per_pipeline(workload: Workload) -> int:
    """The multiple of the cycle's length that is nearest to PIPELINE."""
    return _cycles_per_pipeline(workload) * (workload.cycle.count(";") + 1)


@functools.lru_cache(maxsize=16)
def _pipelines(workload: Workload, client: int, dump: bytes) -> list[bytes]:
    data, cycles = workload.data, _cycles_per_pipeline(workload)
    chance = random.Random(client)

    def cycle() -> bytes:
        key = _key(client, chance.randrange(data.keys))
        return _encoded(data.commands(workload.cycle, key, chance.randrange(data.size), dump))

    count = max(_PIPELINES_MIN, data.keys // PIPELINE)
    return [b"".join(cycle() for _ in range(cycles)) for _ in range(count)]


def _replies(connection: Connection, commands: Iterable[Command]) -> list[object]:
    """Reads up to a marker, because a command may cause several replies."""
    connection.send_raw(_encoded(commands) + MARKER_REQUEST)
    replies = list(iter(connection.read, MARKER))
    for reply in replies:
        if isinstance(reply, RespError):
            raise InvalidWorkload(f"error reply: {reply}")
    return replies


class Subject:
    """A node that owns all slots."""

    def __init__(self, name: str, node: Node) -> None:
        self.name = name
        self.node = node
        self.table = {command.decode().lower() for command in node.call("COMMAND", "LIST")}

    def supports(self, workload: Workload) -> bool:
        data = workload.data
        filling = data.fill(data, _FIRST_KEY, range(1)) if data.fill else ()
        names = workload.command_names(self.table) | {str(one[0]).lower() for one in filling}
        return workload.lacking != self.name and names <= self.table

    @contextlib.contextmanager
    def prepared(self, workload: Workload, clients: int) -> Iterator[Load]:
        """Replaces all keys by the workload's data, and yields the clients that run it.

        Raises InvalidWorkload if a check before or after the block fails.
        """
        data = workload.data
        try:
            with self.node.connect() as control:
                _replies(control, [["FLUSHALL", "SYNC"], ["SLOWLOG", "RESET"],
                                   ["CONFIG", "RESETSTAT"]])
                with contextlib.closing(Load(self.node.port, [[]] * clients)) as filler:
                    with_other = "<other>" in workload.cycle
                    filler.send_once([_filling(data, one, with_other) for one in range(clients)])
                _check_encoding(control, data)
                dump = control.call("DUMP", _FIRST_KEY) if "<dump>" in workload.cycle else b""
                self._check_cycles(workload, control, dump)
                pipelines = [_pipelines(workload, one, dump) for one in range(clients)]
                with contextlib.closing(Load(self.node.port, pipelines)) as load:
                    load.send_once([_encoded(data.commands(workload.setup, _key(one, 0)))
                                    for one in range(clients)])
                    yield load
                _check_encoding(control, data)
                if errors := fields(control.call("INFO", "errorstats")):
                    raise InvalidWorkload(f"error replies: {errors}")
        except InvalidWorkload as error:
            raise InvalidWorkload(f"{workload.name} on {self.name}: {error}") from None

    def _check_cycles(self, workload: Workload, control: Connection, dump: bytes) -> None:
        """Checks that cycles find their data, and that only the first changes a key's size."""
        data = workload.data
        must_find = data.fill and data.null_is_miss and "<missing>" not in workload.cycle
        sizes = []
        with self.node.connect() as connection:
            _replies(connection, data.commands(workload.setup, _FIRST_KEY))
            for _ in range(_CHECKED_CYCLES):
                commands = data.commands(workload.cycle, _FIRST_KEY, data.size // 2, dump)
                replies = _replies(connection, commands)
                if must_find and any(reply in _MISSES for reply in replies):
                    raise InvalidWorkload("a command finds nothing")
                sizes.append(_sizes(control))
        if sizes.count(sizes[0]) != len(sizes):
            raise InvalidWorkload(f"the sizes of its keys change: {sizes}")


def _sizes(control: Connection) -> list[object]:
    keys = (_FIRST_KEY, other_key(_FIRST_KEY), out_key(_FIRST_KEY))
    types = control.pipeline([["TYPE", key] for key in keys])
    return list(control.pipeline(
        [[_SIZE_COMMANDS[kind], key] for kind, key in zip(types, keys, strict=True)]))


def _check_encoding(control: Connection, data: Data) -> None:
    if not data.encoding:
        return
    (reply,) = _replies(control, data.commands(data.encoding_query, _FIRST_KEY))
    words = reply if isinstance(reply, list) else [reply]
    if data.encoding not in words and data.encoding.encode() not in words:
        raise InvalidWorkload(f"the encoding is {reply!r}")
