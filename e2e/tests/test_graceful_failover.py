"""CLUSTER FAILOVER without force: writes go on, and none that was acknowledged is lost."""

import unittest

from harness.cluster import Cluster
from harness.counting_client import KEY, CountingClient
from harness.slot_moves import migrations
from harness.suite import E2eTest, FreshClusterTest, slotmesh_only
from harness.synced_shard import form_shard
from harness.waits import wait_until
from harness.watched import ToolProcess

FAILOVERS = 8


@slotmesh_only("leases that are handed over")
class GracefulFailoverTest(E2eTest):
    def run_failovers(self, options):
        self.cluster = Cluster(self.settings, self.path(self._testMethodName), 3, options)
        self.addCleanup(self.cluster.close)
        self.cluster.start()
        nodes = self.cluster.nodes
        form_shard(self.cluster, len(nodes))
        self.await_copies(nodes[0])
        client = CountingClient(nodes)
        client.start()
        self.addCleanup(client.stop)
        wait_until(lambda: client.values, 30, "writes flow")
        for i in range(FAILOVERS):
            primary = nodes[(i + 1) % 2]
            self.assertEqual(primary.call("CLUSTER", "FAILOVER"), "OK")
            wait_until(lambda primary=primary: client.served_by is primary, 30,
                       "the client follows")
            self.await_copies(primary)
        client.stop()
        self.check(client, primary)

    def await_copies(self, primary):
        """Both others follow the primary and are in sync."""

        def ready():
            others = [node for node in self.cluster.nodes if node is not primary]
            links = {node.info("replication").get("master_link_status") for node in others}
            return links == {"up"} and primary.info("replication").get("in_sync_copies") == "3"

        wait_until(ready, 30, "the copies are in sync")

    def check(self, client, primary):
        """Each acknowledged value once, and nothing that was not sent."""
        values = client.values
        self.assertEqual(values, sorted(set(values)))
        left = int(primary.call("GET", KEY))
        self.assertGreaterEqual(left, values[-1])
        self.assertLessEqual(left, len(values) + client.unknown)

    def test_no_async_write_is_lost(self):
        self.run_failovers({})

    def test_no_synced_write_is_lost(self):
        self.run_failovers({"write-safety": "synced"})


@slotmesh_only("slotmesh's tool")
class FailoverDuringReshardTest(FreshClusterTest):
    replicas = 1
    options = {"enable-debug-command": "yes"}

    def test_a_replica_takes_over_while_it_coordinates_a_reshard(self):
        source, target, primary = self.cluster.nodes[:3]
        replica = self.cluster.replica_of(primary)
        replica.await_link()
        source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
        reshard = ToolProcess([self.settings.cli_binary, "reshard", "--node", replica.address,
                               "--from", source.address, "--to", target.address, "--slots", 1,
                               "--yes"], self.path("reshard"))
        reshard.start()
        self.addCleanup(reshard.stop)
        wait_until(lambda: migrations(source), 30, "the move has begun")
        self.cluster.slotmesh("failover", replica.address)
        self.assertEqual(replica.call("ROLE")[0], b"master")
        source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 0)
        self.assertEqual(reshard.wait(30), 0, reshard.log())


if __name__ == "__main__":
    unittest.main()
