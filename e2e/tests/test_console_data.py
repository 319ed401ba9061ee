"""The numbers behind the console's charts and lists, without a browser."""

import time

from harness.console_data import SECONDS, api, measured, slots_by_number, steps_by_node
from harness.node import Node
from harness.skewed import SkewedTest
from harness.slots import hash_slot
from harness.suite import slotmesh_only
from harness.waits import node_timeout, wait_until

LOGIN = "viewer:pw"
STEP_SECONDS = 10


@slotmesh_only("its console")
class HistoryTest(SkewedTest):
    def test_a_nodes_past_outlives_it_although_nobody_has_asked_before(self) -> None:
        first, second, third = self.form(3, options={"cluster-node-timeout": node_timeout(3000)})
        dead = second.node_id()
        self.fill(first, 30, 10)
        key = self.fill(second, 70, 10)[0]
        with second.connect() as wrong_type, first.connect() as redirected:
            wrong_type.try_call("LPOP", key)
            redirected.pipeline([("GET", key)] * 5000)
        end = (int(time.time()) // STEP_SECONDS + 1) * STEP_SECONDS
        # Nothing shows a copy while its owner lives. This leaves the peers two attempts.
        time.sleep(end + 1.5 * STEP_SECONDS - time.time())
        second.kill()
        third.kill()

        history = api(first, "history")
        self.assertIn(100, [step["keys"] for step in history["steps"]])
        self.assertEqual(history["answered"], [first.node_id()])
        self.assertEqual([one["id"] for one in history["nodes"] if one["answered"]],
                         [first.node_id()])
        steps = steps_by_node(history)
        self.assertGreater(max(step["errors_per_second"] for step in steps[dead]), 0)
        self.assertLess(max(step["errors_per_second"] for step in steps[first.node_id()]), 100)
        self.assertEqual({step["lag_bytes"] for step in steps[dead]}, {None})
        self.assertEqual(api(first, f"history?node={dead}")["steps"][-1]["keys"], 70)

        second.start()
        third.start()

        def restored() -> bool:
            own = steps_by_node(api(second, "history")).get(dead, [])
            return own[:len(steps[dead])] == steps[dead]

        wait_until(restored, SECONDS, "the restarted node has its past again", pause=0.5)

    def test_evictions_and_the_lag_of_a_stalled_replica_are_recorded(self) -> None:
        primary, replica = self.form(2, 1, {"cluster-node-timeout": 120_000})
        self.fill(primary, 1, 10)
        wait_until(lambda: any(offset != b"0" for *_, offset in primary.call("ROLE")[2]), SECONDS,
                   "it acknowledges")
        replica.process.pause()
        self.addCleanup(replica.process.resume)
        self.fill(primary, 100, 1000)
        primary.call("CONFIG", "SET", "maxmemory-policy", "allkeys-random", "maxmemory", 1)

        def recorded() -> bool:
            steps = steps_by_node(api(primary, "history")).get(primary.node_id(), [])
            least = {"evictions_per_second": 0, "lag_bytes": 100_000, "lag_seconds": 0}
            return all(any((step[name] or 0) > least[name] for step in steps) for name in least)

        wait_until(recorded, SECONDS, "the history shows both", pause=0.5)


@slotmesh_only("its console")
class ListsTest(SkewedTest):
    def form_with_viewer(self, size: int, replicas: int) -> list[Node]:
        nodes = self.form(size, replicas, {"cluster-node-timeout": node_timeout(3000)})
        self.tool("users", "set", "viewer", "on", ">pw", "~*", "+@all")
        self.tool("database", "create", 3, "--on", nodes[0].address)
        return nodes

    def test_sizes_say_when_they_are_measured_and_add_up_by_prefix(self) -> None:
        first, second = self.form_with_viewer(2, 0)
        for node in (first, second):
            self.fill(node, 300, 100, "user:")
        [large] = self.fill(second, 1, 2_000_000, "blob:")
        first.call_single("SET", "user:whole", "x" * 500_000, database=3)
        early = api(first, "slots")
        self.assertIs(early["measured"], False)
        self.assertCountEqual(early["unmeasured"], [first.node_id(), second.node_id()])
        slots = slots_by_number(measured(first, "slots"))
        self.assertGreater(slots[hash_slot(large)]["bytes"], 2_000_000)
        keys = measured(first, "keys", LOGIN)
        self.assertEqual([(one["name"], one["whole"]) for one in keys["big"][:2]],
                         [(large, False), ("user:whole", True)])
        self.assertEqual([(one["name"], one["whole"], one["keys"]) for one in keys["prefixes"]],
                         [("blob:", False, 1), ("user:", True, 1), ("user:", False, 600)])
        self.assertEqual(keys["prefixes"], self.json("keys", "--by-prefix")["prefixes"])
        self.assertEqual(keys["other_prefixes"], {"keys": 0, "bytes": 0})

    def test_the_clusters_own_links_are_marked_and_come_last(self) -> None:
        primary, replica = self.form_with_viewer(2, 1)
        self.fill(primary, 100, 10)
        with replica.connect_single(3) as connection:
            connection.call("SET", "relayed", 1)
            clients = api(primary, "clients", LOGIN)
        for rows in (clients["by_memory"], clients["by_commands"]):
            self.assertEqual({one["link"] for one in rows}, {None, "replica", "primary", "relay"})
            marks = [one["internal"] for one in rows]
            self.assertEqual((marks, sum(marks)), (sorted(marks), clients["internal_total"]))
