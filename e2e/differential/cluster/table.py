"""A request with valid arguments for each command that a server lists."""

import dataclasses
from collections.abc import Iterator
from typing import Any

from harness.modules import REFUSED_SEARCH_COMMANDS
from harness.node import Node

# A request has these words in place of those that differ between cases or clusters.
KEY = "<key>"
SINK_PORT = "<sink-port>"  # Of a server that takes the keys of MIGRATE.
PAYLOAD = "<payload>"  # A string as DUMP returns it.
LIBRARY = "<library>"
LIBRARY_DUMP = "<library-dump>"
SCRIPT_HASH = "<script-hash>"
PRIMARY_ID = "<primary-id>"
# The FT commands need these indexes.
INDEXES = ("kept", "dropped", "dropped-too")

_NO_NODE = "0" * 40
# Required arguments by name, else by type. Every member, field, group and consumer is named "1".
_BY_NAME = {
    "cursor": "0",
    "node-id": PRIMARY_ID,
    "numkeys": "2",
    "path": "$.*",
    "sha1": SCRIPT_HASH,
    "shardchannel": KEY,
    "timeout": "0.001",
    "unix-time-seconds": "4000000000",
}
_BY_TYPE = {"key": KEY, "pattern": "nothing*", "unix-time": "4000000000000"}

# The arguments of commands for which the syntax does not tell valid ones.
_ARGUMENTS = {
    "ACL DRYRUN": "default PING",
    "ACL GETUSER": "default",
    "BF.LOADCHUNK": f"{KEY} 2 1",
    "BF.RESERVE": f"{KEY} 0.1 10",
    "CF.LOADCHUNK": f"{KEY} 2 1",
    "CF.RESERVE": f"{KEY} 10",
    "CLIENT IMPORT-SOURCE": "OFF",
    "CLUSTERSCAN": "0-{b}-0",
    "CMS.INITBYPROB": f"{KEY} 0.1 0.1",
    "CMS.MERGE": f"{KEY} 1 {KEY}",
    "COMMAND DOCS": "get",
    "COMMAND GETKEYS": "GET k",
    "COMMAND GETKEYSANDFLAGS": "GET k",
    "COMMAND INFO": "get",
    "COMMANDLOG GET": "0 slow",
    "COMMANDLOG LEN": "large-request",
    "COMMANDLOG RESET": "slow",
    "EVAL": f"return(1) 1 {KEY}",
    "EVALSHA": f"{SCRIPT_HASH} 1 {KEY}",
    "EVALSHA_RO": f"{SCRIPT_HASH} 1 {KEY}",
    "EVAL_RO": f"return(1) 1 {KEY}",
    "FCALL": f"plain 1 {KEY} PING",
    "FCALL_RO": f"no_writes 1 {KEY} PING",
    "FLUSHALL": "SYNC",  # slotmesh does not count memory that it is about to free.
    "FLUSHDB": "SYNC",
    "FT.AGGREGATE": "kept * LIMIT 0 1",
    "FT.ALIASADD": "1 kept",
    "FT.ALIASLIST": "kept",
    "FT.ALIASUPDATE": "1 kept",
    "FT.ALTER": "kept SCHEMA ADD added TAG",
    "FT.CREATE": "created PREFIX 1 nothing SCHEMA field TAG",
    "FT.CURSOR": "GC kept 0",
    "FT.DROP": "dropped",
    "FT.DROPINDEX": "dropped-too",
    "FT.EXPLAIN": "kept *",
    "FT.EXPLAINCLI": "kept *",
    "FT.HYBRID": "kept SEARCH * VSIM @vector 1234",
    "FT.INFO": "kept",
    "FT.PROFILE": "kept SEARCH QUERY *",
    "FT.SEARCH": "kept *",
    "FT.TAGVALS": "kept field",
    "FUNCTION LOAD": f"REPLACE {LIBRARY}",
    "FUNCTION RESTORE": f"{LIBRARY_DUMP} REPLACE",
    "FUNCTION TRY": f"{LIBRARY} plain 1 {KEY} PING",
    "GEOSEARCH": f"{KEY} FROMMEMBER 1 BYRADIUS 1 m",
    "GEOSEARCHSTORE": f"{KEY} {KEY} FROMMEMBER 1 BYRADIUS 1 m",
    "HOTKEYS START": "METRICS 1 CPU",
    "JSON.ARRLEN": f"{KEY} $.a",
    "JSON.ARRPOP": f"{KEY} $.a",
    "JSON.STRAPPEND": f'{KEY} $.s "1"',
    "JSON.STRLEN": f"{KEY} $.s",
    "MIGRATE": f"127.0.0.1 {SINK_PORT} {KEY} 0 60000 REPLACE",
    "PFDEBUG": f"ENCODING {KEY}",
    "RESTORE": f"{KEY} 0 {PAYLOAD} REPLACE",
    "RESTORE-ASKING": f"{KEY} 0 {PAYLOAD} REPLACE",
    "SCRIPT LOAD": "return(1)",
    "SELECT": "0",
    "SERVERLOAD CLIENTS": "memory 1",
    "SUNSUBSCRIBE": f"{KEY}",
    "TDIGEST.TRIMMED_MEAN": f"{KEY} 0 1",
    "TRIMSLOTS": "RANGES 1 9000 9000",
    "TS.CREATERULE": f"{KEY} {KEY} AGGREGATION sum 10",
    "TS.MGET": "FILTER a=1",
    "TS.MRANGE": "- + FILTER a=1",
    "TS.MREVRANGE": "- + FILTER a=1",
    "TS.QUERYINDEX": "a=1",
    "VADD": f"{KEY} VALUES 1 1 2",
    "VRANGE": f"{KEY} - +",
    "VSIM": f"{KEY} ELE 1 NOTHREAD",
    "WAIT": "0 1",
    "WAITAOF": "0 0 1",
    "XCFGSET": f"{KEY} IDMP-DURATION 10",
    "XGROUP CREATE": f"{KEY} 2 0",
    "XREAD": f"STREAMS {KEY} {KEY} 0 0",
    "XREADGROUP": f"GROUP 1 1 STREAMS {KEY} {KEY} > >",
    "ZLEXCOUNT": f"{KEY} - +",
    "ZRANGEBYLEX": f"{KEY} - +",
    "ZREMRANGEBYLEX": f"{KEY} - +",
    "ZREVRANGEBYLEX": f"{KEY} + -",
}

