"""slotmesh top, load, keys, slowlog and clients."""

import math
import re
import time

from harness.console_data import api, slots_by_number
from harness.modules import module
from harness.node import Node
from harness.skewed import SkewedTest, keys_of, repeated, send_all
from harness.slot_moves import await_move, begin_move
from harness.slots import hash_slot
from harness.suite import sanitized, slotmesh_only
from harness.tls import Certificates, TlsNode
from harness.waits import retry_unless, wait_until

UGLY = "\x1b[2J\n" + "long" * 100
QUESTIONS = ("top --count 1", "load", "keys --big", "keys --hot", "keys --by-prefix", "slowlog",
             "clients", "events")


@slotmesh_only("its tool")
class SlotCostTest(SkewedTest):
    def slots(self, *words):
        return {one["slot"]: one for one in self.json("load", "--count", 100, *words)["slots"]}

    def test_the_bytes_of_each_slot_are_within_five_percent_of_the_allocated_ones(self):
        node = self.form(1, options={"appendonly": "no"})[0]
        # A set counts members by jemalloc's size classes. ASan has none, so they fill one there.
        digits = 8 if sanitized() else 1
        fillers = {
            "tiny": lambda key, i: ("SET", f"{key}{i}", i),
            "expiring": lambda key, i: ("SET", f"{key}{i}", "x" * (i % 900), "EX", 9999),
            "hashes": lambda key, i: ("HSET", f"{key}{i % 500}", i, "x" * 20),
            "hash": lambda key, i: ("HSET", key, i, "x" * (i % 300)),
            "list": lambda key, i: ("RPUSH", key, "x" * (50 + i // 100)),
            "set": lambda key, i: ("SADD", key, f"member:{i:0{digits}}"),
            "zset": lambda key, i: ("ZADD", key, i, f"member:{i}"),
            "stream": lambda key, i: ("XADD", key, "*", "field", "x" * (50 + i // 100)),
        }
        self.freed_by_flush(node, "empty")  # A command's first call allocates its statistics.
        # The node may free a buffer of its own during a flush. Unlike a wrong count, that does not
        # recur, so a deviating slot is measured again.
        for _ in range(3):
            for tag, command in fillers.items():
                send_all(self.cluster, (command(f"{{{tag}}}", i) for i in range(60_000)))
            self.settled_memory(node)
            slots = self.slots()
            ratios = {tag: slots[hash_slot(tag)]["bytes"] / self.freed_by_flush(node, tag)
                      for tag in fillers}
            deviating = {tag: one for tag, one in ratios.items() if abs(one - 1) > 0.05}
            fillers = {tag: fillers[tag] for tag in deviating}
            if not deviating:
                break
        self.assertEqual(deviating, {})

    def freed_by_flush(self, node, tag):
        """Unlike a filling, this is too short for the node's statistics to grow meanwhile."""
        before = self.settled_memory(node)
        node.call("CLUSTER", "FLUSHSLOT", hash_slot(tag), "SYNC")
        node.await_field("memory", "lazyfree_pending_objects", "0")
        return before - self.settled_memory(node)

    def settled_memory(self, node):
        with node.connect() as connection:
            readings = []

            def steady():
                readings.append(connection.call("MEMORY", "STATS"))
                sizes = [one[one.index(b"total.allocated") + 1] for one in readings[-3:]]
                return len(sizes) == 3 and max(sizes) - min(sizes) < 5000 and sizes[-1]

            return wait_until(steady, 10, "the memory is steady", pause=0.1)

    def test_cpu_time_and_requests_name_different_slots_and_follow_a_move(self):
        first, second = self.form(2)
        slow, frequent = keys_of(self.cluster, first, 2)
        send_all(self.cluster, [("RPUSH", slow, *range(20_000))])
        work = [("SORT", slow, "LIMIT", 0, 1, "ALPHA")] + [("GET", frequent)] * 20

        def leaders(owner):
            by_cpu, by_requests = (next(iter(self.slots("--sort", order).values()), {})
                                   for order in ("cpu", "requests"))
            leader = (by_cpu.get("slot"), by_cpu.get("node"))
            retry_unless(leader == (hash_slot(slow), owner.address), by_cpu)
            return by_requests.get("slot") == hash_slot(frequent)

        with repeated(self.cluster, work):
            wait_until(lambda: leaders(first), 20, "the slow slot leads", pause=0.2)
            begin_move(hash_slot(slow), first, second)
            await_move(first)
            wait_until(lambda: leaders(second), 20, "it leads on its new owner", pause=0.2)
        self.narrow("load")

    def test_time_without_a_core_is_no_cpu_time(self) -> None:
        born = time.monotonic()
        [node] = self.form(1, options={"cluster-node-timeout": 60_000})
        node.call("RPUSH", "list", *range(20_000))
        begin = time.monotonic()
        with repeated(self.cluster, [("SORT", "list", "LIMIT", 0, 1, "ALPHA")] * 20, 0):
            for _ in range(30):
                node.process.pause()
                time.sleep(0.2)
                node.process.resume()
                time.sleep(0.02)
        seconds = time.monotonic() - begin
        slot = hash_slot("list")
        shown = {
            "load": self.slots()[slot]["cpu_micros_per_second"] / 1e6,
            "hot": self.json("keys", "--hot")["keys"][0]["cpu_micros_per_second"] / 1e6,
            "console": slots_by_number(api(node, "slots"))[slot]["cpu_nanos_per_second"] / 1e9,
        }
        cpu = node.info("cpu")
        used = sum(float(cpu[f"used_cpu_{kind}_main_thread"]) for kind in ("user", "sys"))
        age = time.monotonic() - born
        # The bounds of an average whose weights fall by a factor of e in 20 seconds.
        most = 1.1 * used / (20 * -math.expm1(-seconds / 20))
        least = 0.3 * used * math.exp(-age / 20) / age
        wrong = {name: cores for name, cores in shown.items() if not least < cores < most}
        self.assertEqual(wrong, {}, (least, most))

    def test_a_modules_values_and_commands_count_and_move(self):
        first, second = self.form(2, options={"loadmodule": module("values")})
        names = keys_of(self.cluster, first, 20)
        send_all(self.cluster, [("values.set", name, 5, "x") for name in names])
        # The module reports at least 1000 bytes for each value.
        self.assertGreater(self.slots()[hash_slot(names[0])]["bytes"], 1000)
        self.assertGreater(self.json("keys", "--big", "--exact")["keys"][0]["bytes"], 1000)
        with repeated(self.cluster, [("values.get", names[1])] * 50):
            wait_until(lambda: [key["name"] for key in self.json("keys", "--hot")["keys"][:1]]
                       == [names[1]], 20, "the module's key is hot", pause=0.2)
        output = self.tool("rebalance", "--by", "memory")
        self.assertEqual((first.call("DBSIZE"), second.call("DBSIZE")), (10, 10), output)

    def test_a_whole_database_counts_the_requests_that_a_relay_brings(self):
        first, second = self.form(2)
        self.tool("database", "create", 3, "--on", second.address)
        with first.connect_single(3) as connection:
            connection.call("SET", "relayed", "x" * 1_000_000)
            connection.pipeline([("STRLEN", "relayed")] * 2000)
        database = self.json("load")["slots"][0]
        self.assertEqual((database["database"]["number"], database["node"]), (3, second.address))
        self.assertGreater(database["bytes"], 1_000_000)
        self.assertGreater(database["requests_per_second"], 10)
        for kind in ("--hot", "--big"):
            key = self.json("keys", kind)["keys"][0]
            self.assertEqual((key["name"], key["database"], key["whole"]), ("relayed", 3, True))


@slotmesh_only("its tool")
class QuestionsTest(SkewedTest):
    def test_keys_finds_what_fills_the_memory_by_a_sample_and_exactly(self):
        first, second = self.form(4, 1)[:2]
        self.fill(first, 6000, 500, "session:")
        self.fill(second, 3000, 20, "user:a:")
        send_all(self.cluster, [("SET", UGLY, "x" * 900_000), ("RPUSH", "queue", *range(50_000))])
        big = self.json("keys", "--big", "--exact", "--count", 2)
        self.assertEqual([one["type"] for one in big["keys"]], ["string", "list"])
        self.assertEqual((big["exact"], big["keys_seen"]), (True, 9002))
        exact = self.json("keys", "--by-prefix", "--depth", 2, "--exact")["prefixes"]
        self.assertEqual([(one["name"], one["keys"]) for one in exact],
                         [("session:", 6000), ("", 2), ("user:a:", 3000)])
        sampled = self.json("keys", "--by-prefix", "--samples", 1000)
        self.assertEqual((sampled["exact"], sampled["keys_seen"]), (False, 2000))
        [session] = [one for one in sampled["prefixes"] if one["name"] == "session:"]
        self.assertAlmostEqual(session["bytes"] / exact[0]["bytes"], 1, delta=0.02)
        self.assertIn("...", self.narrow("keys", "--big"))
        self.assertIn("--exact", self.narrow("keys", "--by-prefix", "--samples", 10))

    def test_one_huge_key_is_always_found_and_never_scaled_up(self) -> None:
        node = self.adopt(
            Node(self.settings, self.home, {"enable-debug-command": "yes"}, cluster=False))
        node.start()
        node.call("RPUSH", "queue:jobs", *["x" * 1000] * 5000)
        [huge] = self.json("keys", "--by-prefix", "--exact")["prefixes"]

        def queues(*words: object) -> list[object]:
            rows = self.json("keys", "--by-prefix", "--max-load", 100, *words)["prefixes"]
            return [one for one in rows if one["name"] == "queue:"]

        node.call("DEBUG", "POPULATE", 3000)
        picked = wait_until(lambda: queues("--samples", 2000), 30, "a sample has the list")
        self.assertEqual(picked, [huge])
        node.call("DEBUG", "POPULATE", 300_000)
        self.assertEqual(queues(), [huge])
        big = self.json("keys", "--big", "--max-load", 100)
        self.assertEqual((big["keys"][0]["name"], big["exact"], big["keys_seen"]),
                         ("queue:jobs", True, 300_001))

    def test_top_and_the_hot_keys_show_the_traffic_of_each_shard(self):
        first, second = self.form(2)
        hit, missed = self.fill(first, 1, 10)[0], keys_of(self.cluster, second, 1)[0]
        with repeated(self.cluster, [("GET", hit)] * 30 + [("GET", missed)] * 10):

            def both_busy():
                rows = {one["node"]: one for one in self.json("top", "--count", 1)["shards"]}
                retry_unless(rows[first.address]["hits_per_second"] > 30, rows)
                retry_unless(rows[first.address]["bytes_out_per_second"] > 500, rows)
                retry_unless(rows[second.address]["misses_per_second"] > 10, rows)
                text = self.narrow("top", "--count", 1)
                retry_unless(re.search(rf"{first.address} .* 100% ", text), text)
                return rows

            rows = wait_until(both_busy, 20, "top shows the traffic", pause=0.2)
            self.assertEqual(rows[first.address]["misses_per_second"], 0)
            for words in ((), ("--exact", "--seconds", 1)):
                hot = self.json("keys", "--hot", "--count", 2, *words)["keys"]
                self.assertEqual([(one["name"], one["node"]) for one in hot],
                                 [(hit, first.address), (missed, second.address)])

    def test_slow_commands_and_clients_of_all_nodes_are_merged(self):
        nodes = self.form(2, 1, {"enable-debug-command": "yes"})
        nodes[0].call("DEBUG", "SLEEP", 0.3)
        with nodes[1].connect() as connection:
            connection.call("CLIENT", "SETNAME", "reader-" + "long" * 30)
            connection.call("CONFIG", "SET", "slowlog-log-slower-than", 0)
            connection.call("ECHO", UGLY)
            connection.call("CONFIG", "SET", "slowlog-log-slower-than", 10_000)
            connection.pipeline([("PING",)] * 50_000)
            entries = self.json("slowlog", "--sort", "duration")["entries"]
            self.assertEqual((entries[0]["node"], entries[0]["words"][0]),
                             (nodes[0].address, "DEBUG"))
            self.assertEqual([one["node"] for one in entries if one["words"][0] == "ECHO"],
                             [nodes[1].address])
            busiest = self.json("clients", "--sort", "commands", "--count", 1)["clients"]
            self.assertEqual([(one["node"], one["name"][:6]) for one in busiest],
                             [(nodes[1].address, "reader")])
            self.assertIn("ECHO", self.narrow("slowlog"))
            wait_until(lambda: " age=0 " not in connection.call("CLIENT", "INFO").decode(), 5,
                       "the reader is older than the tool's own connections")
            oldest = self.json("clients", "--sort", "age", "--count", 1)
            self.assertGreater(oldest["clients"][0]["age_seconds"], 0)
            self.assertGreater(oldest["total"], 2)
            self.assertIn("reader", self.narrow("clients"))

    def test_a_member_that_is_down_is_named_also_without_a_majority(self):
        first, *others = self.form(3)
        self.fill(first, 5, 10)
        for node in others:
            node.kill()
        for question in QUESTIONS[:-1]:
            missing = self.json(*question.split(), code=1)["missing"]
            self.assertCountEqual([one["node"] for one in missing], [n.address for n in others])
        self.assertIn("key:", self.narrow("keys", "--big", code=1))
        self.assertIn("joined", self.narrow("events"))

    def test_a_member_that_hangs_is_waited_for_with_a_line_of_progress(self):
        _, hanging = self.form(2, options={"cluster-node-timeout": 60_000})
        hanging.process.pause()
        self.addCleanup(hanging.process.resume)
        asked = next(node for node in self.nodes if node is not hanging)
        for question in ("top --count 1", "events", "clients --timeout 2"):
            self.assertRegex(self.tool(*question.split(), node=asked, code=None),
                             "asking the nodes: [01] of 2", question)

    def test_a_standalone_node_answers_what_it_can(self):
        node = self.adopt(Node(self.settings, self.home, cluster=False))
        node.start()
        with node.connect() as connection:
            connection.pipeline([("SELECT", 9), ("SET", "a:b", 1)])
        self.assertEqual(self.json("keys", "--big")["keys"][0]["database"], 9)
        self.assertEqual(self.json("top", "--count", 1)["total"]["keys"], 1)
        self.assertEqual(self.json("clients")["clients"][0]["command"], "serverload|clients")
        self.assertIn("has no slots", self.tool("load", code=1))
        self.assertIn("only a cluster has events", self.tool("events", code=1))

    def test_with_tls_and_a_password_key_names_need_the_right_to_read_them(self):
        certificates = Certificates(self.path("tls"), days=365)
        self.tool_options, self.password = certificates.slotmesh_cli(), "secret"
        for _ in range(2):
            self.adopt(TlsNode(certificates, self.settings, self.home,
                               {"requirepass": "secret", "masterauth": "secret"}))
        self.fill(self.form(2)[0], 200, 10_000)
        for question in QUESTIONS:
            self.narrow(*question.split())
        self.assertGreater(self.json("rebalance", "--by", "memory")["moved_slots"], 0)
        self.tool("users", "set", "watcher", "on", ">secret", "~public:*", "+@all")
        self.tool("--user", "watcher", "top", "--count", 1)
        for kind in ("--big", "--hot", "--by-prefix"):
            self.assertIn("~*", self.tool("--user", "watcher", "keys", kind, code=None))
