"""Shards that are lost for good, primaries that restart empty, and changes while a node is down."""

import json
import os
import shutil

from harness.cluster import Cluster
from harness.on_call import await_reported_keys
from harness.resp import RespError
from harness.slot_moves import begin_move
from harness.slots import SLOT_COUNT, hash_slot, tag_of_each_slot
from harness.suite import E2eTest, slotmesh_only
from harness.waits import node_timeout, retry_unless, wait_until

SECONDS = 20
KEYS = 25
TAGS = tag_of_each_slot()


class ShardsTest(E2eTest):
    def form(self, size, replicas=0, options=None):
        """Returns the primaries of a new cluster. Each has KEYS keys in its first slot."""
        options = {"cluster-node-timeout": node_timeout(1000), **(options or {})}
        self.cluster = Cluster(self.settings, self.path(self._testMethodName), size, options)
        self.form_cluster(self.cluster, replicas)
        self.first_slots = {}
        for slot, port in sorted(self.cluster.owners().items()):
            self.first_slots.setdefault(self.cluster.node_of(port), slot)
        for node in self.first_slots:
            for i in range(KEYS):
                self.write(node, self.key(node, i))
            if replicas:
                replica = self.cluster.replica_of(node)
                wait_until(lambda r=replica: r.call("DBSIZE") == KEYS, SECONDS, "it has a copy")
            await_reported_keys(self.cluster.nodes[0], node, KEYS)
        return list(self.first_slots)

    def key(self, primary, number=0):
        return f"{{{TAGS[self.first_slots[primary]]}}}:{number}"

    def write(self, node, key):
        wait_until(lambda: node.call("SET", key, "1") == "OK", SECONDS, f"{node} takes {key}")

    def running(self):
        return [node for node in self.cluster.nodes if node.is_running()]

    def slotmesh(self, *words, node=None):
        return self.cluster.slotmesh(*words, node=node or self.running()[0])

    def row(self, node):
        status = json.loads(self.slotmesh("status", "-o", "json"))
        rows = {row["address"]: row for row in status["nodes"]}
        retry_unless(node.address in rows, rows)
        return rows[node.address]

    def lose(self, *nodes):
        """Kills the nodes, and waits until all others have marked them as failed."""
        ids = {node.node_id() for node in nodes}
        for node in nodes:
            node.kill()

        def failed(observer):
            lines = map(str.split, observer.call("CLUSTER", "NODES").decode().splitlines())
            return {words[0] for words in lines if "fail" in words[2].split(",")}

        wait_until(lambda: all(ids <= failed(node) for node in self.running()), SECONDS,
                   f"{nodes} have failed")

    def assert_healthy(self, keys):
        """The running nodes are the whole cluster, and their primaries hold so many keys."""
        nodes = self.running()
        self.cluster.wait_healthy(nodes=nodes)
        wait_until(lambda: {node.cluster_info()["cluster_known_nodes"] for node in nodes}
                   == {str(len(nodes))}, SECONDS, "no other member is left")
        primaries = [self.cluster.node_of(p) for p in set(self.cluster.owners(nodes[0]).values())]
        self.assertEqual(sum(node.call("DBSIZE") for node in primaries), keys)

    def await_log(self, node, text):
        wait_until(lambda: text in node.process.log(), SECONDS, f"{node} logs {text!r}")


