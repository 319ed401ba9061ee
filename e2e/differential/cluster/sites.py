"""One cluster of one kind of server, which answers cases."""

import concurrent.futures
import contextlib
import os
import select
import socket
from collections.abc import Iterable, Iterator, Sequence

from differential.cluster import table
from differential.cluster.cases import FUNCTIONS, SCRIPT, SCRIPT_SHA1, Case, Command
from harness.cluster import FORM_SECONDS, Cluster
from harness.node import Node
from harness.resp import encode
from harness.settings import Settings
from harness.waits import PATIENCE, wait_until

_OPTIONS = {
    "enable-debug-command": "yes",
    "enable-module-command": "yes",
    "cluster-replica-no-failover": "yes",
    "hz": "100",  # The peers end a blocking command only at their next tick.
    "slowlog-log-slower-than": "-1",  # The machine's load would decide what the log holds.
}
# RESET undoes whatever a case has done to its connection. The echo separates the cases' replies.
_END = encode(["RESET"]) + encode(["ECHO", "end of case"])
_END_REPLY = b"+RESET\r\n$11\r\nend of case\r\n"
_REPLY_SECONDS = 20 * PATIENCE
_WAKE_SECONDS = 0.2

# The commands that make a key of each group. Any other group gets a string.
VALUES = {
    "string": ["SET {} 10"],
    "array": ["ARSET {} 0 1 2 3"],
    "geo": ["GEOADD {} 1 1 1 2 2 2"],
    "hash": ["HSET {} 1 1"],
    "hyperloglog": ["PFADD {} 1 2"],
    "list": ["RPUSH {} 1 2 3"],
    "set": ["SADD {} 1"],
    "sorted-set": ["ZADD {} 1 1"],
    "stream": ["XADD {} 1-0 1 1", "XGROUP CREATE {} 1 0", "XREADGROUP GROUP 1 1 STREAMS {} >"],
    "vector_set": ["VADD {} VALUES 1 1 1"],
    "JSON": ['JSON.SET {} $ {{"a":[1],"n":1,"s":"1","t":true}}'],
    "BF": ["BF.ADD {} 1"],
    "CF": ["CF.ADD {} 1"],
    "CMS": ["CMS.INITBYDIM {} 2 2"],
    "TOPK": ["TOPK.RESERVE {} 1"],
    "TDIGEST": ["TDIGEST.CREATE {}", "TDIGEST.ADD {} 1"],
    "TS": ["TS.ADD {} 0 1"],
}


