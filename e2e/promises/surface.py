"""slotmesh's public surface, as its programs show it: one line for each name that users rely on.

    command config|get arity -3          slotmesh reshard --to
    command config|get flag admin        protobuf slotmesh.bus.wire.Frame.kind = 1 uint32
    directive maxmemory                  module OpenKey
    info clients connected_clients       lua redis.call
    metric slotmesh_slots state          slotmesh-node --version
    cluster-info cluster_state           route /readyz
    single-port info server tcp_port     chart image.tag
"""

import contextlib
import http.client
import os
import re
import typing

import yaml
from harness import metrics
from harness.node import Node
from harness.process import run
from harness.settings import ROOT, Settings
from harness.single_port import SinglePortCluster, SinglePortNode
from harness.synced_shard import form_shard
from harness.tls import Certificates, TlsNode
from harness.waits import Timeout, wait_until

from promises import descriptors

PATH = os.path.join(os.path.dirname(os.path.realpath(__file__)), "surface.txt")
_SHOWS_SECONDS = 30  # INFO fields and metrics that need something to happen.
_SDK = os.path.join(ROOT, "modules", "sdk")
_PROTOCOLS = ("admin/load/reports.proto", "admin/rpc/admin.proto", "admin/rpc/peer.proto",
              "admin/rpc/shared.proto", "gossip/bus/bus.proto", "gossip/bus/gossip.proto")
_ROUTES_SOURCE = os.path.join(ROOT, "node", "app", "node.cc")
_CHART_VALUES = os.path.join(ROOT, "admin", "kubernetes", "chart", "values.yaml")
_FOREIGN_VALUES = ("config", "resources")  # Their keys are directives, or belong to Kubernetes.
_SECTIONS = ("everything", "keysizes", "debug")  # INFO shows the last two only by name.
_ANY_NAME = ("cmdstat_", "errorstat_", "latency_percentiles_usec_", "db", "slave")
_ARITY = re.compile(r"((?:single-port )?command \S+) arity (-?\d+)")
_PARTS = re.compile(r"[\w.-]+=[^,=]*(,[\w.-]+=[^,=]*)*")
# Walks through all tables that scripts see; a constant comes with its value.
_LUA = """
local found, seen = {}, {}
local function walk(prefix, names)
  if seen[names] then return end
  seen[names] = true
  for name, value in pairs(names) do
    local full = prefix .. tostring(name)
    if type(value) == 'table' then
      walk(full .. '.', value)
    elseif type(value) == 'number' and not full:find('VERSION') then
      found[#found + 1] = full .. ' = ' .. string.format('%.17g', value)
    else
      found[#found + 1] = full
    end
  end
end
for _, name in ipairs({'server', 'redis', 'cjson', 'cmsgpack', 'struct', 'bit', 'string', 'table',
                       'math', 'os', 'coroutine'}) do
  if _G[name] then seen[_G[name]] = nil walk(name .. '.', _G[name]) end
end
for _, name in ipairs({'assert', 'collectgarbage', 'error', 'getmetatable', 'ipairs', 'load',
                       'loadstring', 'next', 'pairs', 'pcall', 'rawequal', 'rawget', 'rawset',
                       'select', 'setmetatable', 'tonumber', 'tostring', 'type', 'unpack',
                       'xpcall'}) do
  if _G[name] then found[#found + 1] = name end
end
return found
"""
_EACH_TYPE = (  # INFO keysizes has a field for each type that has a key.
    ("SET", "{w}a", "1", "EX", "1000"), ("RPUSH", "{w}l", "a"), ("SADD", "{w}s", "a"),
    ("ZADD", "{w}z", "1", "a"), ("HSET", "{w}h", "f", "v"),
)
_FOR_LIBRARIES = ("redis.register_function", "server.register_function")


def _words(rows: list) -> dict:
    return {row[0].decode(): row for row in rows}


def _commands(rows: list) -> typing.Iterator[str]:
    for name, row in _words(rows).items():
        yield f"command {name} arity {row[1]}"
        for flag in row[2]:
            yield f"command {name} flag {flag}"
        yield from _commands(row[9] if len(row) > 9 else [])


def _info(text: str) -> typing.Iterator[str]:
    section = ""
    for line in text.splitlines():
        if line.startswith("# "):
            section = line[2:].lower().replace(" ", "")
        name, colon, value = line.partition(":")
        if not colon or line.startswith("#"):
            continue
        for prefix in _ANY_NAME:
            if re.fullmatch(prefix + (r"\d+" if prefix[-1] != "_" else ".+"), name):
                name = prefix + "*"
        name = re.sub(r"^db\d+_", "db*_", name)
        yield f"info {section} {name}"
        # The parts of a histogram are named after the data.
        if _PARTS.fullmatch(value) and section != "keysizes":
            for part in value.split(","):
                yield f"info {section} {name} {part.partition('=')[0]}"


