"""The memory that a request needs beyond its turn evicts no keys."""

import contextlib
import os

from harness.cluster import Cluster
from harness.node import Node
from harness.ports import SINGLE_PORT_OFFSET
from harness.pressure import limit_memory
from harness.process import run
from harness.resp import Connection
from harness.single_port import SETTLE_SECONDS, SinglePortTest
from harness.suite import E2eTest, cases, expand_cases, not_sanitized, sanitized, slotmesh_only
from harness.tls import Certificates, TlsNode
from harness.waits import node_timeout, wait_until

MEGABYTE = 1 << 20


def number(node, field):
    return int(node.info("memory", "stats")[field])


def message_bytes(node):
    """The uncounted memory without gRPC's buffers, which outlast the messages."""
    memory = node.info("memory")
    return int(memory["mem_not_counted_for_evict"]) - int(memory["mem_cluster_bus_buffers"])


@slotmesh_only("other servers have no single port")
@not_sanitized("the allocator has no arenas")
@expand_cases
class LargeListTest(E2eTest):
    def form(self, tls):
        certificates = Certificates(self.path("certificates")) if tls else None

        def make_node(_, *of_node):
            node = TlsNode(certificates, *of_node) if tls else Node(*of_node)
            node.options["single-port"] = node.port + SINGLE_PORT_OFFSET
            return node

        options = {"cluster-node-timeout": node_timeout(15_000)}
        cluster = Cluster(self.settings, self.path(f"tls-{tls}"), 3, options, make_node)
        self.addCleanup(cluster.close)
        cluster.start()
        run([self.settings.cli_binary, "create", *(node.address for node in cluster.nodes),
             "--replicas", 0, *(certificates.slotmesh_cli() if tls else [])])
        cluster.wait_healthy()
        return cluster.nodes

    def connect(self, node):
        return self.enterContext(Connection(node.options["single-port"], node.host, 60))

    @cases("clear", "tls")
    def test_a_list_in_transit_evicts_no_keys_on_either_side(self, bus):
        list_bytes, rounds = 5 * MEGABYTE, 20
        receiver, sender, _ = self.form(tls=bus == "tls")
        subscriber, reader = self.connect(sender), self.connect(receiver)
        for index in range(50):
            subscriber.call("SUBSCRIBE", b"%02d" % index * (list_bytes // 100))
        self.connect(sender).call("CLIENT", "SETNAME", b"n" * list_bytes)
        reader.call("PUBSUB", "NUMPAT")
        wait_until(lambda: number(sender, "mem_clients_normal") < list_bytes * 2 + MEGABYTE,
                   SETTLE_SECONDS, "the sender has freed its clients' requests")
        for node, key in ((receiver, "b"), (sender, "c")):
            node.call("SET", key, "may be evicted")
            limit_memory(node, "allkeys-lru", MEGABYTE)

        def has_received(lists):
            self.assertEqual([number(node, "evicted_keys") for node in (receiver, sender)], [0, 0])
            received = int(receiver.cluster_info()["cluster_stats_pubsub_bytes_received"])
            return received >= lists * (list_bytes - 100)

        for count, request in enumerate(("PUBSUB CHANNELS", "CLIENT LIST") * rounds, 1):
            reader.send("CLIENT", "REPLY", "SKIP")  # A client's buffer would count, as in Redis.
            reader.send(*request.split())
            reader.call("PING")
            wait_until(lambda count=count: has_received(count), SETTLE_SECONDS, "the list arrives")

    def test_info_exempts_no_buffers_that_have_just_been_freed(self):
        receiver, sender, _ = self.form(tls=False)
        self.connect(sender).call("CLIENT", "SETNAME", b"n" * 4 * MEGABYTE)
        for _ in range(30):
            with Connection(receiver.options["single-port"], receiver.host, 60) as reader:
                reader.call("CLIENT", "LIST")
            memory = receiver.info("memory")
            self.assertLess(int(memory["mem_not_counted_for_evict"]), int(memory["used_memory"]))


class ReadMemoryTest(SinglePortTest):
    options = {"cluster-node-timeout": node_timeout(15_000), "repl-diskless-sync-delay": 0}

    def setUp(self):
        self.here, self.other, self.slow = self.cluster.nodes

    @contextlib.contextmanager
    def without_evictions(self, room_bytes):
        """Leaves the node only that room. Each INFO evicts what the node counts beyond it."""
        self.await_release()
        self.here.call("CONFIG", "RESETSTAT")
        self.here.call("SET", "b", "may be evicted")
        limit_memory(self.here, "allkeys-lru", room_bytes)
        try:
            yield
            self.assertEqual(number(self.here, "evicted_keys"), 0)
        finally:
            self.here.call("CONFIG", "SET", "maxmemory", 0)

    def await_uncounted(self, size):
        def reached():
            self.assertEqual(number(self.here, "evicted_keys"), 0)
            return message_bytes(self.here) >= size

        wait_until(reached, SETTLE_SECONDS, "the node holds the other members' bytes")

    def await_release(self):
        wait_until(lambda: message_bytes(self.here) < MEGABYTE / 2,
                   SETTLE_SECONDS, "the node has freed the other members' bytes")

    def test_lists_that_wait_for_a_slow_member(self):
        # The sanitizers' allocator has no arenas, so gRPC's buffers count there and need room.
        room_bytes = 16 * MEGABYTE if sanitized() else MEGABYTE
        names = [b"%02d" % index * 20_000 for index in range(50)]
        for node in (self.here, self.other):
            subscriber = self.connect(node)
            for name in names:
                subscriber.call("SUBSCRIBE", name)
            self.connect(node).call("CLIENT", "SETNAME", b"".join(names))
        for request in ("PUBSUB CHANNELS", "CLIENT LIST"):
            with self.subTest(request), self.here.connect_single() as reader:
                reader.call("PUBSUB", "NUMPAT")
                try:
                    with self.without_evictions(room_bytes):
                        self.slow.process.pause()
                        reader.send(*request.split())
                        self.await_uncounted(sum(map(len, names)))
                finally:
                    self.slow.process.resume()
                self.assertTrue(names[-1] in reader.read())
                self.await_release()

    def test_messages_that_wait_for_a_slow_member(self):
        self.connect(self.slow).call("SUBSCRIBE", "news")
        self.slow.process.pause()
        try:
            with self.here.connect() as publisher, self.without_evictions(2 * MEGABYTE):
                for _ in range(200):  # They travel in batches, which have spare capacity.
                    publisher.pipeline([("PUBLISH", "news", bytes(10_000))] * 20)
                self.await_uncounted(16 * MEGABYTE)
        finally:
            self.slow.process.resume()

    def test_messages_that_another_thread_has_sent(self):
        subscriber = self.connect(self.other)
        subscriber.call("SUBSCRIBE", "news")
        with self.here.connect() as publisher, self.without_evictions(2 * MEGABYTE):
            for _ in range(200):
                publisher.call("PUBLISH", "news", bytes(100_000))
                subscriber.read_raw()

    def test_a_search_for_hot_keys(self):
        self.addCleanup(self.here.call, "HOTKEYS", "RESET")
        self.addCleanup(self.here.call, "HOTKEYS", "STOP")
        with self.here.connect() as reader, self.without_evictions(2 * MEGABYTE):
            reader.call("HOTKEYS", "START", "METRICS", 2, "CPU", "NET")
            for index in range(1000):
                reader.call("GET", f"{{b}}{index:04000}")
            self.await_uncounted(7 * MEGABYTE)

    def test_an_rdb_file_that_waits_for_a_slow_owner_until_its_client_leaves(self):
        for database, node in enumerate((self.other, self.slow)):
            self.cluster.create_database(database, node)
        self.other.call_single("SET", "large", os.urandom(4 * MEGABYTE))
        self.slow.process.pause()
        self.addCleanup(self.slow.process.resume)
        with self.here.connect_single() as reader, self.without_evictions(MEGABYTE * 3 // 4):
            reader.call("REPLCONF", "rdb-only", 1)
            reader.send("SYNC")
            self.await_uncounted(MEGABYTE)
        self.slow.process.resume()
        self.await_release()
