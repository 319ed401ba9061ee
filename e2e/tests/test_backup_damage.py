"""A restore does without the objects that it does not need, and takes the wanted backup."""

import os
import time
import unittest
from pathlib import Path

from harness.backups import QUICK, BackupTest, moment_text
from harness.process import complete
from harness.suite import slotmesh_only
from harness.waits import wait_until


def flip_bit(path, at=-1):
    content = bytearray(Path(path).read_bytes())
    content[at] ^= 1
    Path(path).write_bytes(content)


@slotmesh_only("backups")
class DamagedRepositoryTest(BackupTest):
    def by_age(self, folder):
        return sorted(self.objects(folder), key=os.path.getmtime)

    def test_an_object_that_is_not_needed_causes_only_a_warning(self):
        node, alone = self.adopt(self.standalone()), self.standalone()
        self.backup("now")
        self.backup("start")
        node.call("SET", "before", 1)
        self.backup("start", "--base-every", "1s")
        self.backup("start", "--base-every", "1h")
        wait_until(lambda: len(self.objects("shards/standalone/bases")) > 1, 10, "a second base")
        node.call("SET", "after", 1)
        self.json("backup", "stop")
        record, = self.objects("config")
        for path in (self.objects("full")[-1], self.by_age("shards/standalone/pieces")[-1],
                     self.by_age("shards/standalone/bases")[0], record):
            flip_bit(path)
            report = self.restore(alone, "--replace", "--without-config")
            self.assertEqual(report["restored"], 2, path)
            self.assertIn(path, report["warnings"][0])
            self.assertIn(path, self.verify(code=1)["faults"][0])
            flip_bit(path)
        flip_bit(record)
        self.assertIn("--without-config", self.restore(alone, "--replace", code=1)["advice"])

    def test_any_object_gives_the_id_of_the_repository(self):
        node, alone = self.adopt(self.standalone()), self.standalone()
        node.call("SET", "key", 1)
        first = self.backup("now")["moment"]
        head = os.path.join(self.target, "repository")
        for at in (0, 8, 9, 10, -1):
            flip_bit(head, at)
            self.assertEqual(self.restore(alone, "--replace")["restored"], 1, at)
            self.assertIn(head, self.verify(code=1)["faults"][0])
            flip_bit(head, at)
        os.remove(head)
        self.backup("now")
        self.assertEqual(self.restore(alone, "--replace", "--at", first)["moment"], first)
        self.assertEqual(self.verify()["faults"], [])

    def test_lost_segments_before_a_restart_are_a_gap(self):
        node = self.adopt(self.standalone({"backup-target": self.target}))
        node.await_field("persistence", "backup_state", "recording")
        kept = self.segments()
        node.call("SET", "key", 1)
        node.stop()
        moment = moment_text(time.time())
        lost = set(self.segments()) - set(kept)
        node.start()
        self.checkpoint()
        self.assertEqual(self.rows("gap"), [])
        for path in lost:
            os.remove(path)
        self.assertEqual(len(self.rows("gap")), 1)
        self.assertIn("lacks the segments", self.verify(code=1)["faults"][0])
        self.assertIn("lacks the segments", self.restore(node, "--at", moment, code=1)["error"])

    def test_verify_passes_while_the_node_prunes(self):
        node = self.adopt(self.standalone())
        node.call("DEBUG", "POPULATE", 20_000)
        self.backup("start", "--keep", "1s", "--base-every", "1s")
        end = time.monotonic() + 6
        while time.monotonic() < end:
            node.call("INCR", "counter")
            self.assertEqual(self.verify("--deep")["faults"], [])

    def test_the_full_backup_of_another_cluster_is_refused(self):
        self.form(1, options=QUICK)
        other, = self.second_cluster(1).nodes
        self.backup("now")
        self.assertIn("another cluster", self.backup("now", node=other, code=1)["error"])
        self.backup("now", "--new-source", node=other)
        self.backup("now", node=other)
        first, second, third = (row["source"] for row in self.backup("list")["backups"])
        self.assertNotEqual(first, second)
        self.assertEqual(second, third)

    def test_each_name_that_list_shows_chooses_that_full_backup(self):
        node = self.adopt(self.standalone())
        _, wanted, _ = (self.backup("now") for _ in range(3))
        row = self.backup("list")["backups"][1]
        for moment in (row["from"], row["to"]):
            self.assertEqual(self.restore(node, "--at", moment)["moment"], wanted["moment"])
        self.assertEqual(self.json("restore", wanted["backup"] + "/")["moment"], wanted["moment"])

    def test_a_key_file_is_never_skipped_and_fits_with_either_line_end(self):
        node = self.adopt(self.standalone())
        now = ("backup", "now", "--to", self.target)
        self.assertIn("empty", self.tool(*now, "--key-file", "", code=2))
        key = self.write("key", ("k" * 40 + "\n") * 2)
        self.assertIn("is encrypted", self.tool(*now, "--key-file", key))
        self.restore(node, "--key-file", self.write("key", ("k" * 40 + "\r\n") * 2))
        self.assertIn("not encrypted", self.tool("backup", "now", "--to", self.target + "-plain"))

    @unittest.skipUnless(os.geteuid() == 0, "only root can give a folder to another user")
    def test_the_owner_of_a_forbidden_folder_is_named(self):
        self.backup("now", node=self.standalone())
        os.chown(self.target, 4321, 4321)
        done = complete(["setpriv", "--bounding-set=-all", "--inh-caps=-all",
                         self.settings.cli_binary, "backup", "list", self.target],
                        capture_output=True)
        self.assertIn(f"{self.target} belongs to user 4321", done.stderr)
