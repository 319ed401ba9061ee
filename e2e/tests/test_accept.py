"""The client port, the bus and the HTTP port all continue after accept() has failed."""

import errno
import os
import resource
import socket
import time

from harness.node import Node
from harness.preloads import build_preload
from harness.suite import E2eTest, cases, expand_cases, slotmesh_only
from harness.waits import PATIENCE, wait_until

# For each listener: its distance from the client port, and a request that it answers.
LISTENERS = {
    "clients": (0, b"PING\r\n"),
    "bus": (10000, b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"),
    "http": (30000, b"GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n"),
}
ERRORS = (errno.ECONNABORTED, errno.EPROTO)
CLIENT_REFUSAL = "Accepting client connection: Too many open files"
BUS_REFUSAL = "bus: refused a connection: Too many open files"


@slotmesh_only("its three listeners")
@expand_cases
class AcceptTest(E2eTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.library = build_preload("failing_accept", cls.folder)

    def setUp(self):
        self.node = Node(self.settings, self.path(self._testMethodName))
        self.addCleanup(self.node.release)
        self.node.environment = {
            **os.environ, "LD_PRELOAD": self.library, "FAILING_ACCEPT": self.node.folder}
        self.node.start()

    def connect(self, listener: str) -> socket.socket:
        port = self.node.port + LISTENERS[listener][0]
        peer = socket.create_connection((self.node.host, port), 2 * PATIENCE)
        self.addCleanup(peer.close)
        return peer

    def ask(self, listener):
        peer = self.connect(listener)
        peer.sendall(LISTENERS[listener][1])
        return peer

    def fail_next(self, listener, error):
        """Returns a file that exists until the failure has happened."""
        path = os.path.join(self.node.folder, str(self.node.port + LISTENERS[listener][0]))
        with open(path, "w", encoding="ascii") as file:
            file.write(str(error))
        return path

    def test_connected_clients_are_served_after_an_aborted_connection(self):
        with self.node.connect(timeout=10) as connection:
            connection.call("PING")
            for error in ERRORS:
                due = self.fail_next("clients", error)
                self.ask("clients")
                wait_until(lambda due=due: not os.path.exists(due), 5, "accept() has failed")
                self.assertEqual(connection.call("PING"), "PONG")

    @cases(*LISTENERS)
    def test_the_connection_behind_an_aborted_one_is_accepted(self, listener):
        for error in ERRORS:
            due = self.fail_next(listener, error)
            self.node.process.pause()
            os.waitid(os.P_PID, self.node.process.pid, os.WSTOPPED)
            self.ask(listener)
            second = self.ask(listener)
            self.node.process.resume()
            self.assertTrue(second.recv(100))
            self.assertFalse(os.path.exists(due))

    def test_listeners_pause_while_no_descriptor_is_free(self):
        pid = self.node.process.pid
        # A node that cannot write its first record exits. A committed change comes after that.
        wait_until(lambda: self.node.call("CLUSTER", "ADDSLOTS", 0), 5, "the ledger has begun")
        with self.node.connect() as connection:

            def loop_passes():
                info = connection.call("INFO", "stats").decode()
                return int(info.split("eventloop_cycles:")[1].split()[0])

            connection.call("PING")  # The node must accept this connection before the limit falls.
            limits = resource.prlimit(pid, resource.RLIMIT_NOFILE)
            resource.prlimit(pid, resource.RLIMIT_NOFILE, (3, limits[1]))
            peers = [self.ask(listener) for listener in LISTENERS]
            for line in (CLIENT_REFUSAL, BUS_REFUSAL):
                wait_until(lambda text=line: text in self.node.process.log(), 5, f"it logs {line}")
            before = loop_passes()
            time.sleep(0.5)  # A loop without a pause makes tens of thousands of passes.
            self.assertLess(loop_passes() - before, 500)
            resource.prlimit(pid, resource.RLIMIT_NOFILE, limits)
            for peer in peers:
                self.assertTrue(peer.recv(100))
        log = self.node.process.log()
        self.assertEqual(log.count(CLIENT_REFUSAL), 1, log)

    def test_a_socket_that_epoll_refuses_counts_as_rejected(self):
        with self.node.connect() as connection:
            connection.call("PING")
            with open(os.path.join(self.node.folder, "epoll"), "w", encoding="ascii") as file:
                file.write(str(errno.ENOSPC))
            self.assertEqual(self.connect("clients").recv(100), b"")
            self.assertIn(b"rejected_connections:1\r", connection.call("INFO", "stats"))
