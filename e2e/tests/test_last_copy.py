"""No command of an operator destroys a shard's best copy without consent (SAFETY 61 and 62)."""

import functools
import os
import subprocess
import threading

from harness.cluster import Cluster
from harness.on_call import commands_to_bring_back
from harness.outages import PERSISTENT, OutageTest
from harness.process import attempt, check_exit
from harness.resp import RespError
from harness.slots import SLOT_COUNT, hash_slot
from harness.suite import slotmesh_only
from harness.waits import PATIENCE, node_timeout, wait_until

SYNCED = {**PERSISTENT, "write-safety": "synced", "min-in-sync": 1}
# The others then take a killed member for alive during a whole command.
UNNOTICED = {"cluster-node-timeout": node_timeout(6000)}
SECONDS = 20


class CopiesTest(OutageTest):
    """Three shards with a replica each. The tests break the shard of `self.primary`."""

    def begin(self, **options):
        fixed_roles = {"cluster-allow-replica-migration": "no", "cluster-voters": 5}
        self.primary, self.other, self.third = self.form(1, **fixed_roles, **options)
        self.replica = self.cluster.replica_of(self.primary)
        self.keys = self.primary.call("DBSIZE")

    def tool(self, *words, node=None):
        return attempt(self.settings.cli_binary, *words, "--node", (node or self.other).address)

    def succeed(self, *words, node=None):
        code, output = self.tool(*words, node=node)
        check_exit(words, code, output)
        return output

    def assert_refused(self, text, *words, node=None):
        """The command and its dry run both refuse, with `text` in their message."""
        for more in (["--dry-run"], []):
            code, output = self.tool(*words, *more, node=node)
            self.assertNotEqual(code, 0, output)
            self.assertIn(text, output)

    def add_replica(self, primary):
        node = self.make_node(**self.options)
        node.start()
        self.succeed("add-node", node.address, "--replica-of", primary.address)
        return node

    def await_log(self, node, text):
        wait_until(lambda: text in node.process.log(), SECONDS, f"{node} logs {text!r}")

    def break_link(self, replica):
        replica.call("CONFIG", "SET", "masterauth", "wrong")
        replica.call("CLIENT", "KILL", "TYPE", "master")


