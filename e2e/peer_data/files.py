"""The files that a peer writes for the sample keys, and what the peer says that they hold."""

import base64
import json
import shutil
from pathlib import Path
from typing import Any

from harness.resp import Connection

from peer_data.peers import running
from peer_data.sample_keys import sample_commands

_READS: dict[str, tuple[object, ...]] = {
    "string": ("GET",),
    "list": ("LRANGE", 0, -1),
    "set": ("SMEMBERS",),
    "hash": ("HGETALL",),
    "zset": ("ZRANGE", 0, -1, "WITHSCORES"),
    "stream": ("XRANGE", "-", "+"),
}


def _base64(data: bytes) -> str:
    return base64.b64encode(data).decode()


def _as_json(data: bytes) -> object:
    try:
        return data.decode()
    except UnicodeDecodeError:
        return {"b64": _base64(data)}


def _pairs(flat: list[Any]) -> list[tuple[Any, Any]]:
    return list(zip(flat[::2], flat[1::2], strict=True))


def _describe(peer: Connection, key: bytes) -> dict[str, object]:
    kind = peer.call("TYPE", key)
    command, *arguments = _READS[kind]
    value = peer.call(command, key, *arguments)
    facts = {
        "type": kind,
        "encoding": peer.call("OBJECT", "ENCODING", key),
        "pexpiretime": peer.call("PEXPIRETIME", key),
        "value": _pairs(value) if kind == "hash" else value,
        "dump": _base64(peer.call("DUMP", key)),
    }
    if key.startswith(b"hll:"):
        # PFCOUNT caches its result in the value, so the bytes depend on who has counted.
        del facts["value"]
        facts["pfcount"] = peer.call("PFCOUNT", key)
    if kind == "stream":
        groups = peer.call("XINFO", "GROUPS", key)
        facts["groups"] = [{name.decode(): v for name, v in _pairs(group)} for group in groups]
    return facts


def _databases(peer: Connection) -> dict[int, dict[str, object]]:
    databases: dict[int, dict[str, object]] = {}
    for number in range(16):
        peer.call("SELECT", number)
        if keys := peer.call("KEYS", "*"):
            databases[number] = {key.decode(): _describe(peer, key) for key in keys}
    return databases


def write_files(program: str, folder: Path) -> None:
    """Puts the peer's dump.rdb and appendonlydir in `folder`, and describes them in expected.json.

    That file has an object for each database and key. Binary values are {"b64": text}, and "dump"
    is the DUMP payload in base64.
    """
    options: dict[str, object] = {
        "appendonly": "yes",
        "appendfsync": "no",
        "enable-debug-command": "yes",
    }
    with running(program, options) as peer, peer.connect() as connection:
        for command in sample_commands():
            connection.call(*command)
        connection.call("SAVE")
        shutil.copy(Path(peer.folder, "dump.rdb"), folder)
        shutil.copytree(Path(peer.folder, "appendonlydir"), folder / "appendonlydir")
        expected = json.dumps({"databases": _databases(connection)}, default=_as_json)
    (folder / "expected.json").write_text(expected, encoding="utf-8")
