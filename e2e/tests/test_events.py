"""slotmesh events."""

import json
import os
import time
from typing import Any

from harness import network
from harness.node import Node
from harness.on_call import page_json
from harness.process import Process
from harness.resp import RespError
from harness.skewed import SkewedTest
from harness.suite import slotmesh_only
from harness.waits import node_timeout, retry_unless, wait_until


class EventsCase(SkewedTest):
    def events(self):
        return self.json("events", "--count", 1000)["events"]

    def sentences(self):
        """Leaves out the times, because a member that returns may have seen an event earlier."""
        return {(one["kind"], one["text"], one["cause"]) for one in self.events()}

    def await_event(self, kind, text, cause):
        def found():
            events = self.events()
            matching = [one for one in events if one["kind"] == kind and text in one["text"]]
            retry_unless(len(matching) == 1 and cause in matching[0]["cause"], events)
            return matching[0]

        return wait_until(found, 20, f"one event has {text}", pause=0.1)

    def outages(self, node: Node, since: float) -> list[str]:
        return sorted(one["text"] for one in self.shown_by(node, "events")["events"]
                      if one["outage"] and one["unix_ms"] >= since * 1000)

    def shown_by(self, node: Node, route: str) -> Any:
        return page_json(node, f"/api/{route}")


@slotmesh_only("its tool")
class EventsTest(EventsCase):
    def test_each_kind_has_its_time_and_cause_and_survives_a_restart_of_all(self):
        first, second, third = self.form(6, 1)[:3]
        heir, spare = self.cluster.replica_of(second), self.cluster.replica_of(third)
        self.await_event("join", f"{spare.address} joined", "slotmesh create")
        begin = time.time()
        self.tool("reshard", "--from", first.port, "--to", third.port, "--slots", 1500, "--yes")
        move = self.await_event("move", f"1500 slots moved from {first.address}", "reshard")
        self.assertTrue(begin - 1 <= move["unix_ms"] / 1000 <= time.time(), move)
        self.tool("users", "set", "app", "on", ">hunter2")
        self.await_event("user", "app", "slotmesh")
        self.tool("config", "set", "maxmemory-policy", "allkeys-lru")
        self.await_event("setting", "to allkeys-lru", "slotmesh")
        self.tool("remove-node", spare.address, "--yes")
        self.await_event("removal", f"{spare.address} left", "remove-node")
        self.nodes.remove(spare)
        second.kill()
        self.await_event("failover", f"{heir.address} took over", "stopped answering")
        self.assertNotIn("hunter2", self.narrow("events"))
        before = self.sentences()
        for node in self.nodes:
            node.stop()
        self.cluster.start()
        self.cluster.wait_healthy()
        self.assertEqual(before - self.sentences(), set())

    def test_a_member_with_a_damaged_file_fetches_what_it_has_missed(self):
        first, second, third = self.form(3)
        third.stop()
        with open(os.path.join(third.folder, "nodes.conf.events"), "r+b") as file:
            file.write(b"damage")
        self.tool("config", "set", "timeout", 77, code=None)
        self.tool("config", "set", "timeout", 88, code=None)
        third.start()
        self.assertIn("the file is damaged", third.process.log())
        wait_until(lambda: b"to 77" in third.call("SERVERLOAD", "EVENTS"), 20, "it has the event")
        first.kill()
        second.kill()
        self.await_event("setting", "to 88", "slotmesh")
        self.await_event("join", f"{second.address} joined", "slotmesh create")


