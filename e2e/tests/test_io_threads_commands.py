"""Commands that act on connections behave alike with and without I/O threads and TLS."""

import contextlib
import os
import random
import ssl

from harness.connections import CLIENTS, MIB, ConnectionTest, read_until_closed, send_all
from harness.resp import Push, RespError, encode
from harness.waits import wait_until

MESSAGES = 2000


class Commands:
    def test_concurrent_pipelines_are_answered_in_order(self):
        with self.traffic(self.counting_step()) as await_progress:
            for _ in range(10):
                await_progress()

    def test_requests_behind_a_blocked_one_wait_and_keep_their_order(self):
        waiters = [self.connect() for _ in range(CLIENTS)]
        for i, waiter in enumerate(waiters):
            send_all(waiter, [("PING",), ("BLPOP", "list", 0), *[("INCR", f"n{i}")] * 50])
            self.assertEqual(waiter.read(), "PONG")
            self.await_number("blocked_clients", i + 1)
            send_all(waiter, [("INCR", f"n{i}")] * 50)
        self.assertEqual(self.node.call("DBSIZE"), 0)
        self.node.call("RPUSH", "list", *range(CLIENTS))
        for i, waiter in enumerate(waiters):
            self.assertEqual(waiter.read(), [b"list", b"%d" % i])
            self.assertEqual([waiter.read() for _ in range(100)], list(range(1, 101)))

    def test_a_wait_ends_by_timeout_unblock_or_disconnect(self):
        waiter = self.connect("waiter")
        self.assertEqual(waiter.pipeline([("BLPOP", "list", 0.01), ("PING",)]), [None, "PONG"])
        send_all(waiter, [("BLPOP", "list", 0), ("PING",), ("BLPOP", "list", 0), ("INCR", "n")])
        self.await_number("blocked_clients", 1)
        self.assertEqual(self.node.call("CLIENT", "UNBLOCK", self.listed("waiter")["id"]), 1)
        self.assertEqual([waiter.read(), waiter.read()], [None, "PONG"])
        self.await_number("blocked_clients", 1)
        waiter.close()
        self.await_gone("waiter")
        self.node.call("RPUSH", "list", "kept")
        self.assertEqual(self.node.call("KEYS", "*"), [b"list"])

    def test_transactions_of_concurrent_clients_do_not_interleave(self):
        def step(connection, _):
            connection.call("MULTI")
            connection.call("INCR", "a")
            queued, (a, b) = connection.pipeline([("INCR", "b"), ("EXEC",)])
            self.assertEqual((queued, a), ("QUEUED", b))

        with self.traffic(step) as await_progress:
            watcher = self.connect()
            watcher.call("WATCH", "a")
            seen = watcher.call("GET", "a")
            wait_until(lambda: watcher.call("GET", "a") != seen, 10, "another client has written")
            self.assertIsNone(watcher.pipeline([("MULTI",), ("DEL", "a"), ("EXEC",)])[-1])
            await_progress()

    def test_a_request_sees_the_state_that_its_predecessor_in_the_pipeline_set(self):
        self.node.call("ACL", "SETUSER", "reader", "on", ">secret", "~*", "+get")
        commands = [("SET", "k", 0), ("SELECT", 1), ("SET", "k", 1), ("HSET", "h", "f", "v")]
        commands += [("HELLO", 3), ("HGETALL", "h"), ("SELECT", 0), ("GET", "k")]
        commands += [("AUTH", "reader", "secret"), ("SET", "k", 2)]
        replies = self.connect().pipeline(commands)
        self.assertEqual(replies[5:9], [{b"f": b"v"}, "OK", b"0", "OK"])
        self.assertEqual(replies[9].code, "NOPERM")

    def test_each_subscriber_gets_all_messages_in_order(self):
        subscribers = [self.connect(protocol=3) for _ in range(CLIENTS)]
        for subscriber in subscribers:
            subscriber.call("SUBSCRIBE", "news")
        publisher = self.connect()
        send_all(publisher, [("PUBLISH", "news", i) for i in range(MESSAGES)])
        for subscriber in subscribers:
            send_all(subscriber, [("ECHO", i) for i in range(100)])
        for subscriber in subscribers:
            received = [subscriber.read() for _ in range(MESSAGES + 100)]
            messages = [int(one[2]) for one in received if isinstance(one, Push)]
            self.assertEqual(messages, list(range(MESSAGES)))
            replies = [int(one) for one in received if not isinstance(one, Push)]
            self.assertEqual(replies, list(range(100)))
        self.assertEqual({publisher.read() for _ in range(MESSAGES)}, {CLIENTS})

    def test_idle_clients_receive_invalidations(self):
        direct, redirected, listener = self.connect(protocol=3), self.connect(), self.connect()
        direct.call("CLIENT", "TRACKING", "on")
        redirected.call("CLIENT", "TRACKING", "on", "REDIRECT", listener.call("CLIENT", "ID"))
        listener.call("SUBSCRIBE", "__redis__:invalidate")
        for connection in (direct, redirected):
            connection.call("GET", "k")
        self.node.call("SET", "k", "v")
        self.assertEqual(direct.read(), [b"invalidate", [b"k"]])
        self.assertEqual(listener.read(), [b"message", b"__redis__:invalidate", [b"k"]])

    def test_a_monitor_sees_commands_in_the_order_of_execution(self):
        clients = [self.connect() for _ in range(CLIENTS)]
        monitor = self.connect()
        monitor.call("MONITOR")
        for i, client in enumerate(clients):
            send_all(client, [("RPUSH", "order", f"{i}.{n}") for n in range(200)])
        seen = [monitor.read().split()[-1].strip('"').encode() for _ in range(CLIENTS * 200)]
        self.assertEqual(seen, self.node.call("LRANGE", "order", 0, -1))

    def test_requests_without_replies_do_not_stall_the_connection(self):
        connection = self.connect()
        connection.send("CLIENT", "REPLY", "OFF")
        for count in range(1, 4):
            connection.send("INCR", "n")
            wait_until(lambda c=count: self.node.call("GET", "n") == b"%d" % c, 10, "it has run")
        send_all(connection, [("INCR", "n")] * 5000)
        self.assertEqual(connection.call("CLIENT", "REPLY", "ON"), "OK")
        send_all(connection, [("CLIENT", "REPLY", "SKIP"), ("INCR", "n")])
        self.assertEqual(connection.call("INCR", "n"), 5005)

    def test_client_kill_closes_idle_blocked_and_stalled_clients(self):
        victims = [self.connect(), self.connect(), self.stalled_reader("stalled")]
        send_all(victims[1], [("BLPOP", "list", 0), ("INCR", "n")])
        self.await_number("blocked_clients", 1)
        killer = self.connect()
        killer.call("CLIENT", "KILL", "TYPE", "normal")
        self.assertEqual([read_until_closed(victim) for victim in victims[:2]], [[], []])
        self.assertNotIn(b"end", read_until_closed(victims[2]))
        self.assertIsNone(killer.call("GET", "n"))
        self.await_number("connected_clients", 2)

    def test_no_request_of_a_killed_client_runs_afterwards(self):
        def step(connection, _):
            with contextlib.suppress(ConnectionError, ssl.SSLError):
                connection.pipeline([("INCR", "n")] * 100)

        killer = self.connect()
        with self.traffic(step):
            _, count = killer.pipeline([("CLIENT", "KILL", "TYPE", "normal"), ("GET", "n")])
            self.await_number("connected_clients", 2)
        self.assertEqual(killer.call("GET", "n"), count)

    def test_a_closing_request_is_answered_and_later_ones_do_not_run(self):
        for closing in ("quit", "kill", "malformed"):
            with self.subTest(closing):
                connection = self.connect()
                own_id = connection.call("CLIENT", "ID")
                request, reply = {
                    "quit": (encode(["QUIT"]), "OK"),
                    "kill": (encode(["CLIENT", "KILL", "ID", own_id, "SKIPME", "no"]), "1"),
                    "malformed": (b"*1\r\n$x\r\n", "ERR Protocol error: invalid bulk length"),
                }[closing]
                connection.send_raw(b"PING\r\n" * 100 + request + encode(["INCR", "n"]))
                replies = [str(one) for one in read_until_closed(connection)]
                self.assertEqual(replies, ["PONG"] * 100 + [reply])
                self.assertIsNone(self.node.call("GET", "n"))

    def test_a_pause_holds_writes_and_what_follows_them(self):
        writers = [self.connect() for _ in range(CLIENTS)]
        self.node.call("CLIENT", "PAUSE", 600_000, "WRITE")
        for i, writer in enumerate(writers):
            send_all(writer, [("GET", i), ("SET", i, "v"), ("GET", i)])
            self.assertIsNone(writer.read())
        self.await_number("blocked_clients", CLIENTS)
        self.assertEqual(self.node.call("DBSIZE"), 0)
        self.node.call("CLIENT", "UNPAUSE")
        for writer in writers:
            self.assertEqual([writer.read(), writer.read()], ["OK", b"v"])

    def test_a_new_connection_kills_a_long_script(self):
        self.configure("busy-reply-threshold", 10)
        runner, other = self.connect(), self.connect()
        send_all(runner, [("PING",), ("EVAL", "while true do end", 0), ("ECHO", "same read")])
        wait_until(lambda: str(other.try_call("PING")).startswith("BUSY"), 10, "the node is busy")
        runner.send("ECHO", "later read")
        self.assertEqual(self.node.call("SCRIPT", "KILL"), "OK")
        replies = [runner.read() for _ in range(4)]
        self.assertIn("Script killed", str(replies.pop(1)))
        self.assertEqual(replies, ["PONG", b"same read", b"later read"])
        self.assertEqual(other.call("PING"), "PONG")

    def test_debug_reload_keeps_connections_and_unsent_replies(self):
        reader = self.stalled_reader("stalled")
        with self.traffic(self.counting_step()) as await_progress:
            for _ in range(3):
                self.assertEqual(self.node.call("DEBUG", "RELOAD"), "OK")
                await_progress()
        self.catch_up(reader)

    def test_shutdown_closes_busy_clients_and_saves_what_they_were_told(self):
        acknowledged = [0] * CLIENTS

        def step(connection, number):
            with contextlib.suppress(ConnectionError, ssl.SSLError):
                acknowledged[number] = connection.pipeline([("INCR", number)] * 20)[-1]

        idle = [self.connect(), self.stalled_reader("stalled")]
        idle[0].send("BLPOP", "list", 0)
        with self.traffic(step):
            self.node.expect_exit(0)
            self.connect().send("SHUTDOWN", "SAVE")
            wait_until(lambda: not self.node.is_running(), 10, "the node has exited")
        self.assertEqual(self.node.process.exit_code(), 0)
        self.assertEqual(read_until_closed(idle[0]), [])
        self.node.start()
        for number, count in enumerate(acknowledged):
            self.assertGreaterEqual(int(self.node.call("GET", number)), count)

    def test_a_half_closed_client_gets_its_replies(self):
        for count in (1, 300, 3000):
            connection = self.connect()
            send_all(connection, [("INCR", count)] * count)
            connection.half_close()
            self.assertEqual(read_until_closed(connection), list(range(1, count + 1)))

    def test_requests_run_although_the_client_closes_at_once(self):
        for _ in range(CLIENTS):
            connection = self.connect()
            send_all(connection, [("INCR", "n")] * 100)
            connection.close()
        expected = b"%d" % (CLIENTS * 100)
        wait_until(lambda: self.node.call("GET", "n") == expected, 10, "all requests have run")

    def test_a_request_may_arrive_byte_by_byte(self):
        connection, other = self.connect(), self.connect()
        for byte in encode(["SET", "k", "a\r\nb"]) + b"\r\nGET k\r\n":
            connection.send_raw(bytes([byte]))
            other.call("PING")
        self.assertEqual([connection.read(), connection.read()], ["OK", b"a\r\nb"])

    def test_a_request_that_arrives_behind_a_buffered_one_is_read(self):
        # The node receives two TLS records at once. A third arrives before it decrypts the second.
        connection = self.connect()
        self.node.process.pause()
        os.waitid(os.P_PID, self.node.process.pid, os.WSTOPPED)
        send_all(connection, [("DEBUG", "LOG", "the first runs"), ("DEBUG", "SLEEP", 0.1)])
        connection.send("ECHO", "second")
        self.node.process.resume()
        wait_until(lambda: "the first runs" in self.node.process.log(), 10, "the first runs", 0.001)
        connection.send("ECHO", "third")
        self.assertEqual([connection.read() for _ in range(4)], ["OK", "OK", b"second", b"third"])

    def test_large_arguments_and_replies_arrive_intact(self):
        chance = random.Random(1)
        sizes = [(1 << bits) + offset for bits in (14, 15, 16, 20) for offset in (-1, 0, 1)]
        values = [chance.randbytes(size) for size in (*sizes, 6 * MIB)]
        connection = self.connect()
        send_all(connection, [("SET", i, value) for i, value in enumerate(values)])
        send_all(connection, [("GET", i) for i in range(len(values))])
        self.assertEqual([connection.read() for _ in values], ["OK"] * len(values))
        self.assertEqual([len(value) for value in values if connection.read() != value], [])
        self.assertEqual(connection.call("RPUSH", "list", *range(30_000)), 30_000)

    def test_an_unsent_reply_keeps_the_value_that_was_read(self):
        changes = {
            "changed": [("SETRANGE", "changed", 1000, "new"), ("APPEND", "changed", "new")],
            "replaced": [("SET", "replaced", "new")],
            "flushed": [("FLUSHALL", "ASYNC")],
        }
        for key, commands in changes.items():
            reader = self.stalled_reader(key)
            # These values would reuse the memory of one that was freed.
            commands += [("SET", i, b"x" * 256 * 1024) for i in range(4)]
            replies = self.connect().pipeline(commands)
            self.assertFalse([reply for reply in replies if isinstance(reply, RespError)])
            self.catch_up(reader)

    def test_a_client_may_send_much_before_it_reads(self):
        # Both directions exceed the kernel's buffers, so the node must read while it cannot write.
        connection, text = self.connect(), b"x" * 8000
        send_all(connection, [("ECHO", text)] * 3000)
        self.assertEqual({connection.read() for _ in range(3000)}, {text})

    def test_a_replica_gets_a_full_copy_and_then_the_stream(self):
        writer = self.connect()
        writer.pipeline([("SET", i, random.Random(i).randbytes(100_000)) for i in range(80)])
        for diskless in ("yes", "no"):
            self.configure("repl-diskless-sync", diskless, "repl-diskless-sync-delay", 0)
            with self.traffic(lambda client, i: client.pipeline([("INCR", f"n{i}")] * 20)):
                replica = self.start_node({"replicaof": f"127.0.0.1 {self.node.port}"})
                replica.await_link()
            writer.call("SET", "streamed", diskless * MIB)
            self.assertEqual(writer.call("WAIT", 1, 0), 1)
            keys = writer.call("KEYS", "*")
            with replica.connect() as copy:
                differing = [k for k in keys if copy.call("GET", k) != writer.call("GET", k)]
            self.assertEqual(differing, [])
            replica.call("REPLICAOF", "NO", "ONE")
            self.await_number("connected_slaves", 0)


class OneThreadTest(Commands, ConnectionTest):
    io_threads = 1


class FourThreadsTest(Commands, ConnectionTest):
    io_threads = 4


class TlsOneThreadTest(Commands, ConnectionTest):
    io_threads, tls = 1, True


class TlsFourThreadsTest(Commands, ConnectionTest):
    io_threads, tls = 4, True
