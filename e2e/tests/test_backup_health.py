"""A backup that cannot restore what it should says so, and loses nothing without a word."""

import os
import shutil
from pathlib import Path

from harness.backups import QUICK, BackupTest
from harness.disks import FaultyDisk
from harness.shifted_clock import ShiftedClock
from harness.suite import slotmesh_only
from harness.waits import wait_until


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
                       for one in self.json("check", node=first, code=None)["findings"])

        wait_until(is_named, 10, "check names the primary", pause=0.1)
        self.assertIsNone(self.json("status", node=first)["backup_age_seconds"])
        clock.shift(-300)
        wait_until(lambda: "no moment after" in self.verify(code=1)["faults"][0], 10,
                   "verify finds the later segments unusable", pause=0.1)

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
class SilentTargetTest(BackupTest):
    def test_stop_refuses_while_the_target_is_silent(self):
        node, alone = self.adopt(self.standalone()), self.standalone()
        node.stop()
        disk = FaultyDisk(os.path.join(self.home, "faults"), node)
        node.start()
        self.backup("start")
        with disk.hanging():
            wait_until(disk.has_hung, 10, "an upload hangs")
            node.call("SET", "key", 1)
            self.assertIn("has not stored", self.json("backup", "stop", code=1)["error"])
        self.json("backup", "stop")
        self.assertEqual(self.restore(alone)["restored"], 1)
