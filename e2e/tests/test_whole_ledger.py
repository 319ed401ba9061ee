"""The life of whole databases in the ledger: hidden slots, deletion, restoration, lost shards."""

import os
import shutil

from harness.resp import RespError
from harness.single_port import SinglePortCluster, SinglePortTest
from harness.slots import SLOT_COUNT
from harness.suite import E2eTest, slotmesh_only
from harness.waits import node_timeout, wait_until

SECONDS = 20


def keys_held(node):
    """The keys in all databases of the node, also in those that no client can reach."""
    stats = node.call("MEMORY", "STATS")
    return stats[stats.index(b"keys.count") + 1]


def described(cluster):
    return [(row.get("user", ""), row["number"]) for row in cluster.databases()]


class OneShardTest(SinglePortTest):
    primaries = 1
    replicas = 1

    def test_a_deletion_drops_the_keys_on_all_copies_and_keeps_other_clients_writing(self):
        primary, replica = self.cluster.nodes
        self.cluster.create_database(1, primary)
        primary.call_single("MSET", "a", 1, "b", 2, database=1)
        with primary.connect() as ordinary:
            ordinary.call("SET", "count", 0)
            wait_until(lambda: keys_held(replica) == 3, SECONDS, "the replica has the keys")
            self.cluster.database("delete", 1, "--yes")
            self.assertEqual(ordinary.call("INCR", "count"), 1)
        for node in self.cluster.nodes:
            wait_until(lambda n=node: keys_held(n) == 1, SECONDS, f"{node} has dropped the keys")
        self.cluster.create_database(1, primary)
        self.assertEqual(primary.call_single("DBSIZE", database=1), 0)

    def test_cluster_tools_and_nodes_conf_see_only_hash_slots(self):
        primary = self.cluster.nodes[0]
        self.cluster.create_database(2, primary)
        self.assertIn("All 16384 slots covered",
                      self.cluster.redis_cli("--cluster", "check", primary.address))
        self.assertEqual(len(self.cluster.owners()), SLOT_COUNT)
        primary.call("CLUSTER", "SAVECONFIG")
        with open(os.path.join(primary.folder, "nodes.conf"), encoding="utf-8") as file:
            self.assertIn(" connected 0-16383\n", file.read())


@slotmesh_only("other servers have no whole databases")
class LossTest(E2eTest):
    def cluster(self, name):
        options = {"cluster-node-timeout": node_timeout(1000)}
        cluster = SinglePortCluster(self.settings, self.path(name), 3, options)
        self.addCleanup(cluster.close)
        return cluster

    def test_a_new_cluster_restores_the_databases_of_several_shards(self):
        old, new = self.cluster("old"), self.cluster("new")
        old.start()
        old.form()
        for number, (source, heir) in enumerate(zip(old.nodes, new.nodes, strict=True)):
            old.create_database(number, source, "--maxmemory-policy", "allkeys-lfu")
            source.call_single("SET", "key", number, database=number)
            source.call("SAVE")
            os.makedirs(heir.folder, exist_ok=True)
            shutil.copy(os.path.join(source.folder, "dump.rdb"), heir.folder)
        new.start()
        new.form()
        wait_until(lambda: described(new) == described(old), SECONDS, "the databases are back")
        for number, heir in enumerate(new.nodes):
            self.assertIs(new.owner_of(number), heir)
            self.assertEqual(heir.call_single("GET", "key", database=number), b"%d" % number)
        self.assertEqual(new.database("list").count("allkeys-lfu"), 3)

    def test_the_database_of_a_lost_shard_continues_empty_on_a_live_one(self):
        cluster = self.cluster("lost")
        cluster.start()
        cluster.form()
        first, _, lost = cluster.nodes
        cluster.create_database(4, lost, "--maxmemory-policy", "allkeys-lfu")
        lost.call_single("SET", "key", 1, database=4)
        lost_id = lost.node_id()
        lost.kill()
        wait_until(lambda: first.cluster_info()["cluster_nodes_fail"] == "1", SECONDS, "it failed")
        with self.assertRaisesRegex(RespError, "slots and 1 whole database"):
            first.call("CLUSTER", "FORGET", lost_id)
        first.call("CLUSTER", "FORGET", lost_id, "ACCEPT-DATA-LOSS")
        cluster.slotmesh("rebalance")
        cluster.wait_healthy(nodes=cluster.running())
        self.assertEqual(first.call_single("INCR", "key", database=4), 1)
        self.assertIn("allkeys-lfu", cluster.database("list"))