@slotmesh_only("giving up a shard is a command of its own")
class LostShardTest(ShardsTest):
    def test_a_primary_without_a_replica_is_given_up_and_does_not_serve_again(self):
        options = {"appendonly": "yes", "cluster-require-full-coverage": "no"}
        first, _, lost = self.form(3, options=options)
        lost_id = lost.node_id()
        with self.assertRaisesRegex(RespError, "is not marked as failed"):
            first.call("CLUSTER", "FORGET", lost_id, "ACCEPT-DATA-LOSS")
        self.lose(lost)
        with self.assertRaisesRegex(RespError, "add ACCEPT-DATA-LOSS"):
            first.call("CLUSTER", "FORGET", lost_id)
        with self.assertRaisesRegex(AssertionError, f"{KEYS} keys in .* --accept-data-loss"):
            self.slotmesh("remove-node", lost.address)
        removal = self.slotmesh("remove-node", lost.address, "--accept-data-loss")
        self.assertIn(f"{KEYS} keys", removal)
        self.assert_healthy(2 * KEYS)
        heir = self.cluster.node_of(self.cluster.owners(first)[hash_slot(self.key(lost))])
        self.write(heir, self.key(lost))

        lost.options["key-load-delay"] = "100000"  # It learns of its removal while it loads.
        lost.start()
        self.await_log(lost, "which it does not serve")
        with self.assertRaisesRegex(RespError, "^CLUSTERDOWN"):
            lost.call("SET", self.key(lost), "2")

    def test_a_primary_is_given_up_before_its_failure_is_detected(self):
        lost = self.form(3)[2]
        lost.kill()
        self.slotmesh("remove-node", lost.address, "--accept-data-loss")
        self.assert_healthy(2 * KEYS)

    def test_forget_frees_the_slots_and_rebalance_assigns_them(self):
        first, _, lost = self.form(3)
        lost_id, count = lost.node_id(), len(self.cluster.slots_of(lost))
        self.lose(lost)
        for _ in range(2):
            self.assertEqual(first.call("CLUSTER", "FORGET", lost_id, "ACCEPT-DATA-LOSS"), "OK")
        self.assertEqual(first.cluster_info()["cluster_slots_assigned"], str(SLOT_COUNT - count))
        self.assertIn("(no owner)", self.slotmesh("rebalance", "--dry-run", node=first))
        self.assertIn(f"assigned {count} slots", self.slotmesh("rebalance", node=first))
        self.assert_healthy(2 * KEYS)

    def test_rebalance_returns_a_slot_without_an_owner_to_the_node_with_its_keys(self):
        first, second, third = self.form(3)
        self.cluster.reshard(first, third, 50)
        third.call("CLUSTER", "DELSLOTS", self.first_slots[third])
        wait_until(lambda: second.cluster_info()["cluster_state"] == "fail", SECONDS, "it knows")
        self.slotmesh("rebalance", node=second)
        self.assert_healthy(3 * KEYS)
        self.assertEqual(third.call("GET", self.key(third)), b"1")

    def test_a_whole_shard_a_dead_replica_and_a_dead_former_primary_are_removed(self):
        first, second, third = self.form(6, replicas=1)
        replicas = [self.cluster.replica_of(node) for node in (first, second, third)]
        self.lose(third, replicas[2])
        self.assertIn(replicas[2].address,
                      self.slotmesh("remove-node", third.address, "--accept-data-loss"))
        self.assert_healthy(2 * KEYS)
        # Of four members, three vote. One of the next two is therefore a voter.
        for dead in (replicas[1], first):
            self.await_three_voters()
            self.lose(dead)
            self.cluster.wait_healthy(nodes=self.running())
            self.slotmesh("remove-node", dead.address)
            self.assert_healthy(2 * KEYS)

    def await_three_voters(self):
        wait_until(lambda: sum(self.row(node)["voter"] for node in self.running()) == 3, SECONDS,
                   "three running nodes vote")

    def test_two_dead_shards_with_open_slots_go_one_after_the_other(self):
        first, second, _, source, target = self.form(5, options={"enable-debug-command": "yes"})
        for giver, taker in ((source, first), (second, target)):
            slot = self.first_slots[giver]
            taker.call("CLUSTER", "SETSLOT", slot, "IMPORTING", giver.node_id())
            giver.call("CLUSTER", "SETSLOT", slot, "MIGRATING", taker.node_id())
            giver.call("MIGRATE", taker.host, taker.port, self.key(giver), 0, 10000)
        source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
        begin_move(self.first_slots[source] + 1, source, first)
        self.lose(source, target)
        for dead in (source, target):
            self.slotmesh("remove-node", dead.address, "--accept-data-loss")
        self.assert_healthy(3 * KEYS)  # One key has arrived from a dead shard, and one has left.
        self.assertEqual(first.call("GET", self.key(source)), b"1")
        self.assertIsNone(second.call("GET", self.key(second)))
        self.assertNotIn(b"[", first.call("CLUSTER", "NODES") + second.call("CLUSTER", "NODES"))

    def test_rebalance_leaves_out_a_dead_primary_and_counts_what_it_moves(self):
        first, second, third, dead = self.form(4)
        count = len(self.cluster.slots_of(dead))
        self.lose(dead)
        with self.assertRaisesRegex(AssertionError, "is down"):
            self.slotmesh("reshard", "--to", dead.address, "--slots", 5, "--yes")
        # The asked node takes no part in the moves.
        weights = f"{first.address}=1,{second.address}=0,{third.address}=2"
        output = self.slotmesh("rebalance", "--weight", weights, "-o", "json", node=first)
        self.assertIn(f"{dead.address} is down: it is left out", output)
        result = json.loads(output[output.index("{"):])  # Progress lines come first.
        self.assertEqual(result["keys"], KEYS)
        self.assertGreater(result["bytes"], 0)
        self.cluster.wait_agreed([first, second, third])
        self.assertEqual(third.call("DBSIZE"), 2 * KEYS)
        self.assertEqual(len(self.cluster.slots_of(dead)), count)


