"""Nodes under the system call filter of Debian's redis-server.service: nothing that they do ends
them."""

import os

from harness.cluster import Cluster
from harness.node import Node
from harness.settings import ROOT
from harness.slots import hash_slot
from harness.suite import E2eTest, slotmesh_only
from harness.waits import wait_until
from tests.test_rdb import fill

FILTER = os.path.join(ROOT, "e2e", "harness", "service_filter.py")


class FilteredNode(Node):
    def command(self):
        return [FILTER, *super().command()]


@slotmesh_only("slotmesh-node in Debian's unit")
class ServiceTest(E2eTest):
    def node(self, name, options=None):
        options = {"enable-debug-command": "yes", "repl-diskless-sync-delay": 0, **(options or {})}
        node = FilteredNode(self.settings, self.path(name), options, cluster=False)
        self.addCleanup(node.release)
        node.start()
        return node

    def wait_saved(self, node):
        about = node.await_idle(20)
        self.assertEqual(about["rdb_last_bgsave_status"], "ok")
        self.assertEqual(about["aof_last_bgrewrite_status"], "ok")

    def test_saves_rewrites_scripts_and_the_end(self):
        node = self.node("files", {"appendonly": "yes", "save": "3600 1", "activedefrag": "yes"})
        with node.connect() as connection:
            fill(connection)
            self.assertEqual(connection.call("FCALL", "one", 0), 1)
            self.assertEqual(connection.call("EVAL", "return #ARGV", 0, "a"), 1)
            self.assertEqual(connection.call("SAVE"), "OK")
            connection.call("BGSAVE")
            self.wait_saved(node)
            connection.call("BGREWRITEAOF")
            self.wait_saved(node)
            digest = connection.call("DEBUG", "DIGEST")
        self.assertEqual(node.stop(), 0)
        node.start()
        self.assertEqual(node.call("DEBUG", "DIGEST"), digest)

    def test_full_copies(self):
        for diskless in ("yes", "no"):
            with self.subTest(diskless=diskless):
                primary = self.node(f"primary-{diskless}", {"repl-diskless-sync": diskless})
                with primary.connect() as connection:
                    fill(connection)
                load = "swapdb" if diskless == "yes" else "disabled"
                replica = self.node(f"replica-{diskless}", {"repl-diskless-load": load})
                replica.call("REPLICAOF", primary.host, primary.port)
                replica.await_link()
                self.assertEqual(replica.call("DBSIZE"), primary.call("DBSIZE"))

    def test_a_cluster_forms_and_moves_slots(self):
        cluster = Cluster(
            self.settings,
            self.path("cluster"),
            3,
            {"appendonly": "yes"},
            make_node=lambda i, *of_node: FilteredNode(*of_node),
        )
        self.form_cluster(cluster)
        first, second, _ = cluster.nodes
        cluster.reshard(first, second, 100)
        self.assertTrue(all(node.is_running() for node in cluster.nodes))

    def test_members_resolve_names_fail_over_and_restart(self):
        options = {"appendonly": "yes", "cluster-announce-hostname": "localhost",
                   "logfile": "server.log"}
        cluster = Cluster(self.settings, self.path("six"), 6, options,
                          make_node=lambda i, *of_node: FilteredNode(*of_node))
        self.addCleanup(cluster.close)
        for node in cluster.nodes:
            node.options["cluster-seeds"] = f"localhost:{cluster.nodes[0].port}"
        cluster.start()
        cluster.form(replicas=1)
        primary = cluster.node_of(cluster.owners()[hash_slot("key")])
        primary.call("SET", "key", "value")
        replica = wait_until(lambda: cluster.replica_of(primary), 10, "there is a replica")
        wait_until(lambda: replica.call("DBSIZE") == 1, 20, "the replica has the key")
        cluster.slotmesh("failover", replica.address)
        cluster.slotmesh("status")
        for node in cluster.nodes:
            node.await_idle()  # A replica refuses to stop before its first rewrite has ended.
            self.assertEqual(node.stop(), 0)
        cluster.start()
        cluster.wait_healthy()
        owner = cluster.node_of(cluster.owners()[hash_slot("key")])
        self.assertEqual(owner.call("GET", "key"), b"value")
        for node in cluster.nodes:
            self.assertEqual(node.stop(), 0)
