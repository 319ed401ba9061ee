"""A cluster at two sites behaves as docs/operating/sites.md says."""

import contextlib
import os
import random
import signal
import subprocess
import time
from pathlib import Path

from harness import network
from harness.process import complete, die_with_parent
from harness.resp import Connection
from harness.shard_writers import ShardWriters
from harness.sites import FORCE, SECONDS, Sites
from harness.slot_moves import await_move, begin_move
from harness.slots import tag_of_each_slot
from harness.suite import E2eTest, slotmesh_only
from harness.waits import PATIENCE, node_timeout, wait_until

NEAR_MS = 2
FAR_MS = 80
SINGLE_PORT = 6379
TO_B = ("failover", "--to-zone", "b1,b2,b3")


class SitesTest(E2eTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        network.join()
        cls.tags = tag_of_each_slot()

    def lay_out(self, round_trip_ms, options, secure=False):
        stack = self.enterContext(contextlib.ExitStack())
        if round_trip_ms == FAR_MS:
            options = {"cluster-node-timeout": node_timeout(3000), **options}
        self.sites = Sites(stack, self.settings, self.path(self._testMethodName), round_trip_ms,
                           options, secure)
        return self.sites

    def fill(self, primary, keys=100):
        """Writes keys of 10 kB to a slot that all replicas then have, and returns that slot."""
        slot = self.sites.cluster.slots_of(primary)[-1]
        tag = self.tags[slot]
        value = random.randbytes(10000)
        replicas = int(primary.info("replication")["connected_slaves"])
        with primary.connect() as client:
            client.pipeline([("SET", f"{{{tag}}}{i}", value) for i in range(keys)])
            client.call("WAIT", replicas, 0)
        return slot

    def keys_at(self, site, slot):
        """Counts the keys that fill() has written."""
        pattern = f"{{{self.tags[slot]}}}[0-9]*"
        return sum(len(node.call("KEYS", pattern)) for node in self.sites.primaries(site))

    def assert_active(self, site):
        self.assertEqual(len(self.sites.primaries(site)), 3)
        for node in self.sites.nodes:
            if node.is_running():
                self.assertEqual(node.is_standby(), node not in self.sites.at(site), node)

    def assert_fails(self, code, text, *words, via="a"):
        got, output = self.sites.attempt(*words, via=via)
        self.assertIn(text, output)
        self.assertEqual(got, code, output)

    def kill_tool_after(self, text, *words):
        command = map(str, self.sites.command(*words, via="b"))
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True,
                              preexec_fn=die_with_parent) as tool:
            self.assertTrue(any(text in line for line in tool.stdout))
            tool.kill()
        self.assertIn(tool.returncode, (0, -signal.SIGKILL))


@slotmesh_only("its command line")
class SlowLinkTest(SitesTest):
    def check_data_crosses_the_link(self, round_trip_ms):
        sites = self.lay_out(round_trip_ms, {"write-safety": "synced", "min-in-sync": 1})
        sites.form_with_standbys(copies_at_a=1)
        source, other, _ = sites.primaries("a")
        slot = self.fill(source, keys=500)
        library = Path(self.path("large.lua"))
        library.write_text("#!lua name=large\n"
                           f"local text = '{random.randbytes(500000).hex()}'\n"
                           "redis.register_function{function_name='size', flags={'no-writes'}, "
                           "callback=function() return #text end}\n")
        sites.json("functions", "load", library, via="b")
        late = sites.start("b1")
        sites.json("add-node", late.address, "--replica-of", source.address)
        sites.await_copies()
        self.assertEqual(late.call("DBSIZE"), 500)
        wait_until(lambda: all(node.call("FCALL_RO", "size", 0) == 1000000 for node in sites.nodes),
                   SECONDS, "all nodes have the library")

        target = sites.cluster.replica_of(other)
        sites.json("failover", target.address)
        sites.await_copies()
        begin_move(slot, source, target)
        move = await_move(source)
        self.assertEqual(move["state"], "success", move)
        wait_until(lambda: other.call("DBSIZE") == 500, SECONDS, "the moved keys are at both sites")

        with source.connect() as client:
            key = self.tags[slot - 1]
            begin = time.monotonic()
            client.call("SET", key, "synced")
            self.assertGreater(time.monotonic() - begin, 0.9 * round_trip_ms / 1000,
                               "a synced write waits for the other site")

    def test_a_full_sync_a_move_and_a_large_library_cross_2_ms(self):
        self.check_data_crosses_the_link(NEAR_MS)

    def test_a_full_sync_a_move_and_a_large_library_cross_80_ms(self):
        self.check_data_crosses_the_link(FAR_MS)