# These commands would end the state under test. With these arguments they pass the same checks,
# and their handlers then fail or do nothing.
_HARMLESS = {
    "CLIENT KILL": "ID 999999999",
    "CLIENT PAUSE": "0 WRITE",
    "CLUSTER ADDSLOTS": "16384",
    "CLUSTER ADDSLOTSRANGE": "16384 16384",
    "CLUSTER DELSLOTS": "16384",
    "CLUSTER DELSLOTSRANGE": "16384 16384",
    "CLUSTER FAILOVER": "NEITHER",
    "CLUSTER FORGET": _NO_NODE,
    "CLUSTER MEET": "127.0.0.1 no-port",
    "CLUSTER MIGRATESLOTS": f"SLOTSRANGE 1 1 NODE {_NO_NODE}",
    "CLUSTER MIGRATION": "CANCEL ALL",
    "CLUSTER REPLICATE": _NO_NODE,
    "CLUSTER RESET": "NEITHER",
    "CLUSTER SET-CONFIG-EPOCH": "-1",
    "CLUSTER SETSLOT": "16384 STABLE",
    "CONFIG SET": "slowlog-max-len 128",
    "DEBUG": "SLEEP 0",
    "FAILOVER": "ABORT",
    "FUNCTION DELETE": "no_library",
    "FUNCTION FLUSH": "NEITHER",
    "MODULE LOAD": "/no/such/module.so",
    "MODULE LOADEX": "/no/such/module.so",
    "REPLICAOF": "NO ONE",
    "SHUTDOWN": "ABORT",
    "SLAVEOF": "NO ONE",
}

# These have no harmless form, take long, or cannot be part of a pipeline. They are only queued, or
# refused by a script.
NEVER_RUN = frozenset({
    "BGREWRITEAOF", "BGSAVE", "CLUSTER BUMPEPOCH", "CLUSTER FLUSHSLOTS", "MONITOR", "PFSELFTEST",
    "PSYNC", "QUIT", "SAVE", "SCRIPT DEBUG", "SYNC",
})

