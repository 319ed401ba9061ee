"""A primary that is asked to stop lets a replica take over before it exits."""

import contextlib
import json
import unittest

from harness.cluster import Cluster
from harness.counting_client import KEY
from harness.suite import E2eTest, slotmesh_only
from harness.synced_shard import form_shard
from harness.waits import node_timeout, wait_until

WRITES = 2000
NO_SUCCESSOR = "No replica has taken over"


def voters(cluster):
    rows = json.loads(cluster.slotmesh("nodes", "-o", "json"))["nodes"]
    return sum(row["voter"] for row in rows)


@slotmesh_only("Debian's Redis has no SHUTDOWN FAILOVER")
class ShutdownFailoverTest(E2eTest):
    def check_handover(self, stop, options=None):
        # Without a handover, the replica could take over only after this timeout.
        options = {"cluster-node-timeout": node_timeout(60_000), **(options or {})}
        cluster = Cluster(self.settings, self.path(self._testMethodName), 3, options)
        self.addCleanup(cluster.close)
        cluster.start()
        form_shard(cluster, 2)
        primary, replica, other = cluster.nodes
        replica.await_link()
        wait_until(lambda: voters(cluster) == 3, 30, "all three nodes vote")
        with primary.connect() as connection:
            self.assertEqual(connection.pipeline([("INCR", KEY)] * WRITES)[-1], WRITES)
        stop(primary)
        wait_until(lambda: not primary.is_running(), 20, "the primary has exited")
        self.assertEqual(primary.process.exit_code(), 0)
        self.assertNotIn(NO_SUCCESSOR, primary.process.log())
        # If the primary led the ledger, the others may learn of the commit only after an election.
        # That takes up to a quarter of the node timeout, and this wait ends after half of it.
        for node in (replica, other):
            wait_until(lambda one=node: set(cluster.owners(one).values()) == {replica.port}, 5,
                       f"{node} knows that the replica owns the slots")
        self.assertEqual(replica.call("GET", KEY), str(WRITES).encode())

    def test_shutdown_failover_promotes_the_replica_first(self):
        def stop(primary):
            primary.expect_exit(0)
            with contextlib.suppress(OSError):
                primary.call("SHUTDOWN", "FAILOVER")

        self.check_handover(stop)

    def test_shutdown_on_sigterm_failover_promotes_the_replica_first(self):
        self.check_handover(lambda primary: primary.stop(), {"shutdown-on-sigterm": "failover"})

    def test_a_primary_without_a_replica_logs_that_it_keeps_its_slots(self):
        cluster = Cluster(self.settings, self.path("alone"), 1, {"shutdown-on-sigterm": "failover"})
        self.addCleanup(cluster.close)
        cluster.start()
        primary = cluster.nodes[0]
        primary.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383)
        primary.stop()
        self.assertIn(NO_SUCCESSOR, primary.process.log())


if __name__ == "__main__":
    unittest.main()
