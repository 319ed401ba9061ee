"""The limits and the figures of connections are alike with and without I/O threads and TLS."""

import contextlib
import ssl

from harness import network
from harness.connections import (
    CLIENTS,
    LARGE_VALUE,
    MIB,
    UNREAD_REPLIES,
    ConnectionTest,
    read_until_closed,
    send_all,
)
from harness.resp import Connection, encode
from harness.waits import retry_unless, wait_until

UNREAD_BYTES = UNREAD_REPLIES * len(LARGE_VALUE)
OUTPUT_DISCONNECTIONS = "client_output_buffer_limit_disconnections"


def send_unfinished_request(connection, size):
    """Sends a SET of `size` bytes without its final CRLF. The node may close the connection."""
    with contextlib.suppress(ConnectionError, ssl.SSLError):
        connection.send_raw(encode(["SET", "unfinished", b"x" * size])[:-2])


class Limits:
    def await_listed(self, name, field, holds):
        def check():
            client = self.listed(name)
            retry_unless(client and holds(int(client[field])), client)
            return True

        wait_until(check, 10, f"CLIENT LIST shows the expected {field}")

    def test_the_hard_limit_closes_only_the_subscriber_that_does_not_read(self):
        self.configure("client-output-buffer-limit", "pubsub 2mb 0 0")
        slow, fast, publisher = self.connect("slow"), self.connect(), self.connect()
        for subscriber in (slow, fast):
            subscriber.call("SUBSCRIBE", "news")
        message, burst = b"x" * 8192, 32
        for _ in range(UNREAD_BYTES // len(message) // burst):
            publisher.pipeline([("PUBLISH", "news", message)] * burst)
            self.assertTrue(all(fast.read()[2] == message for _ in range(burst)))
        self.await_gone("slow")
        self.assertEqual(self.number(OUTPUT_DISCONNECTIONS), 1)

    def test_the_soft_limit_closes_a_stalled_client(self):
        self.stalled_reader("stalled")
        self.configure("client-output-buffer-limit", "normal 0 1mb 1")
        self.await_gone("stalled")
        self.assertEqual(self.number(OUTPUT_DISCONNECTIONS), 1)

    def test_replies_that_were_sent_do_not_count_for_the_limit(self):
        self.configure("client-output-buffer-limit", "normal 1mb 0 0")
        connection = self.connect()
        connection.call("SET", "k", LARGE_VALUE)
        for _ in range(20):
            self.assertTrue(connection.pipeline([("GET", "k")] * 3) == [LARGE_VALUE] * 3)

    def test_maxclients_refuses_a_client_until_another_leaves(self):
        first, *others = [self.connect() for _ in range(CLIENTS)]

        def only_these_remain():
            return len(first.call("CLIENT", "LIST").splitlines()) == CLIENTS

        wait_until(only_these_remain, 10, "the harness's connections are closed")
        first.call("CONFIG", "SET", "maxclients", CLIENTS)
        if self.tls:
            self.assertRaises((ConnectionError, ssl.SSLError), self.connect)
        else:
            with self.node.connect() as refused:
                replies = [str(reply) for reply in read_until_closed(refused)]
            self.assertEqual(replies, ["ERR max number of clients reached"])
        self.assertIn(b"rejected_connections:1\r", first.call("INFO", "stats"))
        others[0].close()
        wait_until(lambda: not only_these_remain(), 10, "the client has left")
        self.assertEqual(self.node.call("PING"), "PONG")

    def test_maxmemory_clients_evicts_for_unsent_replies(self):
        modest = self.connect()
        self.stalled_reader("stalled")
        self.configure("maxmemory-clients", 4 * MIB)
        self.await_gone("stalled")
        self.assertEqual(self.number("evicted_clients"), 1)
        self.assertEqual(modest.call("PING"), "PONG")

    def test_maxmemory_clients_evicts_for_an_unfinished_request(self):
        self.configure("maxmemory-clients", 4 * MIB)
        modest = self.connect()
        send_unfinished_request(self.connect("greedy"), 8 * MIB)
        self.await_gone("greedy")
        self.assertEqual(self.number("evicted_clients"), 1)
        self.assertEqual(modest.call("PING"), "PONG")

    def test_new_request_limits_apply_to_open_connections(self):
        long_argument, long_request = self.connect(), self.connect("long")
        self.configure("proto-max-bulk-len", MIB)
        long_argument.send_raw(b"*2\r\n$4\r\nECHO\r\n$%d\r\n" % (MIB + 1))
        self.assertIn("invalid bulk length", str(long_argument.read()))
        self.configure("proto-max-bulk-len", 512 * MIB, "client-query-buffer-limit", MIB)
        send_unfinished_request(long_request, 2 * MIB)
        self.await_gone("long")
        self.assertEqual(self.number("client_query_buffer_limit_disconnections"), 1)

    def test_the_limits_before_login_end_with_the_login(self):
        self.configure("requirepass", "secret")
        with self.node.connect() as stranger, self.node.connect() as user:
            stranger.send_raw(b"*11\r\n")
            self.assertIn("unauthenticated multibulk length", str(stranger.read()))
            commands = [("AUTH", "secret"), ("RPUSH", "l", *range(20)), ("SET", "k", LARGE_VALUE)]
            self.assertEqual(user.pipeline(commands), ["OK", 20, "OK"])
            self.assertEqual(user.call("RESET"), "RESET")
            user.send_raw(b"*11\r\n")
            self.assertIn("unauthenticated multibulk length", str(user.read()))

    def test_timeout_closes_idle_clients_but_no_blocked_one(self):
        idle, blocked = self.connect(), self.connect()
        blocked.send("BLPOP", "list", 0)
        self.await_number("blocked_clients", 1)
        self.configure("timeout", 1)
        self.assertEqual(read_until_closed(idle), [])
        wait_until(lambda: self.node.call("CONFIG", "SET", "timeout", 0), 10, "the timeout is off")
        self.node.call("RPUSH", "list", "v")
        self.assertEqual(blocked.read(), [b"list", b"v"])

    def test_client_list_and_info_count_the_bytes_of_both_directions(self):
        connection = self.connect("counted")
        before = self.node.info("stats")
        commands = [("SET", "k", LARGE_VALUE), *[("GET", "k"), ("PING",)] * 20]
        send_all(connection, commands)
        received = sum(len(connection.read_raw()) for _ in commands)
        sent = sum(len(encode(command)) for command in commands)
        naming, named = len(encode(["CLIENT", "SETNAME", "counted"])), len("+OK\r\n")
        self.await_listed("counted", "tot-net-in", lambda value: value == naming + sent)
        self.await_listed("counted", "tot-net-out", lambda value: value == named + received)
        self.assertEqual(int(self.listed("counted")["tot-cmds"]), 1 + len(commands))
        after = self.node.info("stats")
        for field, count in (("total_net_input_bytes", sent), ("total_net_output_bytes", received)):
            # The totals include the test's other requests.
            grown = int(after[field]) - int(before[field])
            self.assertTrue(count <= grown < 2 * count, f"{field} grew by {grown}, not by {count}")

    def test_client_list_shows_an_unfinished_request(self):
        connection = self.connect("writer")
        for size in (1000, 4 * MIB):
            send_unfinished_request(connection, size)
            self.await_listed("writer", "qbuf", lambda value, s=size: s <= value < s + 100)
            self.assertGreater(int(self.listed("writer")["tot-mem"]), size)
            connection.send_raw(b"\r\n")
            self.assertEqual(connection.read(), "OK")
            self.await_listed("writer", "qbuf", lambda value: value == 0)

    def test_client_list_shows_unsent_replies(self):
        reader = self.stalled_reader("stalled")
        self.await_listed("stalled", "omem", lambda n: UNREAD_BYTES / 2 < n < UNREAD_BYTES * 1.5)
        self.assertLess(int(self.listed("stalled")["tot-net-out"]), UNREAD_BYTES / 2)
        self.catch_up(reader)
        self.await_listed("stalled", "omem", lambda value: value == 0)

    def test_used_memory_includes_unfinished_requests_until_their_clients_leave(self):
        connections = [self.connect() for _ in range(CLIENTS)]
        before = self.number("used_memory")
        for connection in connections:
            send_unfinished_request(connection, 4 * MIB)
        expected = before + CLIENTS * 4 * MIB
        wait_until(lambda: self.number("used_memory") > expected - MIB, 10, "the buffers count")
        for connection in connections:
            connection.close()
        wait_until(lambda: self.number("used_memory") < before + 2 * MIB, 10, "they are freed")

    def test_used_memory_follows_values_that_arrived_as_large_arguments(self):
        connections = [self.connect() for _ in range(CLIENTS)]
        before = self.number("used_memory")
        for i, connection in enumerate(connections * 4):
            connection.call("SET", i, b"x" * MIB)
        self.assertGreater(self.number("used_memory"), before + (CLIENTS * 4 - 1) * MIB)
        self.node.call("FLUSHALL", "SYNC")
        for connection in connections:
            connection.close()
        wait_until(lambda: self.number("used_memory") < before + 2 * MIB, 10, "they are freed")


class OneThreadTest(Limits, ConnectionTest):
    io_threads = 1


class FourThreadsTest(Limits, ConnectionTest):
    io_threads = 4


class TlsOneThreadTest(Limits, ConnectionTest):
    io_threads, tls = 1, True


class TlsFourThreadsTest(Limits, ConnectionTest):
    io_threads, tls = 4, True


class ProtectedMode:
    """The class's process has a network of its own, with an address that is not loopback."""

    @classmethod
    def setUpClass(cls):
        network.join()
        super().setUpClass()

    def test_only_loopback_clients_are_served(self):
        self.configure("bind", f"127.0.0.1 {network.SWITCH}")
        context = self.certificates.context() if self.tls else None
        if context:
            context.check_hostname = False
        for threads in (1, 4):
            self.configure("io-threads", threads)
            with Connection(self.node.port, network.SWITCH, tls=context) as stranger:
                send_all(stranger, [("SET", "k", "v")] * 3)
                replies = read_until_closed(stranger)
            self.assertEqual([reply.code for reply in replies], ["DENIED"])
            self.assertIsNone(self.node.call("GET", "k"))


class ProtectedModeTest(ProtectedMode, ConnectionTest):
    io_threads = 1


class TlsProtectedModeTest(ProtectedMode, ConnectionTest):
    io_threads, tls = 1, True