def _metrics(text: str) -> typing.Iterator[str]:
    for name, labels, _ in metrics.samples(text):
        yield f"metric {name}"
        for label in labels:
            yield f"metric {name} {label}"


def _lua(node: Node) -> typing.Iterator[str]:
    """What scripts see, and which of it a library sees while it is loaded."""
    names = [name.decode() for name in node.call("EVAL", _LUA, 0)]
    yield from (f"lua {name}" for name in names)
    with node.connect() as connection:
        for name in (*_FOR_LIBRARIES, *(name.partition(" ")[0] for name in names)):
            use = f"if {name} == nil then redis.nothing() end"
            library = f"#!lua name=one\n{use} redis.register_function('f', function() end)"
            if connection.try_call("FUNCTION", "LOAD", "REPLACE", library) == b"one":
                yield f"lua-library {name}"


def _module(node: Node, folder: str, known: typing.Iterable[str]) -> typing.Iterator[str]:
    """Which of the functions `known` (and those that the SDK declares) the server has."""
    library = os.path.join(folder, "functions.so")
    source = os.path.join(os.path.dirname(os.path.realpath(__file__)), "functions.c")
    run(["gcc", "-shared", "-fPIC", "-I", _SDK, "-o", library, source])
    with open(os.path.join(_SDK, "api.txt"), encoding="utf-8") as file:
        declared = re.findall(r"^\w.*?[ *](\w+)\(", file.read(), re.MULTILINE)
    node.call("MODULE", "LOAD", library)
    names = sorted({*declared, *known})
    yield from (f"module {name.decode()}" for name in node.call("functions.there", *names))


def _options(program: str, *command: str) -> typing.Iterator[str]:
    """What --help says of a program and its subcommands."""
    text = run([program, *command, "--help"])
    title = " ".join([os.path.basename(program), *command])
    for heading, items in re.findall(r"^(\w[\w ]*):\n((?:.+\n)+)", text, re.MULTILINE):
        kind = heading.split()[-1].lower()
        terms = re.findall(r"^  ([\w-]+(?:, [\w-]+)*)", items, re.MULTILINE)
        if kind in ("commands", "arguments", "options"):
            names = [name for term in terms for name in term.lower().split(", ")]
            old_names = re.findall(r"also (--[\w-]+)\)", items)
            yield from (f"{title} {name}" for name in names + old_names)
        if kind == "commands":
            for name in terms:
                yield from _options(program, *command, name)


def _routes(node: Node, known: typing.Iterable[str]) -> typing.Iterator[str]:
    """Which of the HTTP paths `known` (and those that the source declares) the node serves."""
    with open(_ROUTES_SOURCE, encoding="utf-8") as file:
        declared = re.findall(r'\["(/[^"]*)"\] =', file.read())
    for path in {*declared, *known}:
        connection = http.client.HTTPConnection(node.metrics_address, timeout=_SHOWS_SECONDS)
        with contextlib.closing(connection):
            connection.request("GET", path)
            if connection.getresponse().status != http.HTTPStatus.NOT_FOUND:
                yield f"route {path}"


def _chart(values: dict[str, typing.Any], prefix: str = "") -> typing.Iterator[str]:
    for name, value in values.items():
        yield f"chart {prefix}{name}"
        if isinstance(value, dict) and prefix + name not in _FOREIGN_VALUES:
            yield from _chart(value, f"{prefix}{name}.")


def _single_port_commands(node: SinglePortNode, known: set[str]) -> typing.Iterator[str]:
    """The commands that only the single port has, or that only it had in a release."""
    ordinary = {line.split(" ")[1] for line in _commands(node.call("COMMAND"))}
    promised = {line.split(" ")[2] for line in known if line.startswith("single-port command ")}
    for line in _commands(node.call_single("COMMAND")):
        name = line.split(" ")[1]
        if name in promised or name not in ordinary:
            yield f"single-port {line}"


def _use(node: Node, other: Node) -> None:
    """Something for each field and metric to show."""
    with node.connect() as connection:
        for command in (
            *_EACH_TYPE, ("GET", "{w}nothing"),
            ("HEXPIRE", "{w}h", "1000", "FIELDS", "1", "f"), ("NOSUCHCOMMAND",),
            ("EVAL", "return 1", "0"), ("BGREWRITEAOF",),
        ):
            connection.try_call(*command)
    with other.connect() as connection:
        connection.try_call("GET", "{w}a")


