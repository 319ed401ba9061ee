"""A shard's primary dies, stands still or is cut off, again and again, while ioredis and redis-py
write to it in both modes: what is left of what was acknowledged.

A few rounds of each fault; `e2e/run --nightly --filter test_faults` has those of a release.
"""

import time
import unittest

from harness import faults, network
from harness.clients import Traffic
from harness.settings import rounds
from harness.suite import cases, expand_cases, slotmesh_only
from harness.synced_shard import SERVES_SECONDS, SyncedShardTest
from harness.waits import SLOWNESS, wait_until

TIMEOUT_SECONDS = SLOWNESS
ROUNDS = rounds(2, nightly=50)
LIBRARIES = ("ioredis", "redis_py")
QUIET_SECONDS = 0.5  # Between two faults, in which nothing may be lost in either mode.


class FaultTest(SyncedShardTest):
    kinds = {}

    def run_rounds(self, mode, name):
        fault = self.kinds[name]
        nodes = self.shard(3, options={"cluster-node-timeout": str(int(TIMEOUT_SECONDS * 1000)),
                                       "write-safety": mode})
        clients = [Traffic(library, nodes[0].port, "faults", nodes[0].host)
                   for library in LIBRARIES]
        for client in clients:
            self.addCleanup(client.kill)
        quiet = []
        for _ in range(ROUNDS):
            primary, begin, end = self.quiet_time(nodes)
            quiet.append((begin, end))
            others = [node for node in nodes if node is not primary]
            fault.strike(primary, others)
            time.sleep(fault.timeouts * TIMEOUT_SECONDS)
            fault.mend(primary, others)
            self.await_service(*nodes)
        self.quiet_time(nodes)
        for library, report in zip(LIBRARIES, [client.stop() for client in clients]):
            print(f"  {name}, {mode}, {library}: {report['acknowledged']} writes acknowledged, "
                  f"{report['unknown']} not known, {len(report['lost'])} lost")
            self.assertGreater(report["acknowledged"], 0, library)
            if mode == "synced":
                self.assertEqual(report["lost"], [], library)
            early = [at for at in report["lost"] if any(a < at < b for a, b in quiet)]
            self.assertEqual(early, [], f"{library} lost what was copied before a fault")

    def quiet_time(self, nodes):
        """(the primary, begin, end): all that was acknowledged meanwhile is on all three nodes."""

        def quiet():
            primary = next((node for node in nodes if self.in_sync(node) == len(nodes)), None)
            if primary is None:
                return None
            term, begin = self.term(primary), time.monotonic()
            time.sleep(QUIET_SECONDS)
            end = time.monotonic()
            with primary.connect(timeout=SERVES_SECONDS) as connection:
                connection.call("SET", "{w}:end", "1")
                copies = connection.call("WAIT", len(nodes) - 1, 5000)
            # On a busy machine another one may have taken over.
            whole = copies == len(nodes) - 1 and self.term(primary) == term
            return (primary, begin, end) if whole else None

        return wait_until(quiet, 2 * SERVES_SECONDS, "all nodes are in sync for a while")

    def term(self, primary):
        return primary.call("ROLE")[0], primary.cluster_info()["cluster_my_epoch"]


@slotmesh_only("failover by leases")
@expand_cases
class ProcessFaultTest(FaultTest):
    kinds = faults.OF_PROCESSES

    @cases(*faults.OF_PROCESSES)
    def test_synced_loses_nothing_when_the_primary_is(self, name):
        self.run_rounds("synced", name)

    @cases(*faults.OF_PROCESSES)
    def test_async_loses_the_lag_at_most_when_the_primary_is(self, name):
        self.run_rounds("async", name)


@slotmesh_only("failover by leases")
@expand_cases
class NetworkFaultTest(FaultTest):
    kinds = faults.OF_NETWORKS

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        network.join()

    def make_node(self, number, settings, folder, options):
        return network.NetworkNode(settings, folder, network.Host(number + 2), options)

    @cases(*faults.OF_NETWORKS)
    def test_synced_loses_nothing_when_the_primary_is(self, name):
        self.run_rounds("synced", name)

    @cases(*faults.OF_NETWORKS)
    def test_async_loses_the_lag_at_most_when_the_primary_is(self, name):
        self.run_rounds("async", name)


if __name__ == "__main__":
    unittest.main()
