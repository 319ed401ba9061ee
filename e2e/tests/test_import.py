"""slotmesh import: the data of a running Redis, alone or a cluster, moves in under writes."""

import dataclasses
import os
import signal
import threading
import time

from harness.cluster import Cluster
from harness.contents import contents
from harness.node import Node
from harness.process import run
from harness.single_port import SinglePortTest
from harness.slots import hash_slot
from harness.suite import E2eTest, slotmesh_only
from harness.waits import wait_until
from harness.watched import ToolProcess
from tests.test_rdb import fill
from tests.test_replication import SYNC_SECONDS, churn

DEBUG = {"enable-debug-command": "yes"}
IMPORT_SECONDS = 60


def contents_of(nodes):
    """The keys of all of them."""
    held = {}
    for node in nodes:
        held.update(contents(node))
    return held


def primaries_of(cluster):
    """In the order of their first slots, as the last node sees them."""
    owners = cluster.owners(cluster.nodes[-1])
    ports = dict.fromkeys(owners[slot] for slot in sorted(owners))
    return [cluster.node_of(port) for port in ports]


@slotmesh_only("it is our command")
class ImportCase(E2eTest):
    replicas = 1  # Of each of the target's three primaries.

    def setUp(self):
        folder = os.path.join(self.folder, self._testMethodName)
        self.redis = dataclasses.replace(self.settings, kind="redis")
        self.source_folder = os.path.join(folder, "source")
        options = {**DEBUG, "cluster-databases": 16}
        size = 3 * (1 + self.replicas)
        self.cluster = Cluster(self.settings, os.path.join(folder, "cluster"), size, options)
        self.addCleanup(self.cluster.close)
        self.cluster.start()
        self.cluster.form(self.replicas)

    def alone(self):
        source = Node(self.redis, self.source_folder, DEBUG, cluster=False)
        self.addCleanup(source.release)
        source.start()
        return source

    def begin(self, source, *options):
        words = ["import", source.address, "--node", self.cluster.nodes[-1].address, *options]
        tool = ToolProcess([self.settings.cli_binary, *words], self.source_folder, "import.log")
        tool.start()
        self.addCleanup(tool.stop)
        return tool

    def await_copied(self, tool):
        wait_until(lambda: "following" in tool.log(), IMPORT_SECONDS, "all is copied once")

    def import_once(self, source, *options):
        """Its exit code and what it says."""
        tool = self.begin(source, "--once", *options)
        wait_until(lambda: not tool.is_running(), IMPORT_SECONDS, "the import ends")
        return tool.exit_code(), tool.log()

    def primaries(self):
        return primaries_of(self.cluster)

    def await_same(self, nodes, source):
        # Keys may expire between two looks.
        wait_until(lambda: contents_of(nodes) == contents_of(source), SYNC_SECONDS,
                   "both have the same data")

    def write(self, source, seed):
        connections = {node.port: node.connect() for node in source.nodes}
        owners = source.owners()
        for i in range(5000):
            key = f"{seed}:{i % 500}"
            connections[owners[hash_slot(key)]].call("INCRBY", key, i)

    def source_cluster(self, settings, replicas=0):
        source = Cluster(settings, self.source_folder, 3 * (1 + replicas), DEBUG)
        self.addCleanup(source.close)
        source.start()
        source.form(replicas)
        if replicas:
            for node in source.nodes:
                wait_until(lambda one=node: one.info("replication").get("master_link_status", "up")
                           == "up", SYNC_SECONDS, f"{node} has its copy")
        return source

    def move_under_import(self, source):
        """Slots go from node to node of the source while keys are copied and changed."""
        self.owners = source.owners()
        first, second, third = primaries = primaries_of(source)
        for i in range(6000):
            key = f"key:{i}"
            source.node_of(self.owners[hash_slot(key)]).call("SET", key, i)
        writer = threading.Thread(target=self.write, args=(source, 1))
        tool = self.begin(source.nodes[0])
        for _ in range(2):
            source.reshard(first, second, 1000)
            source.reshard(second, third, 1500)
        self.owners = source.owners()
        writer.start()
        self.await_copied(tool)
        writer.join()
        # Of a slot that has moved, while nobody listens to its new owner maybe.
        for i in range(0, 6000, 7):
            key = f"key:{i}"
            source.node_of(self.owners[hash_slot(key)]).call("DEL", key)
        self.assertEqual(tool.stop(), 0, tool.log())
        self.await_same(self.primaries(), primaries)

    def fail_over_under_import(self, source):
        owners = source.owners()
        for i in range(3000):
            key = f"key:{i}"
            source.node_of(owners[hash_slot(key)]).call("SET", key, i)
        tool = self.begin(source.nodes[0])
        self.await_copied(tool)
        lost = source.node_of(owners[0])
        lost.kill()
        alive = [node for node in source.nodes if node is not lost]
        # Until the failure is noticed, the others look healthy and name the lost one.
        wait_until(lambda: lost.port not in source.owners(alive[0]).values(), SYNC_SECONDS,
                   "a replica takes over")
        source.wait_healthy(nodes=alive)
        owners = source.owners(alive[0])
        for i in range(0, 3000, 3):
            key = f"key:{i}"
            source.node_of(owners[hash_slot(key)]).call("DEL", key)
        self.assertEqual(tool.stop(), 0, tool.log())
        self.await_same(self.primaries(), [source.node_of(port) for port in set(owners.values())])

    def refuse_itself(self):
        member, *others = self.cluster.nodes
        member.call("CONFIG", "SET", "repl-diskless-sync-delay", 0)
        options = {"replicaof": f"{member.host} {member.port}"}
        replica = Node(self.redis, self.source_folder, options, cluster=False)
        self.addCleanup(replica.release)
        replica.start()
        replica.await_link(seconds=SYNC_SECONDS)
        for source in (member, *others, replica):
            code, says = self.import_once(source, "--replace")
            self.assertEqual(code, 1, says)
            self.assertIn("the same server", says)

    def write_until_the_test_ends(self, node, key):
        done = threading.Event()

        def write():
            with node.connect() as connection:
                while not done.is_set():
                    connection.pipeline([("INCR", f"{{{key}}}{i}") for i in range(20)])

        writer = threading.Thread(target=write)
        writer.start()
        self.addCleanup(writer.join)
        self.addCleanup(done.set)