@slotmesh_only("its command line")
class SwitchTest(SitesTest):
    def test_far_sites_with_tls_switch_and_return_without_losing_a_write(self):
        sites = self.lay_out(FAR_MS, {"cluster-voters": 3}, secure=True)
        sites.form_with_standbys(copies_at_a=1)
        with ShardWriters(sites.nodes) as writers:
            for site in "ba":
                result = sites.switch_to(site)
                self.assertCountEqual(result["promoted"], [node.address for node in sites.at(site)])
                self.assertEqual((result["not_stored"], result["warnings"]), ({}, []))
                self.assert_active(site)
                self.assertEqual(sites.votes(via=site), 3 * site)
        self.assertEqual(writers.lost(), 0)

    def test_a_killed_switch_is_repeated_and_outlasts_restarts(self):
        sites = self.lay_out(NEAR_MS, {"write-safety": "synced", "single-port": SINGLE_PORT})
        sites.form_with_standbys(copies_at_a=1)
        with Connection(SINGLE_PORT, sites.at("a")[0].host) as client:
            client.call("SET", "whole", "kept")
        self.check_refusals_change_nothing()
        with ShardWriters(sites.nodes) as writers:
            self.kill_tool_after("is the primary", *TO_B)
            result = sites.switch_to("b")
        self.assertEqual(writers.lost(), 0)
        self.assertIn("standbys hold 2 of the 5 votes", result["warnings"][0])
        self.assert_active("b")
        with Connection(SINGLE_PORT, sites.at("b")[0].host) as client:
            self.assertEqual(client.call("GET", "whole"), b"kept")

        unwritable = sites.at("a")[1]
        Path(unwritable.folder, "node.conf").unlink()
        Path(unwritable.folder, "node.conf").mkdir()
        result = sites.switch_to("b")
        self.assertEqual((result["promoted"], [*result["not_stored"]]), ([], [unwritable.address]))
        for site in "ab":
            node = sites.at(site)[0]
            node.kill()
            node.start()
            self.assertEqual(node.is_standby(), site == "a")

    def check_refusals_change_nothing(self):
        self.sites.json("users", "set", "operator", "on", ">pw", "+@all", "-config|rewrite",
                        "-acl|setuser")
        self.assert_fails(4, "config|rewrite", *TO_B, "--user", "operator", "--password", "pw")
        self.assert_fails(2, "The zones are a1, a2, a3, b1, b2, b3", "failover", "--to-zone", "b4")
        self.assert_fails(1, "has no replica in b1,b2 ", "failover", "--to-zone", "b1,b2")
        self.assert_fails(1, "the old site still answers", *TO_B, *FORCE)
        self.assert_fails(2, "add --accept-data-loss", *TO_B, "--force")
        self.assert_fails(2, "add --yes", *TO_B, "--force", "--accept-data-loss")
        self.assert_fails(2, "either a member or --to-zone", *TO_B, self.sites.nodes[0].address)
        code, output = self.sites.attempt(*TO_B, "--dry-run")
        self.assertEqual((code, output.count("would promote"), output.count("would set")),
                         (0, 3, 6), output)
        self.assert_active("a")


@slotmesh_only("its command line")
class CutTest(SitesTest):
    def test_the_first_site_finishes_a_move_and_replaces_a_primary_during_a_cut(self):
        sites = self.lay_out(FAR_MS, {"cluster-voters": 3, "enable-debug-command": "yes"})
        sites.form_with_standbys(copies_at_a=2)
        wait_until(lambda: sites.votes() == "aaa", SECONDS, "site b has no vote")
        source, target, _ = sites.primaries("a")
        slot = self.fill(source)
        source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
        begin_move(slot, source, target)
        wait_until(lambda: sites.json("status")["migrations"], SECONDS, "the move shows")
        self.assert_fails(1, "slots are moving", *TO_B)
        sites.set_link(up=False)
        target.await_field("replication", "in_sync_copies", "2")
        source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 0)
        move = await_move(source)
        self.assertEqual(move["state"], "success", move)
        self.assert_fails(1, "the old site still answers", *TO_B, *FORCE, via="b")

        with ShardWriters(sites.at("a")):
            target.kill()
        self.assertEqual(self.keys_at("a", slot), 100)
        target.start()
        sites.set_link(up=True)
        sites.await_copies()
        sites.switch_to("b")
        self.assertEqual(self.keys_at("b", slot), 100)

    def test_near_sites_with_an_arbiter_survive_the_loss_of_either_one(self):
        sites = self.lay_out(NEAR_MS, {"write-safety": "synced", "min-in-sync": 1})
        for zone in "aaabbb":
            sites.start(zone)
        sites.form(replicas=1)
        sites.json("add-node", sites.start("c", {"arbiter": "yes"}).address)
        with ShardWriters(sites.nodes) as writers:
            for lost, left in ("ab", "ba"):
                sites.await_copies()
                wait_until(lambda: sites.votes() == "aabbc", SECONDS, "no site has a majority")
                for node in sites.at(lost):
                    node.kill()
                writers.await_writes()
                self.assertEqual(len(sites.primaries(left)), 3)
                sites.revive(lost)
        self.assertEqual(writers.lost(), 0)


