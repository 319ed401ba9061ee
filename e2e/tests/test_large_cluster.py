"""A cluster whose gossip forms a star: what a member keeps and knows, and what it survives."""

import statistics

from harness.large_cluster import SECONDS, LargeCluster, await_each, bus_frames
from harness.on_call import await_reported_keys
from harness.process import private_bytes
from harness.recording import value
from harness.suite import E2eTest, sanitized, slotmesh_only
from harness.waits import node_timeout, wait_until

NODES = 40


@slotmesh_only("its bus")
class LargeClusterTest(E2eTest):
    def setUp(self):
        self.cluster = LargeCluster(self.settings, self.path(self._testMethodName), NODES,
                                    {"cluster-node-timeout": node_timeout(5000)})
        self.addCleanup(self.cluster.close)
        self.cluster.start()

    def ordinary_members(self):
        wait_until(lambda: len(self.cluster.voters()) == 15, SECONDS, "there are 15 voters")
        voters = self.cluster.voters()
        return [node for node in self.cluster.nodes if node not in voters]

    def test_a_member_needs_few_peers_and_a_third_of_the_primaries_is_replaced(self):
        alone = statistics.median(private_bytes(node.process.pid) for node in self.cluster.nodes)
        self.cluster.create("redis-cli")
        members, leader = self.ordinary_members(), self.cluster.leader()
        with self.subTest("forming opens fewer streams than a full mesh"):
            opened = [value(node, "slotmesh_bus_connects_total") for node in members]
            self.assertLess(statistics.median(opened), NODES * 3 // 4)
        with self.subTest("a member has a small share of the leader's frames"):
            before = {node: bus_frames(node) for node in (leader, *members)}
            wait_until(lambda: bus_frames(leader) > before[leader] + 40 * NODES, SECONDS, "beats")
            frames = statistics.median(bus_frames(node) - before[node] for node in members)
            self.assertLess(frames, (bus_frames(leader) - before[leader]) / 8)
        if not sanitized():
            with self.subTest("membership costs little memory"):
                now = statistics.median(private_bytes(node.process.pid) for node in members)
                self.assertLess(now - alone, 5_000_000)

        self.cluster.write_everywhere()
        lost = self.cluster.a_third(with_leader=True)
        self.cluster.replace(lost)
        survivors = [node for node in self.cluster.nodes if node not in lost]
        await_each(survivors, lambda node: node.call("CLUSTER", "NODES").count(b"disconnected")
                   == len(lost), "shows exactly the dead members as disconnected")

    def test_clients_and_operators_can_use_any_member(self):
        self.cluster.create()
        self.cluster.write_everywhere()
        member = self.ordinary_members()[-1]
        for other in self.cluster.nodes:
            await_reported_keys(member, other, 1)
        self.assertEqual({len(shard[2:]) for shard in member.call("CLUSTER", "SLOTS")}, {2})
        self.assertNotIn(b"disconnected", member.call("CLUSTER", "NODES"))
        script = member.call("SCRIPT", "LOAD", "return 1")
        await_each(self.cluster.nodes, lambda node: node.call("EVALSHA", script, 0), "runs it")

        for action in self.cluster.operations(member, self.path("backups")).values():
            action()
        self.assertEqual(sum(node.call("DBSIZE") for node in self.cluster.primaries()), NODES // 2)
        await_each(self.cluster.nodes, lambda node: node.call("AUTH", "app", "secret"), "has it")
