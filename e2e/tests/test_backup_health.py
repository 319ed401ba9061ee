"""A backup that cannot restore what it should says so, and loses nothing without a word."""

import contextlib
import os
import shutil
import time
from pathlib import Path

from harness.backups import QUICK, BackupTest, moment_text, seconds_of
from harness.disks import FaultyDisk
from harness.resp import RespError
from harness.shifted_clock import ShiftedClock
from harness.slot_moves import begin_move
from harness.slots import hash_slot
from harness.suite import slotmesh_only
from harness.waits import SLOWNESS, retry_unless, wait_until


def warning_of(node):
    return node.info("persistence").get("backup_warning", "")


@slotmesh_only("backups")
class BackupHealthTest(BackupTest):
    def test_a_share_that_returns_after_an_outage_gets_a_new_base(self):
        node, alone = self.adopt(self.standalone()), self.standalone()
        self.backup("start")
        os.rename(self.target, self.target + ".share")
        node.call("SET", "during", 1)
        self.checkpoint()
        node.process.pause()
        shutil.rmtree(self.target)
        os.rename(self.target + ".share", self.target)
        node.process.resume()
        node.call("SET", "after", 1)
        self.checkpoint()
        self.assertEqual(self.restore(alone)["restored"], 2)

    def test_a_deleted_segment_is_reported_and_a_repeated_start_waits_for_the_new_base(self):
        node, alone = self.adopt(self.standalone()), self.standalone()
        self.backup("start")
        node.call("SET", "key", 1)
        self.checkpoint()
        os.remove(self.segments()[2])
        self.backup("start")
        self.assertEqual(self.restore(alone)["restored"], 1)
        self.assertIn("a part of its log", warning_of(node))
        self.assertIn("backup-behind", self.tool("check"))
        bases = len(self.objects("shards/standalone/bases"))
        self.assertEqual(self.json("backup", "base")["bases"], 1)
        self.assertEqual(len(self.objects("shards/standalone/bases")), bases + 1)
        self.assertNotIn("backup-behind", self.tool("check"))
        self.json("backup", "base", node=alone, code=1)

    def test_the_loss_of_an_older_moment_is_reported(self):
        node = self.adopt(self.standalone())
        self.backup("start")
        self.json("backup", "base")
        os.remove(self.segments()[2])
        wait_until(lambda: "moments before" in warning_of(node), 20, "the node warns")
        self.assertEqual(self.verify("--deep", code=1)["compared"], 2)

    def test_a_retention_that_falls_unasked_deletes_nothing_until_it_is_confirmed(self):
        node = self.adopt(self.standalone({"backup-target": self.target, "backup-keep": 7_776_000}))
        node.await_field("persistence", "backup_state", "recording")
        node.stop()
        first = self.segments()[0]
        node.options.update({"backup-keep": 1, "backup-base-every": 1})
        node.start()
        wait_until(lambda: "falls from 90 days" in warning_of(node), 20, "the node warns")
        self.assertEqual(self.segments()[0], first)
        self.backup("start", "--keep", "1s")
        wait_until(lambda: not os.path.exists(first), 20, "the node prunes")

    def test_deleted_users_and_settings_are_stored_again(self):
        node, alone = self.adopt(self.standalone()), self.standalone()
        node.call("ACL", "SETUSER", "app")
        self.backup("start")
        os.rename(os.path.join(self.target, "config"), os.path.join(self.home, "away"))
        wait_until(lambda: self.objects("config"), 10, "the record is back")
        self.checkpoint()
        self.assertEqual(self.restore(alone)["users"], 1)

    def test_the_log_is_compressed(self):
        node = self.adopt(self.standalone())
        self.backup("start")
        node.call("SET", "key", "text " * 1_000_000)
        self.json("backup", "stop")
        self.assertLess(sum(map(os.path.getsize, self.segments())), 500_000)

    def test_a_primary_that_does_not_record_is_named(self):
        clock = ShiftedClock(os.path.join(self.home, "clock"))
        clock.shift(-600)
        for _ in range(2):
            self.make_node(QUICK).environment = clock.environment
        first, second = self.form(2)
        self.backup("start")
        second.call("CONFIG", "SET", "backup-target", "")
        second.await_field("persistence", "backup_state", "off")

        def is_named():
            return any(one["state"] == "backup-behind" and second.address in one["text"]
                       for one in self.all_findings(first))

        wait_until(is_named, 10, "check names the primary", pause=0.1)
        self.assertIsNone(self.json("status", node=first)["backup_age_seconds"])
        clock.shift(-300)

        def finds_gap():
            verdict = self.verify(code=1)
            retry_unless(verdict.get("faults"), verdict)
            return "no moment after" in verdict["faults"][0]

        wait_until(finds_gap, 10, "verify finds the later segments unusable", pause=0.1)

    def test_a_primary_with_a_repository_of_its_own_is_never_healthy(self):
        nodes = self.form(2, options=QUICK)
        self.backup("start")
        lead = min(nodes, key=lambda node: node.call("CLUSTER", "MYSHARDID"))
        lead.call("CONFIG", "SET", "backup-target", self.target + "-local")
        wait_until(lambda: "another shard" in lead.info("persistence").get("backup_error", ""), 30,
                   "it reports an error")
        self.assertIn("another shard", self.json("backup", "stop", code=1)["error"])

    def test_stop_changes_nothing_while_a_shard_is_down(self):
        first, _, third = self.form(3, options=QUICK)
        self.backup("start")
        third.kill()
        wait_until(lambda: "shard-down" in self.tool("check", code=None), 20, "the shard is down",
                   pause=0.1)
        self.json("backup", "stop", code=3)
        self.assertEqual(first.info("persistence")["backup_target"], self.target)
        self.json("backup", "stop", "--accept-data-loss")
        self.assertEqual(first.info("persistence")["backup_state"], "off")

    def test_verify_fails_without_a_part_that_a_restore_needs(self):
        self.form(2, options=QUICK)
        self.backup("start")
        self.json("backup", "stop")
        shard = min(Path(self.target).glob("shards/*"))
        for part, fault in ((shard, "no complete backup"), (shard / "log", "no complete backup"),
                            (Path(self.target, "config"), "no users")):
            away = part.rename(Path(self.home, "away"))
            self.assertIn(fault, self.verify(code=1)["faults"][0])
            away.rename(part)
        self.assertEqual(self.verify()["latest"], self.restore(self.standalone())["moment"])

    def test_the_retention_outlasts_a_stop_and_falls_only_with_a_warning(self):
        self.form(2, options=QUICK)
        self.backup("start", "--keep", "90d")
        self.json("backup", "stop")
        start = ("backup", "start", "--to", self.target)
        self.assertIn("kept for 90 days", self.tool(*start))
        self.assertIn("falls from 90 days to 6 minutes", self.tool(*start, "--keep", "6M"))