@slotmesh_only("its command line")
class LostSiteTest(SitesTest):
    def test_a_site_without_votes_takes_over_late_and_the_old_one_returns(self):
        sites = self.lay_out(FAR_MS, {"cluster-voters": 3, "cluster-replica-validity-factor": 1,
                                      "repl-ping-replica-period": 1}, secure=True)
        sites.form_with_standbys(copies_at_a=1)
        wait_until(lambda: sites.votes(via="b") == "aaa", SECONDS, "site b has no vote")
        slot = self.fill(sites.primaries("a")[0])
        sites.lose("a")
        self.assert_fails(1, "add --force", *TO_B, via="b")
        wait_until(lambda: not any(row["replication_offset"] for row in
                                   sites.json("nodes", via="b")["nodes"]
                                   if row["zone"].startswith("b")),
                   SECONDS, "the copies are too old for an automatic failover")
        code, output = sites.attempt(*TO_B, *FORCE, "--dry-run", via="b")
        self.assertEqual((code, output.count("has had no link")), (0, 3), output)
        self.kill_tool_after("the quorum is recovered", *TO_B, *FORCE)
        result = sites.switch_to("b", *FORCE)
        self.assertCountEqual(result["not_stored"], [node.address for node in sites.at("a")])
        self.assert_active("b")
        self.assertEqual(self.keys_at("b", slot), 100)

        self.forget_ledgers("a")
        sites.revive("a")
        sites.await_copies()
        self.assertEqual(sites.switch_to("b")["not_stored"], {})
        self.assert_active("b")

    def forget_ledgers(self, site):
        for node in self.sites.at(site):
            for name in ("ledger", "nodes.conf.map"):
                Path(node.folder, name).rename(Path(node.folder, f"{name}.old"))

    def answer(self, line):
        """Runs the forced form on a terminal."""
        keyboard, terminal = os.openpty()
        for end in (keyboard, terminal):
            self.addCleanup(os.close, end)
        os.write(keyboard, f"{line}\n".encode())
        return complete(self.sites.command(*TO_B, "--force", "--accept-data-loss", via="b"),
                        stdin=terminal, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                        timeout=SECONDS * PATIENCE)

    def test_restarted_standbys_take_over_and_synced_writes_need_a_lower_minimum(self):
        sites = self.lay_out(NEAR_MS, {"write-safety": "synced", "appendonly": "yes",
                                       "single-port": SINGLE_PORT})
        sites.form_with_standbys(copies_at_a=1)
        with Connection(SINGLE_PORT, sites.at("a")[0].host) as client:
            client.call("SET", "whole", "kept")
        slots = [self.fill(primary) for primary in sites.primaries("a")]
        for node in sites.at("b"):
            node.await_idle()
        sites.lose("a")
        for node in sites.at("b"):
            node.stop()
            node.start()
        self.assertRegex(self.answer("n").stdout, "(?s)keys of unknown age.*nothing was changed")
        self.assertIn("the only voter", sites.attempt(*TO_B, *FORCE, "--dry-run", via="b")[1])
        self.assert_fails(1, "lower min-in-sync", *TO_B, *FORCE, via="b")
        for node in sites.at("b"):
            node.call("CONFIG", "SET", "min-in-sync", 1)
        self.assertIn("all shards serve from b1,b2,b3", self.answer("y").stdout)
        self.assertEqual([self.keys_at("b", slot) for slot in slots], [100] * 3)
        with Connection(SINGLE_PORT, sites.at("b")[0].host) as client:
            self.assertEqual(client.call("GETSET", "whole", "new"), b"kept")


@slotmesh_only("its ledger")
class RecoveryTest(SitesTest):
    def test_each_survivor_accepts_a_forced_failover_right_after_recover_quorum(self):
        sites = self.lay_out(NEAR_MS, {})
        sites.form_with_standbys(copies_at_a=1)
        wait_until(lambda: sites.votes(via="b") == "aaabb", SECONDS, "site b has two votes")
        clients = [self.enterContext(node.connect()) for node in sites.at("b")]
        for node in sites.at("a"):
            node.kill()
        wait_until(lambda: sites.json("recover-quorum", "--yes", via="b"), SECONDS, "a recovery")
        for client in clients:
            client.send("CLUSTER", "FAILOVER", "FORCE")
        self.assertEqual([client.read() for client in clients], ["OK"] * 3)
        self.assertEqual(len(sites.primaries("b")), 3)
