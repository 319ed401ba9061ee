"""slotmesh events."""

import os
import time

from harness.skewed import SkewedTest
from harness.suite import slotmesh_only
from harness.waits import wait_until


@slotmesh_only("its tool")
class EventsTest(SkewedTest):
    def events(self):
        return self.json("events", "--count", 1000)["events"]

    def sentences(self):
        """Leaves out the times, because a member that returns may have seen an event earlier."""
        return {(one["kind"], one["text"], one["cause"]) for one in self.events()}

    def await_event(self, kind, text, cause):
        def found():
            events = self.events()
            matching = [one for one in events if one["kind"] == kind and text in one["text"]]
            assert len(matching) == 1 and cause in matching[0]["cause"], events
            return matching[0]

        return wait_until(found, 20, f"one event has {text}", pause=0.1)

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