@slotmesh_only("backups")
class SilentRepositoryTest(BackupTest):
    def test_stop_refuses_while_the_repository_is_silent(self):
        node, alone = self.adopt(self.standalone()), self.standalone()
        node.stop()
        disk = FaultyDisk(os.path.join(self.home, "faults"), node)
        node.start()
        self.backup("start")
        with disk.hanging():
            wait_until(disk.has_hung, 10, "an upload hangs")
            node.call("SET", "key", 1)
            with contextlib.suppress(RespError):  # An open audit must not exempt the node.
                node.call("SERVERBACKUP", "AUDIT")
            self.assertIn("has not stored", self.json("backup", "stop", code=1)["error"])
        self.json("backup", "stop")
        self.assertEqual(self.restore(alone)["restored"], 1)

    def test_remove_node_refuses_until_the_last_writes_are_stored(self):
        first, _, leaving = self.form(3, options=QUICK)
        self.backup("start")
        away = Path(self.target).rename(Path(self.home, "away"))
        Path(self.target).touch()
        leaving.call("SET", "a", "only in the spool")
        self.assertIn("has not stored", self.tool("remove-node", leaving.address, code=1))
        self.assertEqual(first.cluster_info()["cluster_known_nodes"], "3")
        Path(self.target).unlink()
        away.rename(self.target)
        self.tool("remove-node", leaving.address)
        leaving.kill()
        self.checkpoint()
        self.assertEqual(len(self.rows("continuous")), 1)


