"""Two states of docs/operating/outages.md at once. Following each first finding ends both."""

import json

from harness.outages import PERSISTENT, YEAR, OutageTest
from harness.suite import slotmesh_only


@slotmesh_only("the diagnosis")
class MajorityAwayPairsTest(OutageTest):
    def test_and_disk_lost(self):
        first, *others = self.form(**PERSISTENT)
        for node in others:
            node.kill()
        self.lose_data_files(first)
        for state in ("majority-away", "data-missing", "shard-down", "shard-down"):
            self.operator.follow(first, state)
        self.assert_healthy(lost=(first, *others))

    def test_and_address_changed(self):
        first, *others = self.form(**PERSISTENT)
        for node in self.nodes:
            node.kill()
        first.move_to("127.0.0.2")
        first.start()
        # The first advice is harmless, but cannot help: the other members are gone.
        for state in ("address-changed", "majority-away"):
            self.operator.type_command(self.operator.await_state(first, state)["command"])
        self.operator.follow(first, "shard-down")
        self.operator.follow(first, "shard-down")
        self.assert_healthy(lost=tuple(others))

    def test_and_one_node_of_every_shard_down(self):
        primaries = self.form(replicas=1, **{"cluster-replica-validity-factor": 0})
        shown = json.loads(self.cluster.slotmesh("status", "-o", "json"))["nodes"]
        voters = {node["port"] for node in shown if node["voter"]}
        # Five of the six vote, so each shard has a voter, and three voters are a majority.
        pairs = [(node, self.cluster.replica_of(node)) for node in primaries]
        for primary, replica in pairs:
            (primary if primary.port in voters else replica).kill()
        survivor = self.running()[0]
        self.operator.follow(survivor, "majority-away")
        for _ in pairs:
            self.operator.follow(survivor, "node-down")
        self.assert_healthy()

    def test_and_slots_moving(self):
        first, second, third = self.form(**PERSISTENT)
        self.stall_move(first, second)
        self.operator.await_state(first, "move-stalled")
        second.kill()
        third.kill()
        for state in ("majority-away", "shard-down", "shard-down"):
            self.operator.follow(first, state)
        self.assert_healthy(lost=(second, third))


@slotmesh_only("the diagnosis")
class NodeDownPairsTest(OutageTest):
    def test_and_save_failing(self):
        first, second, _ = self.form(replicas=1)
        replica = self.cluster.replica_of(second)
        replica.kill()
        self.break_saving(second)
        self.operator.await_state(first, "node-down")
        self.operator.await_state(first, "save-failing", first=True)
        self.repair_saving(second)
        self.operator.follow(first, "save-failing")
        replica.options["save"] = second.call("CONFIG", "GET", "save")[1].decode()
        replica.start()
        self.assert_healthy()

    def test_and_disk_lost_in_the_same_shard(self):
        first, second, _ = self.form(replicas=1, **PERSISTENT)
        self.cluster.replica_of(second).kill()
        self.operator.await_state(first, "node-down")
        self.lose_data_files(second)
        self.assertIn("remove-node", self.operator.follow(first, "data-missing")["command"])
        self.assertIn("accept-empty", self.operator.follow(first, "data-missing")["command"])
        self.add_advised_replica(first)
        self.assert_healthy(lost=(second,))

    def test_and_too_few_copies_for_synced_writes(self):
        first, second, _ = self.form(replicas=1, **{"write-safety": "synced"})
        self.cluster.replica_of(second).kill()
        self.operator.await_state(first, "node-down")
        self.operator.follow(first, "too-few-copies")
        self.assertEqual(second.call("SET", self.key_of(second), self.key_of(second)), "OK")
        self.operator.follow(first, "node-down")
        self.add_advised_replica(first)
        self.assert_healthy()

    def test_and_versions_mixed(self):
        first, second, third = self.form(**PERSISTENT)
        self.run_another_version(second)
        self.operator.await_state(first, "versions-mixed", first=True)
        third.kill()
        self.operator.follow(first, "shard-down")
        # The rolling restart asks this member too.
        self.operator.await_state(second, "versions-mixed", first=True, command=True)
        self.operator.follow(first, "versions-mixed")
        self.assert_healthy(lost=(third,))

    def test_and_clock_jumped(self):
        jumping = self.make_node_with_own_clock()
        primaries = self.form(replicas=1)
        victim, asked = [node for node in primaries if node is not jumping][:2]
        self.clock.shift(-3600)
        self.operator.await_state(asked, "clock-skew", first=True)
        victim.kill()
        self.operator.await_state(asked, "node-down", first=True)
        victim.start()
        self.operator.follow(asked, "clock-skew")
        self.assert_healthy()


@slotmesh_only("the diagnosis")
class ResourcePairsTest(OutageTest):
    def test_slots_moving_and_the_source_lost(self):
        first, second, third = self.form()
        self.stall_move(second, third)
        self.operator.await_state(first, "move-stalled")
        second.kill()
        self.operator.follow(first, "shard-down")
        self.assert_healthy(lost=(second,))

    def test_slots_moving_and_memory_full(self):
        first, second, third = self.form()
        self.stall_move(second, third)
        self.operator.await_state(first, "move-stalled")
        self.fill_memory(second)
        self.operator.follow(first, "memory-full")
        self.operator.follow(first, "move-stalled")
        self.assert_healthy()

    def test_save_failing_and_memory_full(self):
        first, second, _ = self.form()
        self.fill_memory(second)
        self.break_saving(second)
        self.operator.await_state(first, "save-failing", first=True)
        self.repair_saving(second)
        self.operator.follow(first, "save-failing")
        self.operator.follow(first, "memory-full")
        self.assert_healthy()

    def test_certificate_expired_and_disk_lost(self):
        first, second, third = self.form(**PERSISTENT)
        self.open_tls_port(third, seconds_left=3)
        self.lose_data_files(second)
        self.operator.await_state(first, "certificate-expired")
        self.operator.follow(first, "data-missing")
        self.issue_certificate(YEAR)
        self.assert_healthy(lost=(second,))