@slotmesh_only("its tool")
class OutageEventsTest(EventsCase):
    def test_a_lost_majority_is_recorded_meanwhile_and_once_after_the_repair(self) -> None:
        survivor, *lost = self.form(3)
        begin = time.time()
        for node in lost:
            node.kill()
        self.await_event("majority-lost", "was lost", "reaches 1 of 3 voters")
        expected = [f"the majority of the voters {verb}" for verb in ("was lost", "is back")]
        for node in lost:
            self.await_event("node-down", f"{node.address} failed", "")
            expected += [f"{node.address} failed", f"the shard of {node.address} stopped serving",
                         f"{node.address} is back", f"the shard of {node.address} serves again"]
        for node in lost:
            node.start()

        def recorded() -> bool:
            for node in self.nodes:
                outages = self.outages(node, begin)
                retry_unless(outages == sorted(expected), (node, outages))
            return True

        wait_until(recorded, 30, "each member has each event once", pause=0.2)
        merged = self.json("events", "--since", f"{time.time() - begin + 5:.0f}s", node=survivor)
        self.assertCountEqual([one["text"] for one in merged["events"] if one["outage"]], expected)

    def test_a_rolling_restart_differs_from_a_crash_and_a_follower_survives_both(self) -> None:
        self.form(4, 1)
        follower = Process([self.settings.cli_binary, "events", "--follow", "-o", "json", "--node",
                            ",".join(node.address for node in self.nodes)], self.path("follower"))
        follower.start()
        self.addCleanup(follower.kill)
        self.tool("rolling-restart")
        for node in self.nodes:
            event = self.await_event("restart", node.address, "slotmesh rolling-restart")
            self.assertIn("127.0.0.1", event["address"])
        self.assertEqual({one["cause"] for one in self.events()
                          if one["kind"] in ("failover", "node-down")},
                         {"slotmesh rolling-restart"})
        self.cluster.wait_healthy()
        victim = self.nodes[0]
        victim.kill()
        failed = f"{victim.address} failed"
        wait_until(lambda: failed in follower.log(), 20, "the follower prints the failure")
        victim.start()

        def restarts() -> list[str]:
            lines = [json.loads(one) for one in follower.log().splitlines() if one.endswith("}")]
            return [one["cause"] for one in lines if one["text"] == f"{victim.address} restarted"]

        wait_until(lambda: len(restarts()) > 1, 20, "the follower prints the restart")
        self.assertEqual(restarts(), ["slotmesh rolling-restart", ""])

    def test_findings_say_when_they_began_although_nobody_asked_then(self) -> None:
        asked, full, dead = self.form(3)
        alone = Node(self.settings, self.home, cluster=False)
        self.addCleanup(alone.release)
        alone.start()
        begin = time.time()
        for node in (full, alone):
            node.call("CONFIG", "SET", "maxmemory", 1)
        dead.kill()
        wait_until(lambda: self.outages(asked, begin), 20, "the failure is noticed")
        time.sleep(3)  # The states last while nobody asks.
        end = time.time()
        for node, state in ((asked, "shard-down"), (full, "memory-full"), (alone, "memory-full")):
            answers = [self.json(command, node=node, code=None) for command in ("check", "status")]
            [since] = {one["since_unix_ms"] for answer in (*answers, self.shown_by(node, "cluster"))
                       for one in answer["findings"] if one["state"] == state}
            self.assertTrue(begin <= since / 1000 < end, (state, begin, since, end))
            self.assertIn(time.strftime("Since %Y-%m-%d %H:%M:%S UTC", time.gmtime(since // 1000)),
                          self.tool("check", node=node, code=1))
        asked.call("ACL", "SETUSER", "only-here")
        self.assertRegex(self.tool("check", code=1), r"users-differ: .*\n +Start time unknown")
        for comparison in (("modules",), ("functions", "diff")):
            self.assertIn(dead.address, self.tool(*comparison, code=1))


@slotmesh_only("its tool")
class PartitionEventsTest(EventsCase):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        network.join()

    def test_a_member_that_was_only_cut_off_withdraws_the_failures_of_the_others(self) -> None:
        for number in range(2, 5):
            options = {"cluster-node-timeout": node_timeout(1000)}
            self.adopt(network.NetworkNode(self.settings, self.home, network.Host(number), options))
        self.tool_options = ["--secret-file", self.write("secret", "of-this-test")]
        *others, cut = self.form()
        cut.hear(others, False)
        cut.tell(others, False)
        wait_until(lambda: b"was lost" in cut.call("SERVERLOAD", "EVENTS"), 20, "it is alone")
        self.await_event("node-down", f"{cut.address} failed", "")
        starts = {one["state"]: one["since_unix_ms"]
                  for one in self.json("check", node=cut, code=1)["findings"]}
        self.assertLess(0, starts["node-cut-off"], starts)
        cut.hear(others)
        cut.tell(others)
        self.await_findings(set())

        def withdrawn() -> bool:
            texts = [one["text"] for one in self.events() if one["outage"]]
            retry_unless([cut.address in text for text in texts] == [True] * 4, texts)
            return True

        wait_until(withdrawn, 30, "only its own outage remains", pause=0.2)


@slotmesh_only("its tool")
class AuditTest(EventsCase):
    def test_each_successful_command_is_one_event_with_its_user_and_address(self) -> None:
        first, second, third = self.form(3)
        self.tool("users", "set", "ann", "on", ">pw", "~*", "+@all")
        for number, node in enumerate((second, third)):
            self.tool("database", "create", number, "--on", node.address)
        library = "#!lua name=lib\nredis.register_function('f', function() return 'hunter2' end)"
        with first.connect() as plain, first.connect_single() as single:
            for connection in (plain, single):
                connection.call("AUTH", "ann", "pw")
            clients = plain.call("CLIENT", "INFO") + single.call("CLIENT", "INFO")
            plain.call("CONFIG", "SET", "timeout", 77, "masterauth", "hunter2")
            plain.pipeline([("MULTI",), ("ACL", "SETUSER", "bob", ">hunter2"),
                            ("CLUSTER", "BUMPEPOCH"), ("EXEC",)])
            plain.call("FUNCTION", "LOAD", library)
            plain.call("EVAL", "return redis.call('FLUSHDB')", 0)
            for refused in ("CONFIG SET timeout x", "FUNCTION DELETE none", "CLUSTER ADDSLOTS 1"):
                self.assertIsInstance(plain.try_call(*refused.split()), RespError)
            for command in ("CONFIG SET timeout 88", "FLUSHALL", "FLUSHDB", "SET k v"):
                single.call(*command.split())
            self.tool("config", "set", "cluster-wide-changes", "yes")
            plain.call("ACL", "SETUSER", "eve", ">hunter2")
            first.expect_exit(0)
            plain.send("SHUTDOWN")
            first.process.wait(20)
        first.start()
        self.await_event("restart", first.address, "SHUTDOWN")
        events = [one for one in self.events() if one["user"] == "ann" and not one["outage"]]
        self.assertCountEqual([one["text"].split(" on ")[0] for one in events], [
            "CONFIG SET timeout 77 masterauth (redacted)", "ACL SETUSER bob ...",
            "CLUSTER BUMPEPOCH", "FUNCTION LOAD lib", "FLUSHDB of database 0",
            "CONFIG SET timeout 88 through the single port", "FLUSHALL through the single port",
            "FLUSHDB of database 0 through the single port", "the user 'eve' was set", "SHUTDOWN",
            f"{first.address} restarted"])
        for one in events:
            self.assertIn(f" addr={one['address']} ".encode(), clients)
        self.await_event("request", "timeout 88", "")
        self.assertNotIn(b"hunter2", first.call("SERVERLOAD", "EVENTLOG"))
        self.assertIn("by 'ann' from 127.0.0.1:", " ".join(self.narrow("events").split()))

    def test_a_rotation_is_one_event_and_a_flood_is_counted(self) -> None:
        first, second = self.form(2, options={"cluster-secret": "the first secret of the test"})
        self.tool("secret", "rotate")
        with first.connect() as connection:
            connection.pipeline([("FLUSHDB",)] * 3000)

        def counts() -> list[int]:
            events = self.shown_by(second, "events")["events"]
            return [one["count"] for one in events if "FLUSHDB" in one["text"]]

        rotation = self.await_event("setting", "secret", "slotmesh secret rotate")
        self.assertEqual(rotation["text"], "the secret was rotated")
        self.assertIn("127.0.0.1", rotation["address"])
        wait_until(lambda: sum(counts()) == 3000, 20, "another member has the count", pause=0.2)
        self.assertLess(len(counts()), 50)
        later = self.json("events", "--since", rotation["time"])["events"]
        self.assertEqual({one["kind"] for one in later}, {"setting", "request"})
        self.assertIn("--since takes", self.tool("events", "--since", "lately", code=2))
