"""Nodes that restart without a majority: what they show, and how the cluster is recovered."""

import json
import os
import shutil
import unittest

from harness.cluster import Cluster
from harness.resp import RespError
from harness.slots import SLOT_COUNT, hash_slot
from harness.suite import E2eTest, slotmesh_only
from harness.waits import node_timeout, wait_until

OPTIONS = {
    "appendonly": "yes",
    "cluster-node-timeout": node_timeout(1000),
    "cluster-require-full-coverage": "no",
    "cluster-voters": 5,  # The larger clusters need members without a vote.
}
KEYS = [f"key:{i}" for i in range(100)]


def flags(node):
    """The flags of each member in CLUSTER NODES, by port."""
    rows = (line.split() for line in node.call("CLUSTER", "NODES").decode().splitlines())
    return {int(row[1].split("@")[0].split(":")[1]): set(row[2].split(",")) for row in rows}


def ports_with(flag, node):
    return {port for port, words in flags(node).items() if flag in words}


def shard_health(node):
    """The health of each member in CLUSTER SHARDS, by port."""
    members = [dict(zip(one[::2], one[1::2], strict=True))
               for shard in node.call("CLUSTER", "SHARDS") for one in shard[3]]
    return {member[b"port"]: member[b"health"].decode() for member in members}


def ports(nodes):
    return {node.port for node in nodes}