@slotmesh_only("a restarted primary of Redis serves empty at once")
class EmptyRestartTest(ShardsTest):
    def shard(self, options=None):
        """A primary with all slots and its replica, beside an empty primary that only votes."""
        primary, = self.form(3, replicas=1, options=options)
        replica, voter = (node for node in self.cluster.nodes if node is not primary)
        wait_until(lambda: voter.call("CLUSTER", "REPLICATE", "NO", "ONE") == "OK", SECONDS,
                   "the second replica leaves the shard")
        return primary, replica

    def test_a_primary_without_a_replica_serves_again_at_once(self):
        primaries = self.form(3)
        with self.assertRaisesRegex(AssertionError, f"{KEYS} keys.*--accept-data-loss"):
            self.slotmesh("rolling-restart", "--allow-gaps")
        primaries[1].kill()
        primaries[1].start()
        self.write(primaries[1], self.key(primaries[1]))
        self.assert_healthy(2 * KEYS + 1)

    def test_a_primary_waits_until_its_replica_has_restarted_too(self):
        for safety in ("async", "synced"):
            with self.subTest(safety):
                primary, replica = self.shard({"write-safety": safety, "min-in-sync": "1"})
                self.restart_without(primary, replica)
                replica.start()
                self.write(primary, self.key(primary))
                self.assert_healthy(1)
                self.doCleanups()

    def restart_without(self, primary, replica):
        replica.kill()
        primary.kill()
        primary.start()
        self.await_log(primary, f"slotmesh remove-node {replica.address}")
        with self.assertRaisesRegex(RespError, "^CLUSTERDOWN"):
            primary.call("GET", self.key(primary))

    def remove_dead(self, replica):
        """Until the replica is marked as failed, its removal needs consent to a loss."""
        wait_until(lambda: self.row(replica)["health"] == "failed", SECONDS, "it has failed")
        self.slotmesh("remove-node", replica.address)

    def test_a_primary_serves_once_its_dead_replica_is_removed(self):
        primary, replica = self.shard()
        self.restart_without(primary, replica)
        self.remove_dead(replica)
        self.write(primary, self.key(primary))
        self.assert_healthy(1)

    def test_a_replica_that_returns_with_files_takes_over(self):
        primary, replica = self.shard()
        replica.call("SAVE")
        self.restart_without(primary, replica)
        replica.start()
        self.write(replica, self.key(primary))
        self.assert_healthy(KEYS)
        wait_until(lambda: primary.call("DBSIZE") == KEYS, SECONDS, "the old primary copies it")

    def lose_files(self, primary, replica):
        """Restarts both. Only the replica finds its append-only file."""
        replica.await_idle()
        replica.stop()
        primary.stop()
        shutil.rmtree(os.path.join(primary.folder, "appendonlydir"))
        primary.start()
        replica.start()
        wait_until(lambda: self.row(replica)["health"] == "online", SECONDS, "both are back")

    def assert_refusal_counts_keys(self, *words, node=None):
        """Each attempt must be refused. The count comes by gossip, so early refusals lack it."""
        refusals = []

        def has_count():
            try:
                self.slotmesh(*words, node=node)
            except AssertionError as error:
                refusals.append(str(error))
                return f"{KEYS} keys" in refusals[-1]
            refusals.append("it was not refused")
            return True

        wait_until(has_count, SECONDS, "the refusal counts the replica's keys")
        self.assertRegex(refusals[-1], f"{KEYS} keys.*--accept-data-loss")

    def test_accept_empty_hands_the_shard_to_a_replica_with_keys(self):
        primary, replica = self.shard({"appendonly": "yes"})
        self.lose_files(primary, replica)
        self.assertIn("has taken over", self.slotmesh("accept-empty", node=primary))
        self.assert_healthy(KEYS)

    def test_accept_empty_does_not_wipe_a_replica_that_only_an_operator_may_promote(self):
        primary, replica = self.shard({"appendonly": "yes", "cluster-replica-no-failover": "yes"})
        self.lose_files(primary, replica)
        self.assert_refusal_counts_keys("accept-empty", node=primary)
        self.assert_refusal_counts_keys("remove-node", replica.address)
        # The tool refuses once gossip shows the copy as outdated. Until then, the node does.
        consent = "(--accept-data-loss=recent-writes|ACCEPT-DATA-LOSS)"
        with self.assertRaisesRegex(AssertionError, f"{KEYS} keys.*{consent}"):
            self.slotmesh("failover", replica.address, "--force")
        self.slotmesh("failover", replica.address, "--force", "--accept-data-loss")
        self.assert_healthy(KEYS)

    def test_a_primary_whose_files_are_missing_waits_for_the_operator(self):
        _, keeper, cache = self.form(3, options={"appendonly": "yes"})
        for node in (keeper, cache):
            node.stop()
            shutil.rmtree(os.path.join(node.folder, "appendonlydir"))
        cache.options["appendonly"] = "no"
        keeper.start()
        cache.start()
        self.await_log(cache, "slots empty")
        with self.assertRaisesRegex(RespError, "^CLUSTERDOWN"):
            keeper.call("GET", self.key(keeper))
        self.assertNotIn("slots empty", keeper.process.log())
        self.slotmesh("accept-empty", node=keeper)
        self.assert_healthy(KEYS)

    def test_a_synced_primary_resumes_from_its_files_once_its_dead_replica_is_removed(self):
        options = {"appendonly": "yes", "write-safety": "synced", "min-in-sync": "1"}
        primary, replica = self.shard(options)
        wait_until(lambda: primary.info("replication").get("in_sync_copies") == "2", SECONDS,
                   "the replica is in sync")
        primary.process.pause()
        replica.kill()
        primary.kill()
        primary.start()
        self.await_log(primary, "waits for a replica that was in sync")
        self.remove_dead(replica)
        self.assert_healthy(KEYS)