@slotmesh_only("Valkey discards a replica's copy without asking for another")
class RetainedCopyTest(CopiesTest):
    def test_a_forgotten_replica_keeps_the_last_copy_and_check_brings_it_back(self):
        self.begin(**SYNCED, **UNNOTICED)
        replica_id = self.replica.node_id()
        self.primary.kill()
        wait_until(lambda: self.other.call("CLUSTER", "FORGET", replica_id), SECONDS, "it leaves")
        self.await_log(self.replica, "retains its copy")
        self.assertEqual(self.replica.call("DBSIZE"), self.keys)

        dead = self.operator.await_state(self.other, "shard-down", command=True)
        self.assertIn("retains its copy", dead["safe_step"])
        kept = self.operator.await_state(self.replica, "copy-retained", first=True, command=True)
        self.assertIn("slotmesh events", dead["safe_step"])
        self.assertIn(f"{self.replica.address} left", self.succeed("events"))
        self.operator.type_command(kept["command"])
        self.operator.type_command(dead["command"])

        key = self.key_of(self.primary)
        self.cluster.wait_healthy(nodes=[self.other, self.third])
        owner = self.cluster.node_of(self.cluster.owners(self.other)[hash_slot(key)])
        wait_until(lambda: owner.call("SET", key, "newer"), SECONDS, "the key is written again")
        self.bring_back(kept)
        self.assertEqual(owner.call("SET", key, key, "GET"), b"newer")
        self.replica.kill()
        self.assert_healthy()

    def test_the_advice_also_brings_back_a_whole_database(self):
        self.begin(**SYNCED, **UNNOTICED)
        self.succeed("database", "create", 0, "--on", self.primary.address)
        with self.primary.connect() as connection:
            connection.call("SERVERBACKUP", "SELECT", SLOT_COUNT)
            connection.call("SET", "whole", "kept")
        replica_id = self.replica.node_id()
        self.primary.kill()
        wait_until(lambda: self.other.call("CLUSTER", "FORGET", replica_id), SECONDS, "it leaves")
        dead = self.operator.await_state(self.other, "shard-down", command=True)
        kept = self.operator.await_state(self.replica, "copy-retained", first=True, command=True)
        self.operator.type_command(kept["command"])
        self.operator.type_command(dead["command"])
        self.assertIn(f"Restored {self.keys + 1} keys", self.bring_back(kept))

    def bring_back(self, finding):
        folder = os.path.join(self.home, "retained")
        commands = commands_to_bring_back(finding, folder, self.other)
        return "".join(map(self.operator.type_command, commands))

    def test_a_removed_replica_drops_its_copy_once_the_primary_has_confirmed_its_own(self):
        self.begin(**UNNOTICED, **{"cluster-secret": "the-first-secret"})
        self.succeed("secret", "rotate")
        replica_id = self.replica.node_id()
        self.primary.process.pause()
        wait_until(lambda: self.other.call("CLUSTER", "FORGET", replica_id), SECONDS, "it leaves")
        wait_until(lambda: self.replica.cluster_info()["cluster_known_nodes"] == "1", SECONDS,
                   "it has learned of its removal")
        self.assertEqual(self.replica.call("DBSIZE"), self.keys)
        self.primary.process.resume()
        wait_until(lambda: self.replica.call("DBSIZE") == 0, SECONDS, "it has dropped its copy")

    def test_a_reset_as_of_redis_cli_del_node_keeps_the_last_copy(self):
        self.begin(**UNNOTICED)
        self.primary.kill()
        with self.assertRaisesRegex(RespError, "retains its copy"):
            self.replica.call("CLUSTER", "RESET", "SOFT")
        self.assertEqual(self.replica.call("DBSIZE"), self.keys)

    def test_a_removed_replica_can_be_added_again_at_once(self):
        self.begin()
        for _ in range(3):
            self.succeed("remove-node", self.replica.address)
            self.succeed("add-node", self.replica.address, "--replica-of", self.primary.address)

    def move_replica_from_killed_primary(self):
        self.primary.kill()
        wait_until(functools.partial(self.replica.call, "CLUSTER", "REPLICATE",
                                     self.other.node_id()), SECONDS, "it follows another primary")
        self.await_log(self.replica, "retains its copy")

    def test_a_moved_replica_keeps_the_last_copy_through_a_restart_and_returns(self):
        self.begin(**SYNCED, **UNNOTICED)
        self.move_replica_from_killed_primary()
        self.replica.kill()
        self.replica.start()
        self.operator.await_state(self.other, "copy-retained")
        self.assertIn(f"keys={self.keys},", self.replica.info("keyspace")["db0"])
        self.operator.await_state(self.other, "shard-down")
        self.assert_refused("--accept-data-loss=last-copy", "remove-node", self.primary.address,
                            "--accept-data-loss=dead-shard")
        for state in ("shard-down", "failover-pending"):
            self.assertNotIn("remove-node", self.operator.follow(self.other, state)["command"])
        self.operator.follow(self.other, "node-down")
        self.add_advised_replica(self.other)
        self.assert_healthy()

    def test_a_retained_copy_yields_only_to_consent_after_its_primary_has_restarted(self):
        self.begin(**SYNCED, **UNNOTICED)
        self.move_replica_from_killed_primary()
        self.primary.start()
        self.cluster.wait_healthy()
        finding = self.operator.await_state(self.other, "copy-retained", command=True)
        self.assertIn("--accept-data-loss=last-copy", finding["command"])
        self.operator.type_command(finding["command"])
        self.assertEqual(self.replica.call("DBSIZE"), self.other.call("DBSIZE"))


