"""A node reads what Redis 8.8 and Valkey 9 write about moved slots into files and streams."""

import dataclasses
import os
import shutil
import socket
import unittest

from harness.cluster import Cluster
from harness.resp import encode
from harness.settings import valkey_binary
from harness.slots import hash_slot
from harness.suite import slotmesh_only
from harness.waits import PATIENCE, wait_until
from tests.test_rdb import FilesTest

SLOT = hash_slot("a")
WITH_TRIM = b"".join(encode(command) for command in (
    ("SELECT", 0),
    ("MSET", "{a}old", 1, "{a}older", 1),
    ("SET", "{b}kept", 1),
    ("TRIMSLOTS", "RANGES", 1, SLOT, SLOT),
    ("SET", "{a}new", 1),
))
AFTER_TRIM = [b"{a}new", b"{b}kept"]
HANDSHAKE = {b"PING": b"+PONG\r\n", b"REPLCONF": b"+OK\r\n"}
EMPTY_RDB = b"REDIS0010\xff" + bytes(8)


def keys(node):
    return sorted(node.call("KEYS", "*"))


@slotmesh_only("Debian's Redis knows none of these commands")
class ForeignSlotsTest(FilesTest):
    def test_an_append_only_file_with_trimslots_loads(self):
        node = self.node("file", {"appendonly": "yes"})
        with open(f"{node.folder}/appendonly.aof", "wb") as file:
            file.write(WITH_TRIM)
        node.start()
        self.assertEqual(keys(node), AFTER_TRIM)

    def test_a_replica_removes_the_keys_that_its_primary_trims(self):
        with socket.create_server(("127.0.0.1", 0)) as primary:
            primary.settimeout(5 * PATIENCE)
            node = self.node("stream", {"replicaof": f"127.0.0.1 {primary.getsockname()[1]}"})
            node.start()
            link, _ = primary.accept()
        with link, link.makefile("rb") as requests:
            link.settimeout(5 * PATIENCE)
            for line in requests:
                if line.startswith(b"PSYNC"):
                    break
                link.sendall(HANDSHAKE.get(line.strip(), b""))
            link.sendall(b"+FULLRESYNC %s 0\r\n$%d\r\n" % (b"a" * 40, len(EMPTY_RDB)))
            link.sendall(EMPTY_RDB + WITH_TRIM)
            wait_until(lambda: keys(node) == AFTER_TRIM, 10, "the replica has trimmed the slot")

    @unittest.skipUnless(valkey_binary(), "Valkey is not installed: run e2e/install_valkey")
    def test_files_and_streams_of_an_atomic_move_in_valkey_load(self):
        valkey = dataclasses.replace(self.settings, kind="redis", redis_binary=valkey_binary())
        options = {"appendonly": "yes", "appendfsync": "always"}
        cluster = self.form_cluster(Cluster(valkey, self.path("valkey"), 3, options))
        source = cluster.node_of(cluster.owners()[SLOT])
        target = next(node for node in cluster.nodes if node is not source)
        source.call("MSET", "{a}1", 1, "{a}2", 2)
        replicas = {}
        for primary in (source, target):
            replica = self.node("replica", {"replicaof": f"{primary.host} {primary.port}"})
            replica.start()
            replica.await_link()
            replicas[primary] = replica
        source.call("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", SLOT, SLOT, "NODE", target.node_id())
        for primary, expected in ((source, []), (target, [b"{a}1", b"{a}2"])):
            for node in (primary, replicas[primary]):
                wait_until(lambda one=node, want=expected: keys(one) == want, 20, f"{node} follows")
            self.assertEqual(primary.info("stats")["sync_full"], "1")
            copy = self.node("copy", {"appendonly": "yes"})
            shutil.copytree(os.path.join(primary.folder, "appendonlydir"),
                            os.path.join(copy.folder, "appendonlydir"))
            copy.start()
            self.assertEqual(keys(copy), expected)
