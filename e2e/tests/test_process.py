"""What the system sees of a node: who started it, which threads run where, when to kill it."""

import glob
import os
import socket
import statistics
import unittest

from harness.suite import slotmesh_only
from harness.waits import wait_until
from tests.test_rdb import FilesTest


def read(path):
    with open(path, encoding="ascii") as file:
        return file.read()


def processors(task):
    """Those that a thread may run on, as the kernel lists them."""
    lines = dict(line.split(":\t") for line in read(f"{task}/status").splitlines())
    return lines["Cpus_allowed_list"]


class ProcessTest(FilesTest):
    def systemd(self):
        """A socket that stands for systemd's, and the environment that names it."""
        name = f"slotmesh-test-{os.getpid()}"
        listener = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.addCleanup(listener.close)
        listener.bind(f"\0{name}")
        listener.settimeout(10)
        return listener, {**os.environ, "NOTIFY_SOCKET": f"@{name}"}

    @slotmesh_only("the words of its status")
    def test_systemd_hears_when_the_node_serves_and_when_it_ends(self):
        listener, environment = self.systemd()
        node = self.node("supervised", {"supervised": "auto", "daemonize": "yes"})
        node.environment = environment
        node.start()
        self.assertEqual(listener.recv(100), b"STATUS=Ready to accept connections")
        self.assertEqual(listener.recv(100), b"READY=1")
        self.assertEqual(node.info("server")["process_supervised"], "systemd")
        node.call("REPLICAOF", "127.0.0.1", "1")
        self.assertEqual(listener.recv(100), b"STATUS=Waiting for the primary's data")
        node.stop()
        self.assertEqual(listener.recv(100), b"STOPPING=1")

    def test_a_node_is_initialized_only_once_it_listens(self):
        node = self.node("initialized")
        node.start()
        node.stop()
        with socket.create_server(("127.0.0.1", node.port)):
            self.assertFalse(node.try_start())
        self.assertEqual(read(f"{node.folder}/log").count("Server initialized"), 1)

    def test_used_memory_does_not_count_the_text_of_info(self):
        node = self.node("info")
        node.start()

        def excess():
            alone = int(node.info("memory")["used_memory"])
            return int(node.info("all")["used_memory"]) - alone

        self.assertLess(statistics.median(excess() for _ in range(21)), 1024)

    def test_a_replica_may_be_killed_sooner_than_a_primary(self):
        node = self.node("oom")
        node.start()
        path = f"/proc/{node.process.pid}/oom_score_adj"
        found = int(read(path))
        node.call("CONFIG", "SET", "oom-score-adj-values", "10 20 30", "oom-score-adj", "yes")
        self.assertEqual(int(read(path)), found + 10)
        node.call("REPLICAOF", "127.0.0.1", "1")
        self.assertEqual(int(read(path)), found + 20)
        node.call("CONFIG", "SET", "oom-score-adj", "no")
        self.assertEqual(int(read(path)), found)

    @unittest.skipIf(len(os.sched_getaffinity(0)) < 2, "there is one processor")
    def test_threads_run_where_they_are_told_to(self):
        one, other = (str(cpu) for cpu in sorted(os.sched_getaffinity(0))[:2])
        node = self.node("threads", {"server_cpulist": other, "bio_cpulist": one})
        node.start()
        tasks = f"/proc/{node.process.pid}/task"
        self.assertEqual(processors(f"{tasks}/{node.process.pid}"), other)
        node.call("SET", "key", "value")
        node.call("FLUSHALL", "ASYNC")  # Starts the thread that frees.
        node.await_field("memory", "lazyfreed_objects", "1")
        self.assertIn(one, [processors(task) for task in glob.glob(f"{tasks}/*")])

    def test_the_watchdog_tells_where_the_time_goes(self):
        node = self.node("watchdog", {"watchdog-period": 200})
        node.start()
        node.call("DEBUG", "SLEEP", "0.5")
        wait_until(lambda: "WATCHDOG TIMER EXPIRED" in node.process.log(), 5, "it is reported")
        self.assertEqual(node.call("PING"), "PONG")
