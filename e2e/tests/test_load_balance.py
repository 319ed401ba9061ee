"""slotmesh rebalance --by, and cluster-auto-rebalance memory and cpu."""

import statistics

from harness.raw_traffic import RawTraffic
from harness.skewed import SkewedTest, keys_of, repeated, send_all
from harness.suite import slotmesh_only
from harness.waits import wait_until


@slotmesh_only("its tool")
class BalanceTest(SkewedTest):
    def loads(self, field="bytes"):
        return {one["node"]: one[field] for one in self.json("load")["shards"]}

    def spread(self):
        loads = self.loads().values()
        return max(loads) / statistics.mean(loads)

    def test_memory_is_evened_out_under_traffic_with_few_bytes_and_ranges(self):
        first, second, *_ = nodes = self.form(4)
        self.fill(first, 8000, 2000)
        self.fill(second, 2000, 2000)
        owners, loads = self.cluster.owners(), self.loads()
        self.assertRegex(self.narrow("rebalance", "--by", "memory", "--dry-run"),
                         rf"{first.address} +\S+ MB +3\d\d% +\S+ MB +10\d% +4096 ")
        plan = self.json("rebalance", "--by", "memory", "--dry-run")
        self.assertEqual(self.cluster.owners(), owners)
        least = loads[first.address] - statistics.mean(loads.values())
        self.assertLess(sum(move["bytes"] for move in plan["moves"]), 1.05 * least)
        traffic = RawTraffic(self.cluster, writers=1, readers=1).start()
        self.addCleanup(traffic.stop)
        self.tool("rebalance", "--by", "memory")
        traffic.stop().check_all(self.cluster.owners(), {node.port for node in nodes})
        self.assertEqual((traffic.errors, traffic.wrong), ([], []))
        self.assertLess(self.spread(), 1.05)
        self.assertLessEqual(len(first.call("CLUSTER", "SLOTS")), 10)
        again = self.json("rebalance", "--by", "memory", "--dry-run")
        self.assertEqual(again["moves"], [], again)
        causes = {one["cause"] for one in self.json("events", "--kind", "move")["events"]}
        self.assertIn("slotmesh rebalance --by memory", causes)

    def test_a_target_stays_below_its_maxmemory_and_a_huge_key_is_named(self):
        first, second, third = self.form(3, options={"appendonly": "no"})
        self.fill(first, 4500, 10_000)
        limit = int(second.info("memory")["used_memory"]) + 10_000_000
        second.call("CONFIG", "SET", "maxmemory", limit)
        [huge] = self.fill(third, 1, 40_000_000, "huge:")
        obstacles = " ".join(self.json("rebalance", "--by", "memory")["obstacles"])
        self.assertIn(f"{second.address} takes no more", obstacles)
        self.assertIn(f'Its key "{huge}" has 100% of its bytes', obstacles)
        self.assertGreater(second.call("DBSIZE"), 100)
        self.assertLess(int(second.info("memory")["used_memory"]), limit)
        self.assertEqual(third.call("DBSIZE"), 1)

    def test_weights_hold_and_whole_databases_move_too(self):
        first, second = self.form(2)
        for number in range(1, 5):
            self.tool("database", "create", number, "--on", first.address)
            first.call_single("SET", "data", "x" * 2_000_000, database=number)
        moved = self.json("rebalance", "--by", "memory", "--weight", f"{second.address}=3")
        self.assertEqual(moved["moved_databases"], 3)
        for number in range(1, 5):
            self.assertEqual(first.call_single("STRLEN", "data", database=number), 2_000_000)

    def test_cpu_time_is_evened_out_and_an_idle_cluster_stays(self):
        first, second = self.form(2)
        self.assertIn("nearly idle", self.tool("rebalance", "--by", "cpu"))
        names = keys_of(self.cluster, first, 40)
        send_all(self.cluster, (("RPUSH", name, *range(500)) for name in names))
        with repeated(self.cluster, [("SORT", name, "LIMIT", 0, 1, "ALPHA") for name in names]):
            wait_until(lambda: self.loads("cpu_micros_per_second")[first.address] > 10_000, 20,
                       "the first node is busy", pause=0.3)
            shards = self.json("rebalance", "--by", "cpu")["shards"]
        # The number of keys depends on the noise in their run times.
        self.assertTrue(0 < second.call("DBSIZE") < len(names))
        self.assertLess(max(one["after"] for one in shards), max(one["before"] for one in shards))
        second.call("CONFIG", "SET", "load-sampling", "no")
        self.assertIn("has load-sampling no", self.tool("rebalance", "--by", "cpu", code=1))

    def test_the_cluster_evens_out_its_memory_by_itself_after_a_failover(self):
        first, second, third = self.form(6, 1, {"appendonly": "no"})[:3]
        self.tool("config", "set", "cluster-auto-rebalance-interval", 1)
        self.tool("failover", self.cluster.replica_of(first).address)
        self.cluster.wait_healthy()
        self.fill(second, 4000, 10_000)
        self.tool("config", "set", "cluster-auto-rebalance", "memory")
        wait_until(lambda: self.spread() < 1.2, 60, "the memory is even", pause=0.5)
        self.assertGreater(third.call("DBSIZE"), 800)
        causes = {one["cause"] for one in self.json("events", "--kind", "move")["events"]}
        self.assertIn("cluster-auto-rebalance memory", causes)
        self.assertIn("may undo this", self.tool("rebalance", "--dry-run", code=None))
