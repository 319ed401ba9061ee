"""Several nodes of a cluster in one directory, as Valkey's create-cluster script starts them."""

import os

from harness.cluster import Cluster
from harness.node import Node
from harness.suite import E2eTest, slotmesh_only


class SharedFolderNode(Node):
    def __init__(self, settings, folder, options):
        super().__init__(settings, folder, options)
        self.folder = folder
        self.options.update(
            {
                "dir": folder,
                "cluster-config-file": f"nodes-{self.port}.conf",
                "dbfilename": f"dump-{self.port}.rdb",
                "appendfilename": f"appendonly-{self.port}.aof",
                "logfile": f"{self.port}.log",
            }
        )


@slotmesh_only("what nodes keep beside their cluster-config-file")
class SharedFolderTest(E2eTest):
    def test_nodes_with_names_of_their_own_share_a_directory(self):
        folder = self.path("shared")
        os.makedirs(folder)
        cluster = Cluster(self.settings, folder, 3, {"appendonly": "yes"},
                          make_node=lambda i, *of_node: SharedFolderNode(*of_node))
        self.form_cluster(cluster)
        ids = [node.node_id() for node in cluster.nodes]
        for i in range(300):
            for node in cluster.nodes:
                with node.connect() as connection:
                    connection.try_call("SET", f"key:{i}", i)
        sizes = [node.call("DBSIZE") for node in cluster.nodes]
        self.assertEqual(sum(sizes), 300)
        for node in cluster.nodes:
            node.call("BGREWRITEAOF")
        for node in cluster.nodes:
            node.kill()
        cluster.start()
        cluster.wait_healthy()
        self.assertEqual([node.node_id() for node in cluster.nodes], ids)
        self.assertEqual([node.call("DBSIZE") for node in cluster.nodes], sizes)

    def test_no_two_have_a_data_file_in_common(self):
        folder = self.path("common")
        os.makedirs(folder)
        first = SharedFolderNode(self.settings, folder, {})
        second = SharedFolderNode(self.settings, folder, {})
        for node in (first, second):
            self.addCleanup(node.release)
        second.options["dbfilename"] = first.options["dbfilename"]
        first.start()
        self.assertFalse(second.try_start())
        with open(f"{folder}/{second.port}.log", encoding="utf-8") as log:
            self.assertIn(f"another node in this directory uses dump-{first.port}.rdb", log.read())