@slotmesh_only("the tool's guards")
class GuardTest(CopiesTest):
    def test_a_stale_replica_does_not_stand_in_for_the_current_one(self):
        self.begin(**SYNCED, **UNNOTICED)
        stale = self.add_replica(self.primary)
        self.break_link(stale)
        self.primary.call("SET", self.key_of(self.primary), self.key_of(self.primary))
        self.primary.kill()
        advice = "--accept-data-loss=last-copy"
        self.assert_refused(advice, "remove-node", self.replica.address, "--role", "replica",
                            "--accept-data-loss=evictions,backup-gap")
        self.assert_refused(advice, "add-node", self.replica.address,
                            "--replica-of", self.other.address)
        wait_until(lambda: self.replica.call("ROLE")[0] == b"master", SECONDS, "it takes over")
        self.assertEqual(self.replica.call("DBSIZE"), self.keys)
        self.assert_refused("is primary, and not replica", "remove-node", self.replica.address,
                            "--role", "replica", node=self.replica)

    def test_of_two_restarted_replicas_the_newer_one_is_named_although_it_has_fewer_keys(self):
        self.begin(**PERSISTENT)
        older, newer = self.replica, self.add_replica(self.primary)
        older.stop()
        self.primary.call("FLUSHALL")
        kept = next(key for key in map(str, range(100))
                    if self.cluster.owners()[hash_slot(key)] == self.primary.port)
        self.primary.call("SET", kept, 1)
        wait_until(lambda: newer.call("DBSIZE") == 1, SECONDS, "it has the last write")
        newer.stop()
        self.primary.kill()
        for replica in (older, newer):
            replica.start()
        wait_until(lambda: f"would replace that of {older.address}" in self.tool("check")[1],
                   SECONDS, "check advises the newer one")
        self.assert_refused(f"failover {newer.address}", "remove-node", self.primary.address)
        forced = ("--force", "--accept-data-loss=recent-writes")
        wait_until(lambda: self.tool("failover", older.address, *forced, "--dry-run")[0] != 0,
                   SECONDS, "the older one has heard of the newer one")
        self.assert_refused(f"the newer copy of {newer.address}", "failover", older.address,
                            *forced)
        self.assert_refused(forced[1], "failover", newer.address, "--force")
        self.succeed("failover", self.primary.address, *forced)
        self.assertEqual(newer.call("ROLE")[0], b"master")

    def test_two_operators_cannot_remove_both_copies_of_a_killed_primary(self):
        self.begin(**SYNCED, **UNNOTICED)
        second = self.add_replica(self.primary)
        self.primary.kill()
        removals = [threading.Thread(target=self.tool, kwargs={"node": asked},
                                     args=("remove-node", node.address))
                    for node, asked in ((self.replica, self.other), (second, self.third))]
        for step in (threading.Thread.start, threading.Thread.join):
            for removal in removals:
                step(removal)
        owner = wait_until(lambda: [node for node in (self.replica, second)
                                    if node.port in self.cluster.owners(self.other).values()],
                           SECONDS, "a replica has stayed, and takes over")[0]
        self.assertEqual(owner.call("DBSIZE"), self.keys)

    def test_a_dry_run_of_a_role_change_meets_the_guard(self):
        # Both runs must end before the killed members are even suspected.
        self.begin(**{"cluster-node-timeout": node_timeout(15000)})
        moved = self.cluster.replica_of(self.other)
        self.succeed("add-node", moved.address, "--replica-of", self.primary.address)
        plan = self.succeed("rebalance", "--roles", "--dry-run")
        staying = moved if f"make {self.replica.address} " in plan else self.replica
        self.primary.kill()
        staying.kill()
        self.assert_refused("may have the only copy", "rebalance", "--roles")

    def test_an_empty_primary_waits_for_its_absent_replica(self):
        self.begin(**SYNCED)
        self.assertIn("nothing to do", self.succeed("accept-empty", self.primary.address))
        self.replica.kill()
        self.lose_data_files(self.primary)
        self.operator.await_state(self.other, "data-missing")
        self.assert_refused(f"the replica {self.replica.address} is down",
                            "accept-empty", self.primary.address)
        self.replica.start()
        self.operator.follow(self.other, "failover-pending")
        self.assert_healthy()

    def test_a_failover_over_a_broken_link_names_the_link_and_the_loss(self):
        self.begin()
        self.break_link(self.replica)
        self.primary.call("SET", self.key_of(self.primary), "new")
        step_down = ("failover", self.primary.address, "--step-down")
        self.assert_refused("has no link to it", *step_down)
        self.assert_refused("--accept-data-loss=recent-writes", *step_down, "--force")
        self.assertIn("warning: ",
                      self.succeed(*step_down, "--force", "--accept-data-loss=recent-writes"))

    def test_a_failed_restart_leaves_the_replica_able_to_take_over(self):
        self.begin(**SYNCED)
        code, output = self.tool("rolling-restart", "--command", "exit 255")
        self.assertNotEqual(code, 0, output)
        primary = next(node for node in (self.primary, self.other, self.third)
                       if f"restarting {self.cluster.replica_of(node).address}" in output)
        # An excuse that nobody withdraws lasts for 30 s.
        wait_until(lambda: primary.info("replication").get("in_sync_copies") == "2", 20 / PATIENCE,
                   "the replica is back in the set")

    def test_the_keys_of_a_former_shard_are_no_copy(self):
        self.begin(**SYNCED)
        moved = self.cluster.replica_of(self.third)
        self.succeed("remove-node", self.replica.address)
        self.replica.kill()
        self.primary.call("CONFIG", "SET", "repl-diskless-sync-delay", 600)
        moved.call("CLUSTER", "REPLICATE", self.primary.node_id())
        self.primary.kill()
        self.operator.follow(self.other, "shard-down")
        self.assert_healthy(lost=(self.primary,))


