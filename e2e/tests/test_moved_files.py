"""What files and streams say of slots that moved: whoever reads them has all keys, or says that it
cannot read them."""

import dataclasses
import os
import shutil

from harness.cluster import Cluster
from harness.node import Node
from harness.process import run
from harness.resp import RespError
from harness.slots import hash_slot
from harness.suite import E2eTest, slotmesh_only
from harness.waits import wait_until

KEYS = 3000
MOVED_SLOTS = 2000


@slotmesh_only("atomic moves")
class MovedFilesTest(E2eTest):
    replicas = 0  # Of each of the three primaries.

    def setUp(self):
        size = 3 * (1 + self.replicas)
        self.cluster = Cluster(self.settings, self.path(self._testMethodName), size, {
            "appendonly": "yes",
            "auto-aof-rewrite-percentage": "0",
        })
        self.form_cluster(self.cluster, self.replicas)
        owners = self.cluster.owners()
        self.source, self.target = (self.cluster.node_of(owners[slot]) for slot in (0, 8000))
        by_port = {}
        for i in range(KEYS):
            by_port.setdefault(owners[hash_slot(f"key:{i}")], []).append(("SET", f"key:{i}", i))
        for node in self.cluster.nodes:
            wait_until(lambda one=node: one.info("replication").get("master_link_status", "up")
                       == "up", 20, f"{node} has its copy")
            node.await_idle()
        for port, commands in by_port.items():
            with self.cluster.node_of(port).connect() as connection:
                self.assertEqual(set(connection.pipeline(commands)), {"OK"})

    def alone(self, name, kind="slotmesh", source=None):
        """A server outside the cluster, with the append-only files of `source` if there is one."""
        settings = dataclasses.replace(self.settings, kind=kind)
        options = {"appendonly": "yes"} if source else {}
        node = Node(settings, self.path(self._testMethodName + name), options, cluster=False)
        self.addCleanup(node.release)
        os.makedirs(node.folder, exist_ok=True)
        if source is not None:
            shutil.copytree(f"{source.folder}/appendonlydir", f"{node.folder}/appendonlydir")
        return node

    def keys(self, node):
        return sorted(node.call("KEYS", "*"))

    def members(self):
        """The nodes whose files and streams a test reads."""
        return [self.source, self.target]

    def test_a_member_without_its_manifest_stays_down_and_loses_nothing(self):
        keys = self.keys(self.source)
        self.source.stop()
        manifest = f"{self.source.folder}/appendonlydir/appendonly.aof.manifest"
        os.rename(manifest, f"{self.source.folder}/kept")
        self.assertFalse(self.source.try_start())
        self.assertIn("appendonly.aof.manifest is missing", self.source.process.log())
        os.rename(f"{self.source.folder}/kept", manifest)
        self.source.start()
        self.cluster.wait_healthy()
        owner = self.cluster.node_of(self.cluster.owners()[0])
        self.assertEqual(self.keys(owner), keys)
        self.wait_same({self.source: owner})

    def test_servers_alone_load_the_files_of_both_sides(self):
        self.cluster.reshard(self.source, self.target, MOVED_SLOTS)
        for i, node in enumerate(self.members()):
            keys = self.keys(node)
            copy = self.alone(f"-ours-{i}", source=node)
            copy.start()
            self.assertEqual(self.keys(copy), keys)
            copy.call("SET", keys[0], "changed")
            copy.stop()
            copy.start()
            self.assertEqual(copy.call("GET", keys[0]), b"changed")
            # Redis says what it cannot read, and reads a file that has been written anew.
            redis = self.alone(f"-redis-{i}", kind="redis", source=node)
            with self.assertRaisesRegex(AssertionError, "Unknown command 'CLUSTER'"):
                redis.start()
            node.call("BGREWRITEAOF")
            node.await_idle()
            redis = self.alone(f"-rewritten-{i}", kind="redis", source=node)
            redis.start()
            self.assertEqual(self.keys(redis), keys)

    def test_replicas_outside_the_cluster_follow_moves(self):
        replicas = {}
        for kind in ("redis", "slotmesh"):
            for primary in self.members():
                replica = self.alone(f"-{kind}-{primary.port}", kind=kind)
                replica.start()
                replica.call("REPLICAOF", primary.host, primary.port)
                replicas[replica] = primary
        for count in (MOVED_SLOTS, 100):
            self.wait_same(replicas)
            self.cluster.reshard(self.source, self.target, count)
        self.wait_same(replicas)
        for replica in replicas:
            self.assertNotIn("CRITICAL", replica.process.log())

    def wait_same(self, replicas):
        for replica, primary in replicas.items():

            def same(replica=replica, primary=primary):
                try:
                    return self.keys(replica) == self.keys(primary)
                except RespError:
                    return False

            wait_until(same, 30, f"{replica} has what {primary} has")


class MovedFilesOfReplicasTest(MovedFilesTest):
    """The cluster has six nodes. Its replicas record and relay the move, too."""

    replicas = 1

    def members(self):
        primaries = {self.cluster.replica_of(primary): primary for primary in super().members()}
        self.wait_same(primaries)
        return list(primaries)

    def test_redis_cli_takes_a_backup_from_a_replica(self):
        replica = self.members()[0]
        copy = self.alone("-backup")
        run(["redis-cli", "-p", replica.port, "--rdb", f"{copy.folder}/dump.rdb"])
        copy.start()
        self.assertEqual(self.keys(copy), self.keys(self.source))