class ImportTest(ImportCase):
    """The target has six nodes."""

    def test_a_server_moves_in_under_writes_while_a_primary_dies(self):
        source = self.alone()
        with source.connect() as connection:
            fill(connection)
            tool = self.begin(source)
            churn(connection, 1, 4000)
            self.await_copied(tool)
            self.primaries()[0].kill()
            churn(connection, 2, 4000)
        self.assertEqual(tool.stop(), 0, tool.log())
        self.await_same(self.primaries(), [source])
        self.assertEqual(len(self.cluster.nodes[-1].call("FUNCTION", "LIST")), 1)

    def test_a_cluster_moves_in(self):
        source = Cluster(self.redis, self.source_folder, 3, DEBUG)
        self.addCleanup(source.close)
        source.start()
        source.form()
        writers = [threading.Thread(target=self.write, args=(source, i)) for i in range(2)]
        for writer in writers:
            writer.start()
        tool = self.begin(source.nodes[1])
        self.await_copied(tool)
        for writer in writers:
            writer.join()
        self.assertEqual(tool.stop(), 0, tool.log())
        self.await_same(self.primaries(), source.nodes)

    def test_a_second_signal_ends_it_while_the_source_hangs(self):
        source = self.source_cluster(self.redis)
        # The tool inherits an ignored SIGINT, as it does in the background of a shell script.
        self.addCleanup(signal.signal, signal.SIGINT, signal.signal(signal.SIGINT, signal.SIG_IGN))
        tool = self.begin(source.nodes[0])
        self.await_copied(tool)
        hung = source.nodes[1].process
        hung.pause()
        self.addCleanup(hung.resume)
        # It waits for the hung server's answer now, and by that for long.
        time.sleep(2)
        os.kill(tool.pid, signal.SIGINT)
        time.sleep(1)
        self.assertTrue(tool.is_running(), tool.log())
        tool.expect_exit(-signal.SIGINT)
        os.kill(tool.pid, signal.SIGINT)
        wait_until(lambda: not tool.is_running(), 10, "the second signal ends it")
        self.assertEqual(tool.exit_code(), -signal.SIGINT)

    def test_the_last_key_of_a_database_goes_as_it_came(self):
        source = self.alone()
        with source.connect() as connection:
            connection.call("SET", "stays", "1")
            connection.call("SELECT", "7")
            connection.call("SET", "goes", "1")
            tool = self.begin(source)
            self.await_copied(tool)
            self.assertEqual(len(contents_of(self.primaries())), 2)
            connection.call("DEL", "goes")
        self.assertEqual(tool.stop(), 0, tool.log())
        self.await_same(self.primaries(), [source])

    def test_a_swap_of_the_sources_databases_fails_it(self):
        source = self.alone()
        source.call("SWAPDB", 0, 1)
        source.call("SET", "live", "1")
        tool = self.begin(source)
        self.await_copied(tool)
        source.call("SWAPDB", 0, 1)
        self.assertEqual(tool.stop(), 1, tool.log())
        self.assertIn("SWAPDB", tool.log())

    def test_changes_of_consumer_groups_arrive_although_nobody_reports_them(self):
        source = self.alone()
        source.call("XADD", "jobs", "1-1", "f", "v")
        source.call("XGROUP", "CREATE", "jobs", "old", 0)
        source.call("XREADGROUP", "GROUP", "old", "worker", "STREAMS", "jobs", ">")
        tool = self.begin(source)
        self.await_copied(tool)
        source.call("XACK", "jobs", "old", "1-1")
        source.call("XGROUP", "CREATE", "jobs", "young", "$")
        self.assertEqual(tool.stop(), 0, tool.log())
        owner = self.cluster.node_of(self.cluster.owners()[hash_slot("jobs")])
        pending = [owner.call("XPENDING", "jobs", group)[0] for group in ("old", "young")]
        self.assertEqual(pending, [0, 0])

    def test_a_cluster_with_keys_is_left_alone(self):
        source = self.alone()
        source.call("SET", "both", "new")
        owner = self.cluster.node_of(self.cluster.owners()[hash_slot("both")])
        owner.call("SET", "both", "old")
        code, says = self.import_once(source)
        self.assertEqual(code, 1, says)
        self.assertIn("the cluster has 1 key already", says)
        self.assertEqual(owner.call("GET", "both"), b"old")
        code, says = self.import_once(source, "--replace")
        self.assertEqual(code, 0, says)
        self.assertEqual(owner.call("GET", "both"), b"new")

    def test_slots_of_the_source_move_whole(self):
        self.move_under_import(self.source_cluster(self.settings))

    def test_slots_of_the_source_move_key_by_key(self):
        self.move_under_import(self.source_cluster(self.redis))

    def test_a_primary_of_the_source_is_replaced(self):
        self.fail_over_under_import(self.source_cluster(self.settings, replicas=1))

    def test_a_cluster_is_not_copied_into_itself(self):
        self.refuse_itself()

    def test_once_ends_while_the_source_is_written_to(self):
        source = self.alone()
        self.write_until_the_test_ends(source, "count")
        code, says = self.import_once(source)
        self.assertEqual(code, 0, says)