@slotmesh_only("Valkey has no claim on the layout")
class LayoutClaimTest(CopiesTest):
    def begin_slow_change(self):
        """Lets `self.third` wait for a full sync that is not going to begin."""
        self.begin()
        self.primary.call("CONFIG", "SET", "repl-diskless-sync-delay", 600)
        new = self.make_node(**self.options)
        new.start()
        change = subprocess.Popen(
            [self.settings.cli_binary, "add-node", new.address, "--replica-of",
             self.primary.address, "--node", self.third.address],
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(change.wait)
        self.addCleanup(change.kill)
        wait_until(lambda: new.call("ROLE")[0] == b"slave", SECONDS, "the change has begun")
        self.reshard = ("reshard", "--from", self.other.address, "--to", self.primary.address,
                        "--slots", 1, "--yes")
        self.assert_refused(f"{self.third.address} is already changing the cluster: "
                            f"slotmesh add-node {new.address}", *self.reshard)

    def test_a_claim_blocks_no_recovery_and_ends_with_its_holder(self):
        self.begin_slow_change()
        lost = self.cluster.replica_of(self.other)
        self.succeed("failover", lost.address, "--promote")
        self.succeed("failover", lost.address, "--step-down")
        lost.kill()
        self.operator.type_command(self.operator.await_state(self.other, "node-down")["command"])
        self.third.kill()
        wait_until(lambda: self.succeed(*self.reshard), SECONDS, "another change runs")

    def test_two_moves_that_fit_only_alone_evict_nothing(self):
        nodes = [self.make_node(**{"maxmemory-policy": "allkeys-lru"}) for _ in range(3)]
        cluster = Cluster.of(self.settings, nodes)
        cluster.start()
        cluster.form()
        *sources, target = nodes
        for source, tag in zip(sources, ("b", "c"), strict=True):  # Slots 3300 and 7365.
            source.call("DEBUG", "POPULATE", 4000, f"{{{tag}}}", 2500)
        target.call("CONFIG", "SET", "maxmemory", int(target.info()["used_memory"]) + 18_000_000)
        codes = []

        def move(source, slot):
            codes.append(self.tool("reshard", "--slot-range", slot, "--to", target.address, "--yes",
                                   node=source)[0])

        moves = [threading.Thread(target=move, args=pair)
                 for pair in zip(sources, (3300, 7365), strict=True)]
        for step in (threading.Thread.start, threading.Thread.join):
            for one in moves:
                step(one)
        self.assertEqual(codes.count(0), 1)
        self.assertEqual(target.info("stats")["evicted_keys"], "0")