def _shown(nodes: list[Node]) -> typing.Iterator[str]:
    """INFO on both ports, CLUSTER INFO and /metrics."""
    for node in nodes:
        yield from _info(node.call("INFO", *_SECTIONS).decode())
        yield from _metrics(metrics.fetch(node.metrics_address))
        if isinstance(node, SinglePortNode):
            yield from (f"cluster-info {name}" for name in node.cluster_info())
            text = node.call_single("INFO", *_SECTIONS).decode()
            yield from (f"single-port {line}" for line in _info(text))


def _start(
    settings: Settings, folder: str, stack: contextlib.ExitStack
) -> tuple[Node, SinglePortNode, list[Node]]:
    """Returns a standalone server, a cluster's primary, and all nodes.

    The other nodes are a replica of each, and a node with TLS that is in no cluster yet. Only that
    node has metrics of certificates, and a finding that lasts.
    """
    options = {"appendonly": "yes", "repl-diskless-sync-delay": "0", "enable-module-command": "yes"}
    alone, follower = (Node(settings, folder, options, cluster=False) for _ in range(2))
    for node in (alone, follower):
        stack.callback(node.release)
        node.start()
    follower.call("REPLICAOF", alone.host, alone.port)
    cluster = SinglePortCluster(settings, folder, 2, options)
    stack.callback(cluster.close)
    cluster.start()
    form_shard(cluster, 2)
    for primary, replica in ((alone, follower), cluster.nodes):
        replica.await_link()
        wait_until(lambda node=primary: node.call("SET", "{w}a", "1") == "OK", 30,
                   "it takes writes")
        _use(primary, replica)
    member = cluster.nodes[0]
    cluster.await_replica(member)
    for command in _EACH_TYPE:
        member.call_single(*command)
    cluster.slotmesh("config", "set", "backup-upload-interval", 100)
    cluster.slotmesh("backup", "start", "--to", os.path.join(folder, "backups"))
    unformed = TlsNode(Certificates(os.path.join(folder, "certificates")), settings, folder)
    stack.callback(unformed.release)
    unformed.start()
    return alone, member, [alone, follower, *cluster.nodes, unformed]


def released() -> set[str]:
    """The names of the last release."""
    if not os.path.exists(PATH):
        return set()
    with open(PATH, encoding="utf-8") as file:
        return set(file.read().splitlines())


def write(names: set[str]) -> None:
    with open(PATH, "w", encoding="utf-8") as file:
        file.writelines(f"{name}\n" for name in sorted(names))


def collect(settings: Settings, folder: str, stack, known: set[str]) -> set[str]:
    """The surface of the programs of `settings`, which run in `folder` until `stack` (an ExitStack)
    ends. Goes on looking for a while for those of `known` that show up late."""
    alone, member, nodes = _start(settings, folder, stack)
    functions = [line.split(" ")[1] for line in known if line.startswith("module ")]
    paths = [line.split(" ")[1] for line in known if line.startswith("route ")]
    found = {
        *_commands(alone.call("COMMAND")),
        *_single_port_commands(member, known),
        *_routes(member, paths),
        *(f"directive {name.decode()}"
          for name in alone.call("CONFIG", "GET", "*", "cluster-secret")[::2]),
        *_lua(alone),
        *_module(alone, folder, functions),
        *_options(settings.cli_binary),
        *(f"slotmesh-node {word}" for word in
          re.findall(r"(?<=[ |])--?\w[\w-]*", run([settings.node_binary, "--help"]))),
    }
    with open(settings.node_binary, "rb") as file:
        found |= {f"protobuf {name}" for name in descriptors.names(file.read(), _PROTOCOLS)}
    with open(_CHART_VALUES, encoding="utf-8") as file:
        found.update(_chart(yaml.safe_load(file)))

    def complete():
        found.update(_shown(nodes))
        return not missing(known, found)

    try:
        wait_until(complete, _SHOWS_SECONDS, "everything is there")
    except Timeout:
        pass  # The caller names what is missing.
    return found


def missing(released: set[str], found: set[str]) -> list[str]:
    """What was released and is not there any more. A command may take more than it did."""
    arities = {match[1]: int(match[2]) for match in map(_ARITY.fullmatch, found) if match}

    def kept(line: str) -> bool:
        match = _ARITY.fullmatch(line)
        if not match or match[1] not in arities:
            return False
        before, now = int(match[2]), arities[match[1]]
        return now < 0 and -now <= abs(before)

    return sorted(line for line in released - found if not kept(line))