class Site:
    """Two shards. `primary` has the lower half of the slots and a `replica`; `other` has the rest.

    `sink` is a server alone, to which MIGRATE sends keys.
    """

    def __init__(self, name: str, settings: Settings, folder: str) -> None:
        self.name = name
        folder = os.path.join(folder, name)
        # MOVE needs a second database, which a cluster of Redis cannot have.
        databases = {} if name == "redis" else {"cluster-databases": "2"}
        self.cluster = Cluster(settings, folder, 3, {**_OPTIONS, **databases})
        self.primary, self.replica, self.other = self.cluster.nodes
        self.sink = Node(settings, folder, cluster=False)
        self._payloads: dict[str, bytes] = {}
        self._own_words: dict[str, object] = {}

    def start(self) -> None:
        self.cluster.start()
        self.sink.start()

    def close(self) -> None:
        self.cluster.close()
        self.sink.release()

    def form(self) -> None:
        self.primary.call("CLUSTER", "ADDSLOTSRANGE", 0, 8191)
        self.other.call("CLUSTER", "ADDSLOTSRANGE", 8192, 16383)
        for node in (self.replica, self.other):
            self.primary.call("CLUSTER", "MEET", node.host, node.port)
        self.cluster.wait_healthy()
        follow = ("CLUSTER", "REPLICATE", self.primary.node_id())
        wait_until(lambda: self.replica.call(*follow), FORM_SECONDS, "the replica is accepted")
        for node in (self.primary, self.other):
            node.call("FUNCTION", "LOAD", "REPLACE", FUNCTIONS)
        wait_until(
            lambda: self.replica.call("FUNCTION", "LIST"), FORM_SECONDS, "the replica has functions"
        )
        with self.sink.connect() as connection:
            for kind, commands in VALUES.items():
                connection.pipeline([command.format(kind).split() for command in commands])
                self._payloads[kind] = connection.call("DUMP", kind)
            connection.call("FUNCTION", "LOAD", FUNCTIONS)
            self._own_words = {
                table.SINK_PORT: self.sink.port,
                table.PAYLOAD: self._payloads["string"],
                table.LIBRARY: FUNCTIONS,
                table.LIBRARY_DUMP: connection.call("FUNCTION", "DUMP"),
                table.SCRIPT_HASH: SCRIPT_SHA1,
                table.PRIMARY_ID: self.primary.node_id(),
            }

    def reset(self) -> None:
        """Waits for a healthy cluster, and leaves it without keys and with the cases' script."""

        def is_ready() -> bool:
            for node in (self.primary, self.other):
                node.call("FLUSHALL", "SYNC")
            states = {node.cluster_info()["cluster_state"] for node in self.cluster.nodes}
            link = self.replica.info("replication").get("master_link_status")
            return states == {"ok"} and link == "up"

        wait_until(is_ready, FORM_SECONDS, f"the cluster of {self.name} is healthy")
        for node in self.cluster.nodes:
            node.call("SCRIPT", "LOAD", SCRIPT)

    def store_keys(self, node: Node, cases: Iterable[Case]) -> None:
        """Creates the keys that the cases expect, also in a slot that `node` imports."""
        commands: list[Sequence[object]] = []
        for case in cases:
            # A server that lacks the type gets a string.
            payload = self._payloads.get(case.request.kind) or self._payloads["string"]
            commands += [("RESTORE-ASKING", key, 0, payload) for key in case.present]
        expected = b"+OK\r\n" * len(commands)
        if node is self.primary:
            commands.append(("WAIT", 1, 0))
            expected += b":1\r\n"
        (replies,) = _exchange(node, [b"".join(map(encode, commands))])
        if replies != expected:
            raise AssertionError(f"{self.name} refuses keys: {set(replies.splitlines())}")

    def answers(self, node: Node, prefix: Sequence[Command], cases: Iterable[Case]) -> list[bytes]:
        """The replies to each case after `prefix`, with the roles of the nodes as addresses."""
        own = self._own_words
        start = b"".join(map(encode, prefix))
        requests = [
            start + b"".join(encode([own.get(word, word) for word in one]) for one in case.commands)
            if self._takes(case)
            else b""
            for case in cases
        ]
        primary, other = self.primary.address.encode(), self.other.address.encode()
        return [
            reply.replace(b" %s\r\n" % primary, b" primary\r\n")
            .replace(b" %s\r\n" % other, b" other\r\n")
            .removeprefix(b"+OK\r\n" * len(prefix))
            for reply in _exchange(node, requests)
        ]

    def _takes(self, case: Case) -> bool:
        """Once a script has run a command with keys of two slots, Valkey 9.1.0 refuses all later
        commands of scripts until it restarts."""
        return self.name != "valkey" or case.way.declares_keys or case.keys_name != "cross-slot"

    @contextlib.contextmanager
    def configured(self, node: Node, directives: dict[str, str]) -> Iterator[None]:
        before = [node.call("CONFIG", "GET", name) for name in directives]
        for name, value in directives.items():
            node.call("CONFIG", "SET", name, value)
        yield
        for name, value in before:
            node.call("CONFIG", "SET", name, value)


def _exchange(node: Node, requests: Sequence[bytes]) -> list[bytes]:
    """The replies to each request, which may consist of several commands."""
    replies = _pipeline(node, requests)
    rest = requests[len(replies) :]
    if not rest:
        return replies
    if len(requests) == 1:
        return [b"-the server has closed the connection\r\n"]
    # A server drops its unsent replies when it closes, so any of the rest may be the cause.
    half = (len(rest) + 1) // 2
    return replies + _exchange(node, rest[:half]) + _exchange(node, rest[half:])


def _pipeline(node: Node, requests: Sequence[bytes]) -> list[bytes]:
    """The replies that arrive before the server closes the connection."""
    replies: list[bytes] = []
    with (
        concurrent.futures.ThreadPoolExecutor(1) as sender,
        socket.create_connection((node.host, node.port), _REPLY_SECONDS) as connection,
        contextlib.suppress(ConnectionResetError),
    ):
        sent = sender.submit(connection.sendall, b"".join(request + _END for request in requests))
        rest = b""
        while len(replies) < len(requests) and (data := _receive(connection, sent)):
            *whole, rest = (rest + data).split(_END_REPLY)
            replies += whole
    return replies


def _receive(connection: socket.socket, sent: concurrent.futures.Future[None]) -> bytes:
    """After a blocking command, Valkey 9.1.0 may leave requests in its buffer until more bytes
    arrive. An empty line wakes it, and no server answers that."""
    for _ in range(int(_REPLY_SECONDS / _WAKE_SECONDS)):
        if select.select([connection], [], [], _WAKE_SECONDS)[0]:
            return connection.recv(1 << 20)
        if sent.done():
            with contextlib.suppress(BrokenPipeError):
                connection.sendall(b"\r\n")
    raise TimeoutError(f"no reply from {connection.getpeername()}")
