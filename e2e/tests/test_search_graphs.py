"""HNSW graphs come back from files and full syncs, and never decide which documents exist."""

import pathlib
import random
import re
import shutil
import struct
import unittest

from benchmark.contenders import formed
from harness.backups import BackupTest
from harness.node import Node
from harness.process import run
from harness.shared_config import SECONDS
from harness.snapshots import begin_full_sync, begin_save
from harness.suite import slotmesh_only
from harness.waits import wait_until

COUNT = 3000
CREATE = ("FT.CREATE", "near", "SCHEMA", "v", "VECTOR", "HNSW", 8, "TYPE", "FLOAT32", "DIM", 4,
          "DISTANCE_METRIC", "L2", "EF_CONSTRUCTION", 20)
RESTORED = f"is restored with {COUNT} distinct vectors. 0 are gone, and 0 are new."


def vector(number: int) -> bytes:
    chance = random.Random(number)
    return struct.pack("<4f", *(chance.random() for _ in range(4)))


def key(number: int) -> str:
    return f"{{b}}{number}"


def write(node: Node, numbers: range) -> None:
    with node.connect() as connection:
        connection.pipeline([("HSET", key(number), "v", vector(number)) for number in numbers])


def nearest(node: Node, number: int) -> list[str]:
    with node.connect() as connection:
        if "cluster-enabled" in node.options:
            connection.call("READONLY")
        reply = connection.call("FT.SEARCH", "near", "*=>[KNN 1 @v $v EF_RUNTIME 20]", "NOCONTENT",
                                "PARAMS", 2, "v", vector(number), "DIALECT", 2)
    return [name.decode() for name in reply[1:]]


def await_linked(node: Node, documents: int = COUNT) -> None:
    wanted = {"search_documents": str(documents), "search_unlinked_vectors": "0",
              "search_scanning_indexes": "0"}
    wait_until(lambda: wanted.items() <= node.info("search").items(), SECONDS,
               f"{node} has linked all vectors")


def fill(node: Node) -> None:
    node.call(*CREATE)
    write(node, range(COUNT))
    await_linked(node)


def graph_file(node: Node) -> pathlib.Path:
    return pathlib.Path(node.folder, "appendonlydir", "appendonly.aof.graphs")


@slotmesh_only("built-in search")
class GraphsTest(BackupTest):
    def outcome(self, node: Node, documents: int = COUNT) -> str:
        """What the log last said about the graph, once the node finds its documents."""
        await_linked(node, documents)
        line = r'The graph of field "v" in index "near" of database 0 (.*)'
        return re.findall(line, node.process.log())[-1]

    def assert_finds(self, node: Node, numbers: range) -> None:
        self.assertEqual([nearest(node, number) for number in numbers],
                         [[key(number)] for number in numbers])

    def test_an_rdb_file_keeps_the_graph_and_other_readers_skip_it(self) -> None:
        node = self.standalone()
        fill(node)
        wait_until(begin_save(node), SECONDS, "the save has ended")
        dump = pathlib.Path(node.folder, "dump.rdb")
        self.assertRegex(run([self.settings.cli_binary, "check-rdb", dump]),
                         r"\d+ bytes of HNSW graphs")
        self.assertIn(f"{COUNT} keys read", run(["redis-check-rdb", dump]))
        node.kill()
        node.start()
        self.assertEqual(self.outcome(node), RESTORED)
        self.assert_finds(node, range(0, COUNT, 100))
        write(node, range(COUNT, COUNT + 1))
        await_linked(node, COUNT + 1)
        node.call("DEBUG", "RELOAD")
        self.assertIn(f"with {COUNT + 1} distinct", self.outcome(node, COUNT + 1))

    def test_the_append_only_folder_keeps_a_graph_that_the_keys_correct(self) -> None:
        node = self.standalone({"appendonly": "yes", "appendfsync": "always"})
        fill(node)
        node.stop()
        node.start()
        self.assertEqual(self.outcome(node), RESTORED)
        # These changes are too few for a save before the kill.
        node.call("DEL", *map(key, range(100)))
        node.call("HSET", key(100), "v", vector(0))
        write(node, range(COUNT, COUNT + 50))
        node.kill()
        node.start()
        self.assertEqual(self.outcome(node, COUNT - 50),
                         f"is restored with {COUNT - 100} distinct vectors. "
                         "100 are gone, and 50 are new.")
        self.assertEqual(nearest(node, 0), [key(100)])
        self.assertNotEqual(nearest(node, 1), [key(1)])
        self.assert_finds(node, range(COUNT - 20, COUNT + 20))

    def test_the_graph_file_follows_the_indexes_and_may_be_damaged_or_foreign(self) -> None:
        node = self.standalone({"appendonly": "yes"})
        fill(node)
        path = graph_file(node)
        wait_until(path.exists, SECONDS, "the graph is saved without a request")
        node.stop()
        foreign = shutil.copy(path, self.home)
        path.write_bytes(path.read_bytes()[:-1000])
        node.start()
        self.assertIn("appendonly.aof.graphs cannot be read", node.process.log())
        await_linked(node)
        node.call("FLUSHALL")
        node.stop()
        self.assertFalse(path.exists())
        node.start()
        node.call(*CREATE)
        write(node, range(COUNT, 2 * COUNT))
        node.stop()
        shutil.copy(foreign, path)
        node.start()
        self.assertRegex(self.outcome(node), "^is linked again, because .* vectors are gone")
        self.assert_finds(node, range(COUNT, 2 * COUNT, 100))

    def test_each_kind_of_full_sync_brings_the_graph(self) -> None:
        primary = self.standalone({"repl-diskless-sync-delay": 0})
        fill(primary)
        for diskless, load in (("no", "disabled"), ("yes", "swapdb"), ("yes", "on-empty-db")):
            primary.call("CONFIG", "SET", "repl-diskless-sync", diskless)
            replica = self.standalone({"repl-diskless-load": load})
            wait_until(begin_full_sync(primary, replica), SECONDS, "the replica has its copy")
            self.assertEqual(self.outcome(replica), RESTORED, load)
            self.assert_finds(replica, range(0, COUNT, 300))

    def test_members_keep_it_through_a_join_and_a_restart(self) -> None:
        cluster = self.enterContext(formed(self.settings, self.folder, 1,
                                           options={"appendonly": "yes"}))
        (primary,) = cluster.nodes
        fill(primary)
        replica = Node(self.settings, self.home, {"appendonly": "yes"})
        self.addCleanup(replica.release)
        replica.start()
        replica.call("CLUSTER", "MEET", primary.host, primary.port)
        wait_until(begin_full_sync(primary, replica), SECONDS, "the replica has its copy")
        self.assertEqual(self.outcome(replica), RESTORED)
        replica.await_idle()
        for node in (replica, primary):
            node.stop()
        for node in (primary, replica):
            node.start()
        for node in (primary, replica):
            wait_until(lambda n=node: RESTORED in n.process.log().rpartition("initialized")[2],
                       SECONDS, f"{node} has restored its graph")
        cluster.wait_healthy()
        self.assert_finds(primary, range(0, COUNT, 300))


if __name__ == "__main__":
    unittest.main()