# A cluster, or the state of a fresh connection or server, lets no form of these succeed.
_FAILING = frozenset({
    "ACL LOAD", "ACL SAVE", "AUTH", "CLIENT CACHING", "CLUSTER CANCELSLOTMIGRATIONS",
    "CLUSTER STAGED", "CONFIG REWRITE", "DISCARD", "EXEC", "FUNCTION KILL", "LATENCY GRAPH",
    "MODULE UNLOAD", "OBJECT FREQ", "SCRIPT KILL", "SERVERBACKUP AUDIT", "SERVERBACKUP BASE",
    "SERVERBACKUP JOIN", "SERVERBACKUP MODULEDATA", "SERVERBACKUP PROGRESS", "SERVERBACKUP READ",
    "SERVERBACKUP KEEP", "SERVERBACKUP SELECT", "SERVERLOAD KEYS", "SERVERADMIN NEXT", "SWAPDB",
    *map(str.upper, REFUSED_SEARCH_COMMANDS),
    "BACKUP", "HIMPORT SET",
    "TS.DELETERULE",  # Fresh series have no rule.
    "BF.LOAD",  # Only valkey-bloom can produce its argument.
})

# These succeed only if their key is absent.
CREATING = frozenset({
    "BF.RESERVE", "CF.RESERVE", "CMS.INITBYDIM", "CMS.INITBYPROB", "TDIGEST.CREATE", "TOPK.RESERVE",
    "TS.CREATE",
})

_KINDS_BY_COMMAND = {"SORT": "list", "SORT_RO": "list"}


@dataclasses.dataclass(frozen=True)
class Request:
    name: str  # Such as "CONFIG GET".
    words: tuple[str, ...]
    kind: str  # The command's group or its prefix before a dot, which tells the type of its keys.
    flags: frozenset[str]

    @property
    def key_count(self) -> int:
        return self.words.count(KEY)


def _has_key(argument: dict[bytes, Any]) -> bool:
    return argument[b"type"] == b"key" or any(map(_has_key, argument.get(b"arguments", ())))


def _words(argument: dict[bytes, Any]) -> list[str]:
    """The shortest form of an argument, except that a list of keys has two."""
    flags, kind = argument.get(b"flags", ()), argument[b"type"].decode()
    if "optional" in flags:
        return []
    if kind == "pure-token":
        value = []
    elif kind == "oneof":
        value = _words(argument[b"arguments"][0])
    elif kind == "block":
        value = [word for inner in argument[b"arguments"] for word in _words(inner)]
    else:
        value = [_BY_NAME.get(argument[b"name"].decode()) or _BY_TYPE.get(kind, "1")]
    token = [argument[b"token"].decode()] if b"token" in argument else []
    return token + value * (2 if "multiple" in flags and _has_key(argument) else 1)


def _requests(info: list[Any], docs: dict[bytes, Any]) -> Iterator[Request]:
    name = info[0].decode().upper().replace("|", " ")
    arity, flags, subcommands = info[1], info[2], info[9]
    for subcommand in subcommands:
        yield from _requests(subcommand, docs[b"subcommands"][subcommand[0]])
    if subcommands and arity != -1:
        return
    given = _HARMLESS.get(name, _ARGUMENTS.get(name))
    generated = [word for argument in docs.get(b"arguments", ()) for word in _words(argument)]
    words = (*name.split(), *(generated if given is None else given.split()))
    prefix, dot, _ = name.partition(".")
    kind = prefix if dot else _KINDS_BY_COMMAND.get(name, docs[b"group"].decode())
    yield Request(name, words, kind, frozenset(flags))


def requests_of(node: Node) -> dict[str, Request]:
    """By name, for each command and subcommand of the node's COMMAND."""
    with node.connect(protocol=3) as connection:
        docs = connection.call("COMMAND", "DOCS")
        found = [_requests(info, docs[info[0]]) for info in connection.call("COMMAND")]
    return dict(sorted((request.name, request) for group in found for request in group))


def may_fail(request: Request) -> bool:
    """True if the request is meant to fail on a healthy primary."""
    return request.name in _HARMLESS or request.name in _FAILING
