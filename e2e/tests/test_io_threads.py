"""The I/O threads themselves: their number, their queues, their cores, and their sleep."""

import os
import resource
import time
import unittest

from harness.connections import CLIENTS, MIB, ConnectionTest, send_all
from harness.resp import encode
from harness.suite import slotmesh_only
from harness.threads import io_threads, threads_of
from harness.waits import retry_unless, wait_until

# With one I/O thread, these clients overfill a queue of 1024 messages.
CROWD = 1500
QUIET_SECONDS = 0.3
# The engine's timer runs ten times a second, and a busy machine may preempt each run.
IDLE_ENGINE_RUNS_MAX = 15
COUNTERS = ("io_threaded_reads_processed", "io_threaded_writes_processed")


class Threads:
    def threads(self):
        return io_threads(self.node.process.pid)

    def set_threads(self, count):
        self.configure("io-threads", count)
        self.await_threads(count)

    def await_threads(self, count):
        names = [f"io_thd_{number}" for number in range(1, count)]
        wait_until(lambda: sorted(one.name for one in self.threads()) == names, 10,
                   f"the I/O threads are {names}")

    @slotmesh_only("Valkey uses its threads only under load")
    def test_open_connections_move_to_new_threads_and_back(self):
        self.set_threads(1)
        connections = [self.connect() for _ in range(CLIENTS)]
        for count in (4, 1, 2):
            self.set_threads(count)
            self.assertEqual(self.number("io_threads_active"), int(count > 1))
            self.node.call("CONFIG", "RESETSTAT")
            before = self.threads()
            for connection in connections * 20:
                connection.call("PING")
            for old, new in zip(before, self.threads(), strict=True):
                self.assertGreater(new.cpu_ns, old.cpu_ns, f"{new.name} has served nobody")
            for counter in COUNTERS:
                if count == 1:
                    self.assertEqual(self.number(counter), 0)
                else:
                    # An I/O thread may count its last write after the client has read it.
                    self.assertGreaterEqual(self.number(counter), CLIENTS * 19)

    def test_no_reply_is_lost_or_reordered_while_the_number_changes(self):
        with self.traffic(self.counting_step()) as await_progress:
            for count in (1, 4, 2, 8, 1, 3) * 3:
                self.configure("io-threads", count)
                await_progress()

    def test_connections_in_every_state_survive_a_change(self):
        blocked, halfway, queuing, subscriber = (self.connect() for _ in range(4))
        send_all(blocked, [("BLPOP", "list", 0), ("ECHO", "same read")])
        self.await_number("blocked_clients", 1)
        blocked.send("ECHO", "later read")
        request = encode(["SET", "k", b"x" * MIB])
        halfway.send_raw(request[: MIB // 2])
        queuing.pipeline([("MULTI",), ("INCR", "n")])
        subscriber.call("SUBSCRIBE", "news")
        reader = self.stalled_reader("stalled")
        for count in (1, 3, 2):
            self.configure("io-threads", count)
            self.node.call("PUBLISH", "news", count)
            self.assertEqual(subscriber.read()[2], b"%d" % count)
        self.node.call("RPUSH", "list", "v")
        replies = [blocked.read() for _ in range(3)]
        self.assertEqual(replies, [[b"list", b"v"], b"same read", b"later read"])
        halfway.send_raw(request[MIB // 2 :])
        self.assertEqual(halfway.read(), "OK")
        self.assertTrue(halfway.call("GET", "k") == b"x" * MIB)
        self.assertEqual(queuing.call("EXEC"), [1])
        self.catch_up(reader)

    def test_the_number_may_change_within_a_pipeline_or_a_transaction(self):
        connection = self.connect()
        commands = []
        for count in (2, 1, 5, 3):
            commands += [("CONFIG", "SET", "io-threads", count), *[("INCR", "n")] * 500]
        replies = connection.pipeline(commands)
        self.assertEqual([reply for reply in replies if reply != "OK"], list(range(1, 2001)))
        self.await_threads(3)
        transaction = [("MULTI",), ("CONFIG", "SET", "io-threads", 1), ("INCR", "n"), ("EXEC",)]
        self.assertEqual(connection.pipeline(transaction)[-1], ["OK", 2001])
        self.await_threads(1)

    def test_a_replica_stays_connected_while_the_number_changes(self):
        self.configure("repl-diskless-sync-delay", 0)
        replica = self.start_node({"replicaof": f"127.0.0.1 {self.node.port}"})
        writer = self.connect()
        for count in (4, 1, 2):
            writer.pipeline([("APPEND", "k", b"x" * MIB), ("CONFIG", "SET", "io-threads", count)])
            self.assertEqual(writer.call("WAIT", 1, 0), 1)
        self.assertEqual(replica.call("STRLEN", "k"), 3 * MIB)
        self.assertEqual((self.number("sync_full"), self.number("sync_partial_ok")), (1, 0))

    @slotmesh_only("Valkey's threads may spin")
    def test_threads_sleep_while_nothing_can_be_done(self):
        with self.traffic(self.counting_step()):
            pass
        self.stalled_reader("stalled")
        blocked = self.connect()
        blocked.send("BLPOP", "list", 0)
        self.await_number("blocked_clients", 1)
        blocked.send("PING")
        self.connect().send_raw(b"*2\r\n$4\r\nECHO\r\n")
        pid = self.node.process.pid

        def engine_runs():
            return next(thread.runs for thread in threads_of(pid) if thread.id == pid)

        def slept():
            threads, runs = self.threads(), engine_runs()
            time.sleep(QUIET_SECONDS)
            # A thread that polls gets CPU time, and one with a timer is scheduled.
            later, new_runs = self.threads(), engine_runs() - runs
            retry_unless(later == threads, (threads, later))
            retry_unless(new_runs <= IDLE_ENGINE_RUNS_MAX, f"the engine ran {new_runs} times")
            with open(f"/proc/{pid}/task/{pid}/stat", encoding="ascii") as file:
                return file.read().rpartition(")")[2].split()[0] == "S"

        for count in (4, 1):
            self.set_threads(count)
            wait_until(slept, 10, f"the threads sleep with io-threads {count}")


class ThreadsTest(Threads, ConnectionTest):
    io_threads = 4

    def test_more_clients_than_a_queue_holds_are_served(self):
        soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
        resource.setrlimit(resource.RLIMIT_NOFILE, (max(soft, min(hard, 2 * CROWD)), hard))
        self.set_threads(2)
        sleeper, crowd = self.connect(), [self.connect(protocol=3) for _ in range(CROWD)]

        def while_the_engine_sleeps(action):
            sleeper.send("DEBUG", "SLEEP", 0.3)
            for number, connection in enumerate(crowd):
                action(connection, number)
            self.assertEqual(sleeper.read(), "OK")

        while_the_engine_sleeps(lambda one, i: send_all(one, [("ECHO", i), ("SUBSCRIBE", "news")]))
        for number, connection in enumerate(crowd):
            self.assertEqual([connection.read(), connection.read()[0]],
                             [b"%d" % number, b"subscribe"])
        # One command overfills the queue in the other direction.
        self.assertEqual(sleeper.call("PUBLISH", "news", "to all"), CROWD)
        self.assertEqual({connection.read()[2] for connection in crowd}, {b"to all"})
        for count in (3, 2):
            self.set_threads(count)
        while_the_engine_sleeps(lambda one, _: (one.send("INCR", "n"), one.close()))
        self.await_number("connected_clients", 2)
        self.assertEqual(sleeper.call("GET", "n"), b"%d" % CROWD)

    @unittest.skipIf(len(os.sched_getaffinity(0)) < 2, "there is one processor")
    def test_server_cpulist_covers_first_and_later_threads(self):
        core, other = sorted(os.sched_getaffinity(0))[:2]
        self.node = self.start_node({"server-cpulist": core, "bio-cpulist": other})

        def is_pinned():
            return all(os.sched_getaffinity(thread.id) == {core} for thread in self.threads())

        for count in (4, 6):
            self.set_threads(count)
            wait_until(is_pinned, 10, f"the I/O threads may run only on core {core}")


class TlsThreadsTest(Threads, ConnectionTest):
    io_threads, tls = 4, True