@slotmesh_only("backups")
class RivalsAndClocksTest(BackupTest):
    def write_to_each_shard(self, value):
        for key in "ab":
            self.cluster.node_of(self.cluster.owners()[hash_slot(key)]).call("SET", key, value)

    def restored(self, *words):
        alone = self.standalone()
        self.restore(alone, "--without-config", *words)
        return alone.call("MGET", "a", "b")

    def test_an_old_primary_that_returns_does_not_hide_its_successor(self):
        recorded = {"backup-target": self.target, "repl-diskless-sync-delay": 0}
        old = self.standalone(recorded)
        old.await_field("persistence", "backup_state", "recording")
        new = self.adopt(self.standalone({**recorded, "replicaof": f"{old.host} {old.port}"}))
        new.await_link()
        old.call("SET", "a", 1)
        self.checkpoint()
        old.kill()
        new.call("REPLICAOF", "NO", "ONE")
        self.checkpoint()
        old.start()
        wait_until(lambda: "has stopped" in old.info("persistence").get("backup_error", ""), 20,
                   "the old primary yields")
        self.assertIn("backup-behind", self.tool("check"))
        old.call("REPLICAOF", new.host, new.port)
        old.await_field("persistence", "backup_error", "")
        new.call("SET", "b", 2)
        self.checkpoint()
        self.assertEqual((self.restored(), self.rows("gap")), ([b"1", b"2"], []))

    def test_a_flushed_copy_of_the_directory_hides_no_moment(self):
        live = self.adopt(self.standalone({"backup-target": self.target}))
        live.call("MSET", "a", 1, "b", 2)
        live.await_field("persistence", "backup_state", "recording")
        live.process.pause()
        folder = shutil.copytree(live.folder, os.path.join(self.home, "staging"))
        copy = self.standalone({"backup-target": self.target, "dir": folder})
        copy.call("FLUSHALL")
        moment = self.checkpoint(copy)
        copy.stop()
        live.process.resume()
        wait_until(lambda: self.rows("discarded"), 20, "the copy is outranked", pause=0.1)
        self.assertEqual(self.restored("--at", moment), [b"1", b"2"])
        self.assertEqual(self.restored("--at", moment, "--with-discarded"), [None, None])

    def test_a_new_shard_of_a_copy_is_reported_and_gives_no_slot_to_a_restore(self) -> None:
        live, = self.form(1, options=QUICK)
        self.backup("start")
        copy, added = self.make_node(QUICK), self.make_node(QUICK)
        live.process.pause()
        shutil.copytree(live.folder, copy.folder)
        live.process.resume()
        self.checkpoint()
        copy.start()
        added.start()
        wait_until(lambda: "has stopped" in copy.info("persistence").get("backup_error", ""), 30,
                   "the copy yields")
        self.tool("add-node", added.address, node=copy)
        begin_move(hash_slot("a"), copy, added)
        wait_until(lambda: added.call("SET", "a", "copy"), 20, "the slot has moved")
        self.write_to_each_shard("live")
        shard = added.call("CLUSTER", "MYSHARDID").decode()
        wait_until(lambda: shard in warning_of(live), 30, "the original names the shard")
        self.assertIn("backup-behind", self.tool("check"))
        moment = self.checkpoint()
        added.stop()
        self.assertEqual(self.restored("--at", moment), [b"live"] * 2)

    def test_a_cluster_on_old_disks_records_again_and_keeps_the_abandoned_history(self):
        nodes = self.form(4, 1, {**QUICK, "appendonly": "yes"})
        self.backup("start")
        for node in nodes:
            node.process.pause()
        for node in nodes:
            shutil.copytree(node.folder, f"{node.folder}.old")
        for node in nodes:
            node.process.resume()
        primary = nodes[0]
        for _ in range(4):
            self.await_findings(set())
            primary = self.cluster.replica_of(primary)
            self.tool("failover", primary.address, "--yes")
            self.assertNotIn("but not on", self.tool("check", code=None))
        self.await_findings(set())
        self.write_to_each_shard("abandoned")
        moment = self.checkpoint()
        for node in nodes:
            node.kill()
        for node in nodes:
            shutil.rmtree(node.folder)
            os.rename(f"{node.folder}.old", node.folder)
            node.start()
        self.checkpoint()
        self.write_to_each_shard("live")
        self.checkpoint()
        self.assertEqual(self.restored(), [b"live"] * 2)
        self.assertEqual(self.restored("--at", moment), [b"abandoned"] * 2)

    def test_a_clock_that_was_an_hour_ahead_leaves_a_gap_and_loses_no_write(self):
        clock = ShiftedClock(os.path.join(self.home, "clock"))
        self.make_node(QUICK).environment = clock.environment
        self.make_node(QUICK)
        self.form(2)
        self.backup("start")
        clock.shift(3600)
        self.write_to_each_shard(1)
        wait_until(lambda: "backup-behind" in self.tool("check"), 20, "check warns", pause=0.1)
        clock.shift(0)
        self.write_to_each_shard(2)
        self.assertLess(seconds_of(self.checkpoint()), time.time())
        self.assertEqual((self.restored(), len(self.rows("gap"))), ([b"2"] * 2, 1))

    def test_a_server_whose_clock_was_ahead_records_true_times_after_a_restart(self):
        clock = ShiftedClock(os.path.join(self.home, "clock"))
        node = self.adopt(self.standalone())
        node.environment = clock.environment
        node.options["backup-target"] = self.target
        for ahead in (7200, 0):
            node.stop()
            clock.shift(ahead)
            node.start()
            node.await_field("persistence", "backup_state", "recording")
        node.call("SET", "a", 1)
        self.assertLess(seconds_of(self.checkpoint()), time.time())
        self.assertEqual(self.restored(), [b"1", None])

    def test_a_failover_soon_after_a_replicas_restart_leaves_no_gap(self):
        seldom = {"backup-target": self.target, "backup-upload-interval": 30_000}
        primary = self.standalone({**seldom, "repl-diskless-sync-delay": 0})
        # The pause between two uploads grows with the age of the run.
        wait_until(lambda: len(self.segments()) >= 8, 60, "the uploads are seldom")
        primary.call("SET", "a", 1)
        replica = self.standalone({**seldom, "replicaof": f"{primary.host} {primary.port}"})
        self.adopt(replica).await_link()
        moment = time.time()
        replica.await_field("persistence", "backup_state", "standby")
        time.sleep(SLOWNESS / 2)  # One upload needs this time at most.
        primary.kill()
        replica.call("REPLICAOF", "NO", "ONE")
        self.checkpoint()
        self.assertEqual(self.rows("gap"), [])
        self.assertEqual(self.restored("--at", moment_text(moment)), [b"1", None])
