"""The reply to a write leaves only when it may, with and without I/O threads and TLS."""

import os

from harness import metrics
from harness.connections import CLIENTS, read_until_closed, send_all
from harness.suite import slotmesh_only
from harness.synced_shard import SERVES_SECONDS, SyncedShardTest
from harness.tls import Certificates, TlsNode
from harness.waits import SLOWNESS, node_timeout, wait_until

# The tests act within a lease, so it must outlast the delays of a busy machine.
LEASE_MILLISECONDS = 3000
SLEEP_SECONDS = 3 * SLOWNESS


class Leases:
    tls = False

    def setUp(self):
        if self.tls:
            certificates = Certificates(self.path("certificates"))
            self.make_node = lambda _, *arguments: TlsNode(certificates, *arguments)

    def start(self, milliseconds):
        """A primary and its two replicas, all in sync."""
        options = {"cluster-node-timeout": node_timeout(milliseconds)}
        options["enable-debug-command"] = "yes"
        nodes = self.shard(3, options=options)
        wait_until(lambda: self.in_sync(nodes[0]) == 3, SERVES_SECONDS, "all are in sync")

        def votes(node):
            return metrics.total(metrics.fetch(node.metrics_address), "slotmesh_ledger_voter") == 1

        wait_until(lambda: all(votes(node) for node in nodes), SERVES_SECONDS, "all are voters")
        return nodes

    def connect(self, node, safety="synced"):
        connection = node.connect(timeout=60)
        self.addCleanup(connection.close)
        connection.call("CLIENT", "WRITE-SAFETY", safety)
        return connection

    def pause(self, node):
        node.process.pause()
        self.addCleanup(node.process.resume)
        os.waitid(os.P_PID, node.process.pid, os.WSTOPPED)

    def write_and_await_execution(self, writers, observer):
        for i, writer in enumerate(writers):
            send_all(writer, [("INCR", "{w}:n"), ("ECHO", i)])
        expected = b"%d" % len(writers)
        wait_until(lambda: observer.call("GET", "{w}:n") == expected, 10, "the writes have run")

    def test_held_replies_survive_a_change_of_threads_and_leave_with_the_acknowledgement(self):
        """SAFETY 11. The node timeout is so long that the paused replica stays in the set."""
        primary, replica, _ = self.start(30_000)
        writers = [self.connect(primary) for _ in range(CLIENTS)]
        popper, pusher = self.connect(primary), self.connect(primary, "async")
        observer = self.connect(primary, "async")
        self.pause(replica)
        self.write_and_await_execution(writers, observer)
        writers[0].half_close()
        # A blocked client that leaves while its reply is held must not get the value below.
        leaver = self.connect(primary)
        send_all(leaver, [("SET", "{w}:k", "v"), ("BLPOP", "{w}:list", 0)])
        wait_until(lambda: observer.call("EXISTS", "{w}:k") == 1, 10, "the write has run")
        leaver.half_close()
        self.assertEqual(read_until_closed(leaver), [])
        # During the sleep both requests arrive, so the pop blocks and is served in one turn.
        observer.send("DEBUG", "SLEEP", 0.2)
        popper.send("BLPOP", "{w}:list", 0)
        pusher.send("LPUSH", "{w}:list", "v")
        self.assertEqual([observer.read(), pusher.read()], ["OK", 1])
        wait_until(lambda: observer.call("LLEN", "{w}:list") == 0, 10, "the value is popped")
        for count in (2, self.io_threads):
            observer.call("CONFIG", "SET", "io-threads", count)
            for client in (*writers, popper):
                client.settimeout(0.02)
                self.assertRaises(TimeoutError, client.read)
                client.settimeout(60 * SLOWNESS)
        replica.process.resume()
        self.assertEqual(popper.read(), [b"{w}:list", b"v"])
        self.assertEqual(sorted(writer.read() for writer in writers), list(range(1, CLIENTS + 1)))
        self.assertEqual([int(writer.read()) for writer in writers], list(range(CLIENTS)))

    def test_connections_with_held_replies_are_closed_when_the_lease_ends(self):
        """SAFETY 16."""
        primary, *replicas = self.start(LEASE_MILLISECONDS)
        writers = [self.connect(primary) for _ in range(CLIENTS)]
        observer = self.connect(primary, "async")
        for replica in replicas:
            self.pause(replica)
        self.write_and_await_execution(writers, observer)
        self.assertEqual([read_until_closed(writer) for writer in writers], [[]] * CLIENTS)
        self.assertEqual(observer.call("PING"), "PONG")

    def test_a_write_is_not_acknowledged_if_the_lease_ended_after_its_admission(self):
        """SAFETY 7. The write is async, so only the second check of the lease stops its reply."""
        primary, *replicas = self.start(LEASE_MILLISECONDS)
        writer = self.connect(primary, "async")
        writer.pipeline([("MULTI",), ("SET", "{w}:k", "v"), ("DEBUG", "LOG", "it is written"),
                         ("DEBUG", "SLEEP", SLEEP_SECONDS)])
        writer.send("EXEC")
        wait_until(lambda: "it is written" in primary.process.log(), 10, "the write has run")
        self.pause(primary)
        self.await_service(*replicas)
        primary.process.resume()
        self.assertEqual(read_until_closed(writer), [])


@slotmesh_only("leases")
class OneThreadTest(Leases, SyncedShardTest):
    io_threads = 1


@slotmesh_only("leases")
class FourThreadsTest(Leases, SyncedShardTest):
    io_threads = 4


@slotmesh_only("leases")
class TlsFourThreadsTest(Leases, SyncedShardTest):
    io_threads, tls = 4, True
