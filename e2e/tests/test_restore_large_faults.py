"""Failovers, slot moves and signals while a restore has written a part of a large value."""

import os
import signal

from harness.backups import QUICK, BackupTest
from harness.node import Node
from harness.shared_config import SECONDS
from harness.slots import hash_slot
from harness.suite import slotmesh_only
from harness.waits import PATIENCE, node_timeout, wait_until
from harness.watched import ToolProcess
from tests.test_restore_large import LOW_LIMIT, elements


@slotmesh_only("backups")
class LargeValueFaultTest(BackupTest):
    def setUp(self) -> None:
        super().setUp()
        source = self.standalone()
        source.call("RPUSH", "list", *elements())
        self.backup("now", node=source)

    def restore_a_part(self, node: Node) -> ToolProcess:
        """Returns the paused tool. The node and the tool run in turns, so it cannot finish."""
        node.call("SET", "list", "old")
        tool = ToolProcess([self.settings.cli_binary, "restore", self.target, "--replace",
                            "--without-config", "--work-dir", self.home, "--node", node.address],
                           self.home)
        node.call("CLIENT", "PAUSE", 600_000, "WRITE")
        tool.start()
        self.addCleanup(tool.kill)
        while True:
            node.await_field("clients", "blocked_clients", "1")
            tool.pause()
            node.call("CLIENT", "UNPAUSE")
            node.await_field("clients", "blocked_clients", "0")
            self.assertEqual(node.call("GET", "list"), b"old")
            if node.call("DBSIZE") == 2:
                return tool
            node.call("CLIENT", "PAUSE", 600_000, "WRITE")
            tool.resume()

    def finish(self, tool: ToolProcess, owner: Node) -> None:
        tool.resume()
        self.assertEqual(tool.wait(SECONDS * PATIENCE), 0, tool.log())
        self.assertEqual((owner.call("KEYS", "*"), owner.call("TTL", "list")), ([b"list"], -1))
        self.assertTrue(owner.call("LRANGE", "list", 0, -1) == elements())

    def test_a_failover_loses_and_doubles_no_element(self) -> None:
        options = {**QUICK, **LOW_LIMIT, "cluster-node-timeout": node_timeout(2000)}
        primary, replica, voter = self.form(3, 2, options)
        voter.call("CONFIG", "SET", "cluster-replica-no-failover", "yes")
        replica.await_link()
        tool = self.restore_a_part(primary)
        wait_until(lambda: replica.call("DBSIZE") == 2, SECONDS, "the replica has the part")
        primary.kill()
        self.finish(tool, replica)

    def test_the_parts_move_with_their_slot(self) -> None:
        nodes, slot = self.form(2, options={**QUICK, **LOW_LIMIT}), hash_slot("list")
        other, owner = sorted(nodes, key=lambda node: node.port == self.cluster.owners()[slot])
        tool = self.restore_a_part(owner)
        owner.call("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", slot, slot, "NODE", other.node_id())
        wait_until(lambda: other.call("DBSIZE") == 2, SECONDS, "the slot has moved")
        self.finish(tool, other)

    def test_an_interrupted_tool_removes_its_parts_and_those_of_a_killed_one_expire(self) -> None:
        node = self.standalone(LOW_LIMIT)
        tool = self.restore_a_part(node)
        os.kill(tool.pid, signal.SIGINT)
        tool.resume()
        self.assertEqual(tool.wait(SECONDS * PATIENCE), 1)
        self.assertIn("interrupted after 0 of 1 keys", tool.log())
        self.assertEqual((node.call("DBSIZE"), node.call("GET", "list")), (1, b"old"))
        self.restore_a_part(node).kill()
        [partial] = node.call("KEYS", "slotmesh-partial:*")
        self.assertIn(node.call("TTL", partial), range(1, 302))
