"""A key-by-key move costs few messages between the nodes."""

import time
import unittest

from harness.suite import ClusterTest, slotmesh_only

SLOTS = 100
NODE_TIMEOUT_SECONDS = 20


@slotmesh_only("the ledger delivers slot changes")
class MoveCostTest(ClusterTest):
    # The fourth node has no vote in the ledger.
    primaries = 4
    options = {"cluster-node-timeout": NODE_TIMEOUT_SECONDS * 1000}

    def gossip_sent(self):
        infos = (node.cluster_info() for node in self.cluster.nodes)
        return sum(int(info["cluster_stats_messages_sent"]) for info in infos)

    def test_reshard_causes_less_than_two_gossip_messages_for_each_slot(self):
        source, *_, target = self.cluster.nodes
        slots = len(self.cluster.slots_of(target))
        begin, before = time.monotonic(), self.gossip_sent()
        self.cluster.redis_cli("--cluster", "reshard", source.address, "--cluster-from",
                               source.node_id(), "--cluster-to", target.node_id(),
                               "--cluster-slots", SLOTS, "--cluster-yes")
        sent = self.gossip_sent() - before
        # Each of 12 links carries ten beats in a node timeout. Probes add at most as many again.
        regular = 2 * 12 * 10 * (time.monotonic() - begin) / NODE_TIMEOUT_SECONDS
        self.assertEqual(len(self.cluster.slots_of(target)), slots + SLOTS)
        self.assertLess(sent - regular, 2 * SLOTS)


if __name__ == "__main__":
    unittest.main()
