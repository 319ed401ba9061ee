"""Scripts of a cluster: SCRIPT LOAD on one node, EVALSHA on any."""

import itertools

from harness.node import Node
from harness.resp import RespError
from harness.suite import ClusterTest, FreshClusterTest, slotmesh_only
from harness.waits import wait_until

SPREAD_SECONDS = 20


def run(node, sha):
    """The script's reply on this node, None if it does not know it."""
    with node.connect() as connection:
        reply = connection.try_call("EVALSHA", sha, 0)
    if isinstance(reply, RespError):
        if reply.code != "NOSCRIPT":
            raise reply
        return None
    return reply


@slotmesh_only("scripts of the cluster")
class ClusterScriptsTest(ClusterTest):
    def setUp(self):
        # A reply waits for the nodes that its node has met; they may have only just started.
        numbers = itertools.count()

        def met():
            for node in self.cluster.nodes:
                sha = node.call("SCRIPT", "LOAD", f"return 'met {next(numbers)}'")
                if not all(run(other, sha) for other in self.cluster.nodes):
                    return False
            return True

        wait_until(met, SPREAD_SECONDS, "all have met")

    def test_load_on_one_node_run_on_all(self):
        for number in range(30):
            node = self.cluster.nodes[number % 3]
            sha = node.call("SCRIPT", "LOAD", f"return {number}")
            self.assertEqual([run(each, sha) for each in self.cluster.nodes], [number] * 3)
            self.assertEqual([each.call("SCRIPT", "EXISTS", sha) for each in self.cluster.nodes],
                             [[1]] * 3)

    def test_a_flush_is_for_all(self):
        first, second, third = self.cluster.nodes
        sha = first.call("SCRIPT", "LOAD", "return 'old'")
        self.assertEqual(run(third, sha), b"old")
        second.call("SCRIPT", "FLUSH")
        self.assertEqual([run(node, sha) for node in self.cluster.nodes], [None] * 3)
        # Clients send it to every node, then load anew.
        for node in self.cluster.nodes:
            node.call("SCRIPT", "FLUSH")
        self.assertEqual(third.call("SCRIPT", "LOAD", "return 'old'"), sha)
        self.assertEqual([run(node, sha) for node in self.cluster.nodes], [b"old"] * 3)


@slotmesh_only("scripts of the cluster")
class ClusterScriptsFaultTest(FreshClusterTest):
    def test_scripts_outlive_their_node_and_reach_new_ones(self):
        first, second, third = self.cluster.nodes
        sha = first.call("SCRIPT", "LOAD", "return 'kept'")
        wait_until(lambda: run(second, sha) and run(third, sha), SPREAD_SECONDS, "all have it")
        first.kill()
        first.start()
        wait_until(lambda: run(first, sha) == b"kept", SPREAD_SECONDS, "it has it again")
        fresh = Node(self.settings, self.folder)
        self.addCleanup(fresh.release)
        fresh.start()
        self.cluster.slotmesh("add-node", fresh.address)
        wait_until(lambda: run(fresh, sha) == b"kept", SPREAD_SECONDS, "the new node has it")