class ImportIntoThreeTest(ImportCase):
    replicas = 0

    def test_slots_of_a_source_of_six_move_whole(self):
        self.move_under_import(self.source_cluster(self.settings, replicas=1))

    def test_slots_of_a_source_of_six_move_key_by_key(self):
        self.move_under_import(self.source_cluster(self.redis, replicas=1))

    def test_a_primary_of_a_redis_cluster_is_replaced(self):
        self.fail_over_under_import(self.source_cluster(self.redis, replicas=1))

    def test_a_cluster_is_not_copied_into_itself(self):
        self.refuse_itself()

    def test_once_and_the_first_signal_end_it_while_a_cluster_is_written_to(self):
        source = self.source_cluster(self.redis)
        owner = source.node_of(source.owners()[hash_slot("count")])
        self.write_until_the_test_ends(owner, "count")
        tool = self.begin(source.nodes[0])
        self.await_copied(tool)
        written = int(owner.call("GET", "{count}0"))
        os.kill(tool.pid, signal.SIGINT)
        wait_until(lambda: not tool.is_running(), IMPORT_SECONDS, "the import ends")
        self.assertEqual(tool.exit_code(), 0, tool.log())
        target = self.cluster.node_of(self.cluster.owners()[hash_slot("count")])
        self.assertGreaterEqual(int(target.call("GET", "{count}0")), written)
        code, says = self.import_once(source.nodes[0], "--replace")
        self.assertEqual(code, 0, says)


class ImportIntoWholeDatabasesTest(SinglePortTest):
    # A write that waited for the missing replicas would outlast the tool's timeout.
    options = {"cluster-node-timeout": 15_000}

    def test_each_database_of_a_server_keeps_its_number_on_the_single_port(self):
        redis = dataclasses.replace(self.settings, kind="redis")
        source = Node(redis, self.path("source"), cluster=False)
        self.addCleanup(source.release)
        source.start()
        numbers = (0, 3, 15)
        with source.connect() as connection:
            for number in numbers:
                connection.pipeline([("SELECT", number), ("MSET", "a", number, "b", "both")])
        first, _, last = self.cluster.nodes
        single_port = f"{first.host}:{first.single_port}"
        run([self.settings.cli_binary, "import", source.address, "--once", "--node", single_port])
        found = [last.call_single("MGET", "a", "b", database=number) for number in numbers]
        self.assertEqual(found, [[b"%d" % number, b"both"] for number in numbers])
