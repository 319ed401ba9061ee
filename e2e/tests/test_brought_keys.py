"""Nodes that hold keys before they are of a cluster, or after: no step may lose them unsaid."""

import os
import shutil

from harness.cluster import Cluster
from harness.node import Node
from harness.suite import E2eTest, slotmesh_only
from harness.waits import wait_until

KEYS = 3000
SECONDS = 20


def keys_of(nodes):
    """How many each lists."""
    return [len(node.call("KEYS", "*")) for node in nodes]


@slotmesh_only("its command line, and what its nodes do with their keys")
class BroughtKeysTest(E2eTest):
    def old_dump(self, count=KEYS):
        """The file of a server alone that had so many keys."""
        old = Node(self.settings, self.path("old"), cluster=False)
        self.addCleanup(old.release)
        old.start()
        with old.connect() as connection:
            for i in range(count):
                connection.call("SET", f"key:{i}", i)
            connection.call("SAVE")
        old.stop()
        return os.path.join(old.folder, "dump.rdb")

    def node(self, dump=None):
        node = Node(self.settings, self.path(self._testMethodName))
        self.addCleanup(node.release)
        if dump is not None:
            os.makedirs(node.folder, exist_ok=True)
            shutil.copy(dump, node.folder)
        node.start()
        return node

    def nodes(self, *dumps):
        cluster = Cluster(self.settings, self.path(self._testMethodName), 0)
        cluster.nodes = [self.node(dump) for dump in dumps]
        return cluster

    def test_a_cluster_begins_with_the_data_of_an_old_server(self):
        cluster = self.nodes(None, self.old_dump(), None)
        cluster.form()
        self.assertEqual(sum(node.call("DBSIZE") for node in cluster.nodes), KEYS)
        self.assertGreater(min(node.call("DBSIZE") for node in cluster.nodes), 0)
        for i in range(0, KEYS, 50):
            text = cluster.redis_cli("-c", "-p", cluster.nodes[0].port, "get", f"key:{i}")
            self.assertEqual(text.strip(), str(i))

    def test_a_cluster_with_replicas_begins_with_the_data_of_its_last_node(self):
        for size in (2, 6):
            with self.subTest(size):
                cluster = self.nodes(*[None] * (size - 1), self.old_dump())
                cluster.form(replicas=1)
                primaries = [cluster.node_of(port) for port in set(cluster.owners().values())]
                self.assertEqual(len(primaries), size // 2)
                self.assertEqual(sum(keys_of(primaries)), KEYS)
                wait_until(lambda nodes=cluster.nodes: sum(keys_of(nodes)) == 2 * KEYS, SECONDS,
                           "each replica has a copy")
                self.doCleanups()

    def test_a_node_with_keys_joins_a_cluster_of_six_as_a_replica_only_emptied(self):
        cluster = self.nodes(*[None] * 6)
        cluster.form(replicas=1)
        late = self.node(self.old_dump())
        member = cluster.nodes[0].address
        for words in (("add-node", late.address, "--replica-of", member),
                      ("replace-node", member, late.address)):
            with self.assertRaisesRegex(AssertionError, f"{KEYS} keys.*--accept-data-loss"):
                cluster.slotmesh(*words)
        self.assertEqual(late.call("DBSIZE"), KEYS)
        cluster.slotmesh("add-node", late.address, "--replica-of", member, "--accept-data-loss")
        self.assertEqual(keys_of([*cluster.nodes, late]), [0] * 7)

    def test_two_old_servers_cannot_begin_one_cluster(self):
        dump = self.old_dump()
        cluster = self.nodes(dump, dump, None)
        with self.assertRaisesRegex(AssertionError, f"{KEYS} keys.*slotmesh import --replace"):
            cluster.form()
        self.assertEqual([node.call("DBSIZE") for node in cluster.nodes], [KEYS, KEYS, 0])

    def test_the_slots_of_loaded_keys_are_not_given_to_others(self):
        holder, empty = self.nodes(self.old_dump(1), None).nodes
        slot = holder.call("CLUSTER", "KEYSLOT", "key:0")
        wait_until(lambda: holder.cluster_info()["cluster_slots_assigned"] == "1", SECONDS,
                   "it claims the slot of its key")
        self.assertEqual(holder.call("CLUSTER", "ADDSLOTS", slot), "OK")
        holder.call("CLUSTER", "MEET", empty.host, empty.port)
        wait_until(lambda: empty.cluster_info()["cluster_known_nodes"] == "2", SECONDS, "they meet")
        with self.assertRaisesRegex(Exception, "already busy"):
            empty.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383)

    def test_a_node_with_keys_joins_only_emptied(self):
        cluster = self.nodes(None, None, None)
        cluster.form()
        late = self.node(self.old_dump())
        with self.assertRaisesRegex(AssertionError, f"{KEYS} keys.*--accept-data-loss"):
            cluster.slotmesh("add-node", late.address)
        self.assertEqual(late.call("DBSIZE"), KEYS)
        cluster.slotmesh("add-node", late.address, "--accept-data-loss")
        self.assertEqual(late.call("DBSIZE"), 0)
        wait_until(lambda: late.cluster_info()["cluster_known_nodes"] == "4", SECONDS,
                   "it knows all members")

    def test_a_removed_replica_ends_empty_and_can_be_added_again(self):
        cluster = self.nodes(None, None)
        cluster.form(replicas=1)
        primary = cluster.node_of(cluster.owners()[0])
        replica = next(node for node in cluster.nodes if node is not primary)
        for i in range(100):
            primary.call("SET", f"key:{i}", i)
        cluster.slotmesh("remove-node", replica.address, node=primary)
        wait_until(lambda: replica.call("DBSIZE") == 0, SECONDS, "it drops its copy")
        self.assertIn("100 keys", replica.process.log())
        self.assertEqual(primary.call("DBSIZE"), 100)
        cluster.slotmesh("add-node", replica.address, node=primary)
        self.assertEqual(keys_of([primary, replica]), [100, 0])
