"""nodes.conf as operators and their tools treat it: read, edited, deleted, or left by Redis."""

import dataclasses
import os
import shutil
import unittest

from harness.cluster import Cluster
from harness.node import Node
from harness.resp import RespError
from harness.settings import valkey_binary
from harness.slots import SLOT_COUNT
from harness.suite import ClusterTest, E2eTest, slotmesh_only
from harness.waits import text_if_present, wait_until
from promises import stored


def path_of(node, name="nodes.conf"):
    return os.path.join(node.folder, name)


def read(path):
    with open(path, "rb") as file:
        return file.read()


def write(path, data):
    with open(path, "wb") as file:
        file.write(data)


def roles_in(text):
    """Node id -> address, flags, primary and slots, from CLUSTER NODES or nodes.conf."""
    lines = (line.split() for line in text.splitlines() if not line.startswith(b"vars"))
    return {words[0]: [words[1].split(b",")[0], *words[2:4], *words[8:]] for words in lines}


def saved(node):
    return text_if_present(path_of(node)).encode()


def await_current(node):
    wait_until(lambda: roles_in(saved(node)) == roles_in(node.call("CLUSTER", "NODES")),
               20, "nodes.conf says what CLUSTER NODES says")


def refusal_of(node):
    """The log of a start that fails."""
    assert not node.try_start(), f"{node} has started"
    return node.process.log()[-2000:]


@slotmesh_only("its files")
class MemberFileTest(ClusterTest):
    options = {"appendonly": "yes"}

    def test_the_file_follows_a_move_of_slots(self):
        source, target, other = self.cluster.nodes
        self.cluster.reshard(source, target, 10)
        await_current(other)

    def test_saveconfig_writes_the_file_or_says_why_not(self):
        node = self.cluster.nodes[0]
        await_current(node)
        os.remove(path_of(node))
        self.assertEqual(node.call("CLUSTER", "SAVECONFIG"), "OK")
        self.assertEqual(len(roles_in(read(path_of(node)))), 3)

        def block_writes():
            try:
                os.mkdir(path_of(node, "nodes.conf.new"))
            except FileExistsError:
                return False
            return True

        wait_until(block_writes, 5, "no write of the file is under way")
        self.addCleanup(os.rmdir, path_of(node, "nodes.conf.new"))
        with self.assertRaisesRegex(RespError, "error saving the cluster node config"):
            node.call("CLUSTER", "SAVECONFIG")

    def test_edits_change_no_ownership_and_a_bad_line_is_named(self):
        node = self.cluster.nodes[1]
        name, owners = node.node_id(), self.cluster.owners()
        await_current(node)
        node.stop()
        lines = [b" ".join(line.split()[:8]) + (b" 0-16383" if b"myself" in line else b"")
                 for line in read(path_of(node)).splitlines()]
        write(path_of(node), b"\xef\xbb\xbf" + b"\r\n".join([lines[0], b"", b"oops", *lines[1:]]))
        node.start()
        self.cluster.wait_healthy()
        self.assertEqual((node.node_id(), self.cluster.owners(node)), (name, owners))
        self.assertRegex(node.process.log(), r"nodes\.conf, line 3: ")
        self.assertEqual(node.process.log().count("nodes.conf, line"), 1)
        await_current(node)

    def test_valkey_reads_the_file(self):
        if valkey_binary() is None:
            self.skipTest("Valkey is not installed: e2e/install_valkey")
        node = self.cluster.nodes[0]
        await_current(node)
        settings = dataclasses.replace(self.settings, kind="redis", redis_binary=valkey_binary())
        valkey = Node(settings, self.path("valkey"))
        self.addCleanup(valkey.release)
        os.makedirs(valkey.folder)
        # Nothing listens at these addresses, so Valkey does not disturb the members.
        write(path_of(valkey), read(path_of(node)).replace(b" 127.0.0.1:", b" 127.0.1.1:"))
        valkey.start()
        self.assertEqual(valkey.node_id(), node.node_id())
        theirs, ours = (roles_in(one.call("CLUSTER", "NODES")) for one in (valkey, node))
        self.assertEqual({name: role[3:] for name, role in theirs.items()},
                         {name: role[3:] for name, role in ours.items()})


@slotmesh_only("its files")
class StartTest(E2eTest):
    def test_the_advice_after_deleting_the_file_works_and_keeps_the_keys(self):
        node = Node(self.settings, self.folder, {"appendonly": "yes"})
        self.addCleanup(node.release)
        node.start()
        name = node.node_id()
        node.call("CLUSTER", "ADDSLOTSRANGE", 0, SLOT_COUNT - 1)
        wait_until(lambda: node.call("SET", "k", "v"), 20, "the node takes writes")
        node.stop()
        os.remove(path_of(node))
        self.assertRegex(refusal_of(node), "create an empty nodes.conf.*move the ledger's folder")
        write(path_of(node), b"")
        node.start()
        self.assertEqual(node.node_id(), name)
        await_current(node)
        node.stop()
        os.remove(path_of(node))
        shutil.move(path_of(node, "ledger"), self.path("old-ledger"))
        node.start()
        self.assertNotEqual(node.node_id(), name)
        wait_until(lambda: node.node_id().encode() in saved(node), 20, "it writes its id")
        self.assertEqual(node.call("DBSIZE"), 1)

    def test_the_advice_for_the_folders_of_a_redis_cluster_moves_its_keys_in(self):
        redis = dataclasses.replace(self.settings, kind="redis")
        cluster = self.form_cluster(Cluster(redis, self.path("redis"), 3, {"appendonly": "yes"}))
        for node in cluster.nodes:
            with node.connect() as connection:
                for i in range(30):
                    connection.try_call("SET", f"key:{i}", i)
        for node in cluster.nodes:
            node.stop()
        for node in cluster.nodes:
            node.settings = self.settings
            before = read(path_of(node))
            self.assertRegex(refusal_of(node),
                             "belongs to a Redis or Valkey cluster node.*rename nodes.conf")
            self.assertEqual(read(path_of(node)), before)
            os.rename(path_of(node), path_of(node, "nodes.conf.redis"))
            node.start()
        cluster.settings = self.settings
        cluster.form()
        self.assertEqual(sum(node.call("DBSIZE") for node in cluster.nodes), 30)

    def test_the_binary_file_of_the_first_release_becomes_text_and_can_be_put_back(self):
        folder = self.path("released")
        shutil.copytree(os.path.join(stored.CLUSTERS, "537e48f"), folder)
        cluster = Cluster.of(self.settings, stored.nodes_in(self.settings, folder))
        self.addCleanup(cluster.close)
        cluster.start()
        cluster.wait_healthy()
        node = cluster.nodes[0]
        name = node.node_id()
        await_current(node)
        node.stop()
        os.rename(path_of(node, "nodes.conf.record"), path_of(node))
        for binary in filter(None, [self.settings.old_node_binary, self.settings.node_binary]):
            node.node_binary = binary
            node.start()
            self.assertEqual(node.node_id(), name)
            cluster.wait_healthy()
            node.stop()
        self.assertIn(name.encode(), read(path_of(node)))


if __name__ == "__main__":
    unittest.main()
