"""Whole databases with TLS between the nodes, with modules' values, and with MIGRATE."""

from harness.cluster import Cluster
from harness.modules import BLOB_SIZES, module
from harness.node import Node
from harness.ports import SINGLE_PORT_OFFSET
from harness.process import run
from harness.resp import Connection
from harness.single_port import SETTLE_SECONDS, SinglePortTest
from harness.suite import E2eTest, slotmesh_only
from harness.tls import Certificates, TlsNode
from harness.waits import wait_until


@slotmesh_only("other servers have no single port")
class SinglePortTlsTest(E2eTest):
    """No node has a port in clear text."""

    def test_every_node_relays_before_and_after_a_move(self):
        files = Certificates(self.path("tls"))
        cluster = Cluster(self.settings, self.folder, 3, None, lambda _, *of: TlsNode(files, *of))
        self.addCleanup(cluster.close)
        for node in cluster.nodes:
            node.options["single-tls-port"] = node.port + SINGLE_PORT_OFFSET
        cluster.start()
        first, second, _ = cluster.nodes

        def cli(*words):
            run([self.settings.cli_binary, *words, *files.slotmesh_cli()])

        cli("create", *(node.address for node in cluster.nodes))
        cluster.wait_healthy()
        cli("database", "create", 0, "--on", first.address, "--node", first.address)
        ports = [node.options["single-tls-port"] for node in cluster.nodes]
        clients = [self.enterContext(Connection(port, tls=files.context())) for port in ports]
        self.assertEqual([client.call("INCR", "n") for client in clients], [1, 2, 3])
        cli("database", "move", 0, "--to", second.address, "--node", first.address)
        self.assertEqual([client.call("INCR", "n") for client in clients], [4, 5, 6])


class WholeValuesTest(SinglePortTest):
    primaries = 2
    replicas = 1
    options = {
        "loadmodule": module("blobs"),
    }

    def setUp(self):
        self.first, self.second = self.cluster.primaries()

    def fail_over(self, primary):
        replica = self.cluster.await_replica(primary)
        replica.call("CLUSTER", "FAILOVER")
        wait_until(replica.is_primary, SETTLE_SECONDS, "the replica has taken over")
        wait_until(lambda: not primary.is_primary(), SETTLE_SECONDS, "the primary has stepped down")

    def test_a_modules_values_survive_a_move_and_a_failover(self):
        self.cluster.create_database(1, self.first)
        client = self.connect(self.first, 1)
        for key, size in BLOB_SIZES.items():
            client.call("blobs.make", key, size)
        before = [client.call("blobs.get", key) for key in BLOB_SIZES]
        self.cluster.move_database(1, self.second)
        self.assertEqual([client.call("blobs.get", key) for key in BLOB_SIZES], before)

        self.fail_over(self.second)
        self.assertEqual([client.call("blobs.get", key) for key in BLOB_SIZES], before)

    def test_migrate_takes_keys_of_any_slots_to_another_server(self):
        target = Node(self.settings, self.path("target"), cluster=False)
        self.addCleanup(target.release)
        target.start()
        self.cluster.create_database(2, self.first)
        client = self.connect(self.second, 2)
        client.call("MSET", "a", 1, "b", 2, "stays", 3)
        client.call("MIGRATE", target.host, target.port, "", 0, 5000, "KEYS", "a", "b")
        self.assertEqual(target.call("MGET", "a", "b"), [b"1", b"2"])
        self.assertEqual(client.call("KEYS", "*"), [b"stays"])

        self.fail_over(self.first)
        self.assertEqual(client.call("KEYS", "*"), [b"stays"])
