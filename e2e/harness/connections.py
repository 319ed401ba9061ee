"""The base of the tests that run with and without I/O threads, in clear text and through TLS."""

import concurrent.futures
import contextlib
import os
import ssl
import threading
import unittest
from collections.abc import Callable, Iterable, Iterator

from harness.node import Node
from harness.resp import Connection, encode
from harness.settings import Settings, valkey_binary
from harness.suite import E2eTest
from harness.tls import Certificates, TlsNode
from harness.valkey import as_valkey
from harness.waits import wait_until

MIB = 1 << 20
# With io-threads 4, each of the three I/O threads gets two of so many clients.
CLIENTS = 6
# UNREAD_REPLIES of this value are several times what the kernel buffers for a connection.
LARGE_VALUE = bytes(range(256)) * 1024
UNREAD_REPLIES = 96


def send_all(connection: Connection, commands: Iterable[tuple[object, ...]]) -> None:
    """Sends the commands in one write, and reads no reply."""
    connection.send_raw(b"".join(encode(command) for command in commands))


def read_until_closed(connection: Connection) -> list[object]:
    """The complete replies that arrive before the node closes the connection."""
    replies = []
    with contextlib.suppress(ConnectionError, ssl.SSLError):
        while True:
            replies.append(connection.read())
    return replies


class ConnectionTest(E2eTest):
    """Each test has a fresh `node`, which must exit with 0 afterwards.

    `e2e/run --peer redis` runs these tests against Valkey, because Redis 7.0 lacks what many need.
    """

    tls = False
    settings: Settings
    folder: str
    certificates: Certificates
    node: Node

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        if cls.settings.kind != "slotmesh":
            if not valkey_binary():
                raise unittest.SkipTest("e2e/install_valkey installs Valkey")
            cls.settings = as_valkey(cls.settings)
        if cls.tls:
            cls.certificates = Certificates(os.path.join(cls.folder, "certificates"))

    def setUp(self) -> None:
        self.node = self.start_node()

    def start_node(self, options: dict[str, object] | None = None) -> Node:
        options = {"io-threads": self.io_threads, "enable-debug-command": "yes", **(options or {})}
        arguments = (self.settings, self.path(self._testMethodName), options, False)
        node = TlsNode(self.certificates, *arguments) if self.tls else Node(*arguments)
        self.addCleanup(node.release)
        node.start()
        self.addCleanup(lambda: self.assertEqual(node.stop(), 0, node.process.log()[-4000:]))
        return node

    def connect(self, name: str = "", protocol: int = 2) -> Connection:
        """A connection that the node has accepted. It stays open until the test ends."""
        connection = self.node.connect(timeout=60, protocol=protocol)
        self.addCleanup(connection.close)
        connection.call("CLIENT", "SETNAME", name)
        return connection

    def configure(self, *pairs: object) -> None:
        self.node.call("CONFIG", "SET", *pairs)

    def number(self, field: str) -> int:
        return int(self.node.info("everything")[field])

    def await_number(self, field: str, value: int) -> None:
        wait_until(lambda: self.number(field) == value, 10, f"INFO shows {field}:{value}")

    def listed(self, name: str) -> dict[str, str]:
        """The fields of the client's line in CLIENT LIST. Empty if there is no such client."""
        lines = self.node.call("CLIENT", "LIST").decode().splitlines()
        clients = (dict(word.split("=", 1) for word in line.split()) for line in lines)
        return next((client for client in clients if client["name"] == name), {})

    def await_gone(self, name: str) -> None:
        wait_until(lambda: not self.listed(name), 10, f"the client {name} is closed")

    def stalled_reader(self, name: str) -> Connection:
        """A client that has yet to read UNREAD_REPLIES of LARGE_VALUE, the value of key `name`.

        The node has executed all its requests.
        """
        connection = self.connect(name)
        connection.call("SET", name, LARGE_VALUE)
        send_all(connection, [("GET", name)] * UNREAD_REPLIES + [("ECHO", "end")])
        wait_until(lambda: self.listed(name).get("cmd") == "echo", 10, "the requests have run")
        return connection

    def catch_up(self, reader: Connection) -> None:
        """Reads and checks the replies of a stalled_reader()."""
        wrong = [i for i in range(UNREAD_REPLIES) if reader.read() != LARGE_VALUE]
        self.assertEqual(wrong, [])
        self.assertEqual(reader.read(), b"end")

    @contextlib.contextmanager
    def traffic(self, step: Callable[[Connection, int], None]) -> Iterator[Callable[[], None]]:
        """Repeats step(connection, its number) on CLIENTS connections while the block runs.

        Yields a function that waits until each connection has completed another step. A step's
        exception fails the test.
        """
        ending = threading.Event()
        steps = [0] * CLIENTS

        def work(connection: Connection, number: int) -> None:
            while not ending.is_set():
                step(connection, number)
                steps[number] += 1

        def await_progress() -> None:
            before = list(steps)

            def progressed() -> bool:
                return all(steps[i] > before[i] or runs[i].done() for i in range(CLIENTS))

            wait_until(progressed, 10, "each client has completed a step", pause=0.002)

        with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
            try:
                runs = [pool.submit(work, self.connect(), number) for number in range(CLIENTS)]
                await_progress()
                yield await_progress
                await_progress()
            finally:
                ending.set()
        for run in runs:
            run.result()

    def counting_step(self) -> Callable[[Connection, int], None]:
        """A step for traffic() that notices a lost, repeated or reordered request or reply."""
        counts = [0] * CLIENTS

        def step(connection: Connection, number: int) -> None:
            first = counts[number] + 1
            # Depths and sizes vary, so that requests end at different places of a read.
            values = range(first, first + 1 + first % 61)
            commands: list[tuple[object, ...]] = []
            expected: list[object] = []
            for value in values:
                text = b"%d;" % value * (20_000 if value % 257 == 0 else value % 7)
                commands += [("INCR", f"count:{number}"), ("ECHO", text)]
                expected += [value, text]
            replies = connection.pipeline(commands)
            self.assertTrue(replies == expected, f"from {first}: {[str(r)[:20] for r in replies]}")
            counts[number] = values[-1]

        return step
