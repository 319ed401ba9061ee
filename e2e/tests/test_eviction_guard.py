"""A subcommand that would evict keys says how many, and needs --accept-data-loss."""

import re

from harness.node import Node
from harness.shared_config import SECONDS, SharedConfigTest
from harness.single_port import Options, SinglePortNode
from harness.slots import tag_of_each_slot
from harness.suite import slotmesh_only
from harness.waits import wait_until

CACHE: Options = {"appendonly": "no", "maxmemory": "30mb", "maxmemory-policy": "allkeys-lru",
                  "repl-backlog-size": "64kb"}
VALUE = "v" * 4000


@slotmesh_only("its command line")
class EvictionGuardTest(SharedConfigTest):
    def fill(self, *nodes: Node, keys: int) -> None:
        """Writes this many keys to each node, evenly over its slots."""
        tags = tag_of_each_slot()
        for node in nodes:
            slots = sorted(self.cluster.slots_of(node))
            writes = [("SET", f"{{{tags[slots[i * len(slots) // keys]]}}}{i}", VALUE)
                      for i in range(keys)]
            with node.connect() as connection:
                for at in range(0, keys, 100):
                    connection.pipeline(writes[at:at + 100])

    def evicted(self) -> int:
        return sum(int(node.info("stats")["evicted_keys"]) for node in self.nodes)

    def refused_keys(self, *words: object, on: Node) -> int:
        """Checks that the subcommand and its dry run refuse. Returns their forecast."""
        for option in ("--dry-run", "--yes"):
            error = self.json(*words, option, code=1)["error"]
            self.assertRegex(error, rf"about \d+ keys \(\S+ .B\).* on {on.address}.*-data-loss")
        return int(re.findall(r"about (\d+) keys", error)[0])

    def test_a_lower_limit_or_an_evicting_policy_needs_consent(self) -> None:
        first, second = self.form(2, options=CACHE)
        self.tool("config", "set", "maxmemory", "100mb")
        self.fill(first, second, keys=9000)
        self.assertEqual(self.refused_keys("config", "set", "maxmemory", 8, on=second), 18000)
        self.assertIn("without a unit", self.tool("config", "set", "maxmemory", 8, code=1))
        self.refused_keys("config", "clear", on=second)
        forecast = self.refused_keys("config", "reset", "maxmemory", on=first)
        self.assertEqual(set(self.values("maxmemory")), {str(100 << 20)})
        self.tool("config", "set", "maxmemory-policy", "volatile-lru")
        self.assertRegex(self.tool("config", "reset", "maxmemory"), "warning: .*writes.* OOM")
        policy = ("config", "set", "maxmemory-policy", "ALLKEYS-LFU")
        self.refused_keys(*policy, on=first)
        self.assertEqual(self.evicted(), 0)
        self.assertIn("warning: this change evicts", self.tool(*policy, "--accept-data-loss"))
        wait_until(lambda: self.evicted() > 0.85 * forecast, SECONDS, "the caches shrink")
        self.assertLess(self.evicted(), 1.15 * forecast)

    def test_moves_into_nearly_full_shards_need_consent(self) -> None:
        first, second, third = self.form(options=CACHE)
        self.fill(first, second, third, keys=5500)
        owners = self.cluster.owners()
        forecast = self.refused_keys("drain", third.port, on=second)
        self.refused_keys("remove-node", third.port, on=first)
        self.refused_keys("rebalance", "--weight", f"{first.port}=3", on=first)
        self.refused_keys("reshard", "--to", first.port, "--slots", 4000, on=first)
        self.refused_keys("reshard", "--to", third.port, "--slot-range", "0-4000", on=third)
        self.assertEqual((self.cluster.owners(), self.evicted()), (owners, 0))
        self.assertIn("warning: this change evicts",
                      self.tool("drain", third.port, "--accept-data-loss"))
        self.assertAlmostEqual(self.evicted() / forecast, 1, delta=0.35)

    def test_a_full_cache_causes_no_alarm_until_a_replica_has_a_lower_limit(self) -> None:
        primary, *replicas = self.form(3, 2, CACHE)
        self.fill(primary, keys=9000)
        self.assertGreater(self.evicted(), 0)
        for replica in replicas:
            wait_until(lambda node=replica: node.call("DBSIZE") == primary.call("DBSIZE"), SECONDS,
                       "the replica has caught up")
            replica.call("CONFIG", "SET", "maxmemory", "15mb")
        self.refused_keys("failover", replicas[0].port, on=replicas[0])
        self.assertIn("evicts", self.tool("rolling-restart", "--dry-run", code=1))
        self.assertIn("warning: this change evicts",
                      self.tool("failover", primary.port, "--accept-data-loss", "--dry-run"))
        fresh = self.make_node(CACHE)
        fresh.start()
        for words in ("config set maxmemory 30mb", "config set maxmemory-policy allkeys-lfu",
                      "rolling-restart --dry-run", f"failover {primary.port}",
                      "config set maxmemory 30721kb", f"add-node {fresh.address}", "rebalance"):
            self.assertNotRegex(self.tool(*words.split()), "evict")
        self.assertEqual(fresh.info("stats")["evicted_keys"], "0")

    def test_the_backlog_that_arriving_keys_fill_counts_too(self) -> None:
        primary, replica = self.form(2, 1, {**CACHE, "repl-backlog-size": "20mb"})
        source = Node(self.settings, self.folder, {"appendonly": "no"}, cluster=False)
        self.addCleanup(source.release)
        source.start()
        with source.connect() as connection:
            connection.pipeline([*(("SET", i, VALUE) for i in range(4500)), ("SAVE",)])
        wait_until(lambda: replica.call("ROLE")[3:4] == [b"connected"], SECONDS, "it replicates")
        self.refused_keys("restore", f"{source.folder}/dump.rdb", on=primary)
        self.tool("config", "set", "repl-backlog-size", "64kb")
        self.tool("restore", f"{source.folder}/dump.rdb")
        self.assertEqual((primary.call("DBSIZE"), self.evicted()), (4500, 0))

    def test_a_whole_database_is_guarded_by_its_own_limit_and_that_of_its_new_node(self) -> None:
        first, second = self.form(2, options=CACHE)
        assert isinstance(first, SinglePortNode)
        self.tool("database", "create", 0, "--on", first.port)
        with first.connect_single() as connection:
            connection.pipeline([("SET", i, VALUE) for i in range(3000)])
        self.fill(second, keys=5500)
        self.refused_keys("database", "move", 0, "--to", second.port, on=second)
        limit = ("database", "set", 0, "--maxmemory", "4mb")
        forecast = self.refused_keys(*limit, on=first)
        self.assertIn("OOM", self.tool(*limit, "--maxmemory-policy", "noeviction", "--dry-run"))
        self.assertEqual(self.evicted(), 0)
        self.tool(*limit, "--accept-data-loss")
        wait_until(lambda: abs(self.evicted() - forecast) < 100, SECONDS, "the database shrinks")