@slotmesh_only("the ledger and its stored map")
class RememberedMapTest(E2eTest):
    def form(self, size, replicas=0):
        """A cluster with KEYS. `self.voters` and `self.others` divide its nodes."""
        cluster = Cluster(self.settings, self.path(self._testMethodName), size, OPTIONS)
        self.cluster = cluster
        self.form_cluster(cluster, replicas)

        def settled():
            texts = [cluster.slotmesh("nodes", "-o", "json", node=one) for one in cluster.nodes]
            seen = [{row["port"] for row in json.loads(text)["nodes"] if row["voter"]}
                    for text in texts]
            agreed = seen.count(seen[0]) == size and len(seen[0]) == min(size, 5)
            return seen[0] if agreed else None

        voters = wait_until(settled, 20, "all nodes know all voters")
        self.voters = [node for node in cluster.nodes if node.port in voters]
        self.others = [node for node in cluster.nodes if node.port not in voters]
        self.ids = {node: node.node_id() for node in cluster.nodes}
        self.owners = cluster.owners()
        for key in KEYS:
            cluster.node_of(self.owners[hash_slot(key)]).call("SET", key, key)

    def keys_of(self, node):
        return [key for key in KEYS if self.owners[hash_slot(key)] == node.port]

    def stop_all(self):
        """Stops the voters first, so that the cluster changes nothing on the way."""
        for node in self.voters:
            node.kill()
        for node in self.others:
            node.stop()

    def assert_serves(self, node, keys=None):
        keys = keys or self.keys_of(node)
        wait_until(lambda: node.call("APPEND", keys[0], ""), 20, f"{node} accepts writes")
        self.assertEqual([node.call("GET", key).decode() for key in keys], keys)

    def assert_remembers(self, node, heard=()):
        missing = ports(self.cluster.nodes) - ports([node, *heard])
        wait_until(lambda: ports_with("fail?", node) == missing, 10, f"{node} hears {heard}")
        self.assertEqual(set(flags(node)), ports(self.cluster.nodes))
        self.assertEqual(self.cluster.owners(node), self.owners)
        self.assertEqual({port for port, health in shard_health(node).items() if health == "fail"},
                         missing)
        info = node.cluster_info()
        self.assertEqual(info["cluster_state"], "fail")
        self.assertEqual(int(info["cluster_known_nodes"]), len(self.cluster.nodes))
        self.assertEqual(int(info["cluster_slots_assigned"]), SLOT_COUNT)
        self.assertEqual(int(info["cluster_slots_pfail"]),
                         sum(port in missing for port in self.owners.values()))
        for command in (["GET", self.keys_of(node)[0]], ["SET", self.keys_of(node)[0], "v"]):
            with self.assertRaisesRegex(RespError, "^CLUSTERDOWN"):
                node.call(*command)

    def recover(self, node):
        self.cluster.slotmesh("recover-quorum", "--yes", node=node)

    @staticmethod
    def lose_ledger(node):
        shutil.rmtree(os.path.join(node.folder, "ledger"))

    def test_one_of_three_shows_its_cluster_and_recovers_it_alone(self):
        self.form(3)
        self.stop_all()
        survivor, *lost = self.cluster.nodes
        survivor.start()
        self.assert_remembers(survivor)
        self.recover(survivor)
        self.assert_serves(survivor)
        wait_until(lambda: ports_with("fail", survivor) == ports(lost), 20, "the others failed")
        for node in lost:
            self.cluster.slotmesh("remove-node", self.ids[node], "--accept-data-loss",
                                  node=survivor)
        wait_until(lambda: set(flags(survivor)) == {survivor.port}, 10, "the others are removed")
        self.assert_serves(survivor)

    def test_four_of_seven_are_no_majority_until_a_third_voter_starts(self):
        self.form(7)
        self.stop_all()
        back = [*self.others, *self.voters[:2]]
        for node in back:
            node.start()
        for node in back:
            self.assert_remembers(node, heard=back)
        with back[0].connect() as listener:
            listener.call("SUBSCRIBE", "news")
            wait_until(lambda: back[1].call("PUBLISH", "news", "hello") is not None
                       and self.published_to(back[0]), 10, "a message crosses the bus")
        self.voters[2].start()
        for node in [*back, self.voters[2]]:
            self.assert_serves(node)

    @staticmethod
    def published_to(node):
        return int(node.cluster_info().get("cluster_stats_messages_publish_received", 0)) > 0

    def test_a_non_voter_with_a_newer_map_wins_against_the_asked_voter(self):
        self.form(6)
        stale, witness = self.voters[0], self.others[0]
        stale.kill()
        source = self.voters[1]
        self.cluster.slotmesh("reshard", "--from", self.ids[source], "--to", self.ids[witness],
                              "--slots", 2000, "--yes", node=witness)
        self.voters.remove(stale)
        wait_until(lambda: self.cluster.owners(witness) != self.owners, 10, "the slots have moved")
        self.owners = self.cluster.owners(witness)
        self.stop_all()
        # The witness has replaced the stale voter meanwhile. Only its stored map is left.
        self.lose_ledger(witness)
        for node in (stale, witness):
            node.start()
        self.assertNotEqual(self.cluster.owners(stale), self.owners)
        self.recover(stale)
        for node in (stale, witness):
            self.assert_serves(node)
            self.assertEqual(self.cluster.owners(node), self.owners)

    def test_a_restarted_replica_can_replace_its_lost_primary_after_a_recovery(self):
        self.form(6, replicas=1)
        primaries = [self.cluster.node_of(port) for port in sorted(set(self.owners.values()))]
        replicas = {primary: self.cluster.replica_of(primary) for primary in primaries}
        for primary, replica in replicas.items():
            wait_until(lambda p=primary, r=replica: r.call("DBSIZE") == len(self.keys_of(p)), 10,
                       "the replica has all keys")
            replica.await_idle()
        self.stop_all()
        primary = primaries[0]
        survivor = replicas[primary]
        survivor.start()
        self.recover(survivor)
        # Its files may lack acknowledged writes, so the cluster does not promote it by itself.
        wait_until(lambda: survivor.call("CLUSTER", "FAILOVER", "FORCE", "ACCEPT-DATA-LOSS"), 20,
                   "the replica takes over")
        self.assert_serves(survivor, self.keys_of(primary))

    def test_a_node_without_its_ledger_says_so_and_joins_again(self):
        self.form(3)
        node = self.cluster.nodes[0]
        node.stop()  # A killed node may not have stored its newest map.
        self.stop_all()
        self.lose_ledger(node)
        node.start()
        self.assertIn("its ledger folder is missing", node.process.log())
        node.kill()
        node.start()
        self.assert_remembers(node)
        for other in self.cluster.nodes[1:]:
            other.start()
        for one in self.cluster.nodes:
            self.assert_serves(one)

    def test_stored_maps_recover_a_cluster_that_lost_all_ledgers(self):
        self.form(3)
        for node in self.cluster.nodes:
            node.stop()
            self.lose_ledger(node)
        self.cluster.start()
        self.assert_remembers(self.cluster.nodes[0], heard=self.cluster.nodes)
        self.recover(self.cluster.nodes[0])
        for node in self.cluster.nodes:
            self.assert_serves(node)

    def test_a_voter_without_a_stored_map_shows_the_map_of_its_ledger(self):
        """The first release stored no map, and a damaged one is ignored."""
        self.form(3)
        self.stop_all()
        node = self.cluster.nodes[1]
        with open(os.path.join(node.folder, "nodes.conf.map"), "wb") as file:
            file.write(b"damaged")
        node.start()
        self.assertIn("Cannot read the stored map", node.process.log())
        self.assert_remembers(node)

    def test_changes_without_a_majority_name_the_way_out(self):
        self.form(6, replicas=1)
        replica = next(node for node in self.cluster.nodes if node.port not in self.owners.values())
        for node in self.voters:
            if node is not replica:
                node.kill()
        # The first request arrives before the node has noticed the loss. The ledger alone would
        # answer each of them after 30 s, and without the advice.
        for words in (["FAILOVER", "TAKEOVER"], ["FAILOVER", "FORCE"]):
            with self.assertRaisesRegex(RespError, "^CLUSTERDOWN.*slotmesh recover-quorum"):
                replica.call("CLUSTER", *words)
        lost = next(node for node in self.voters if node.port not in self.owners.values()
                    and node is not replica)
        with self.assertRaisesRegex(RespError, "^CLUSTERDOWN.*slotmesh recover-quorum"):
            replica.call("CLUSTER", "FORGET", self.ids[lost])
        replica.kill()
        replica.start()
        for words in (["FAILOVER", "TAKEOVER"], ["FORGET", self.ids[lost]]):
            with self.assertRaisesRegex(RespError, "^CLUSTERDOWN.*slotmesh recover-quorum"):
                replica.call("CLUSTER", *words)


if __name__ == "__main__":
    unittest.main()
