"""A disk that is full: writes stop, nothing that was acknowledged is lost, service resumes."""

import os
import random
import unittest

from harness.disks import fill_disk, small_disk
from harness.resp import RespError
from harness.snapshots import begin_save, frozen_full_sync
from harness.waits import wait_until
from tests.test_rdb import FilesTest

SIZE = 4 << 20


class FullDiskTest(FilesTest):
    def small_disk(self, folder, options, size=SIZE):
        """A node whose folder is a file system of `size` bytes."""
        node = self.node(folder, options)
        self.enterContext(small_disk(node.folder, size))
        self.addCleanup(node.stop)
        return node

    def test_a_replicas_spill_leaves_the_disk_to_the_append_only_file(self):
        node = self.small_disk("spill", {"appendonly": "yes", "auto-aof-rewrite-percentage": 0,
                                         "repl-diskless-sync-delay": 0}, size=60_000_000)
        node.start()
        node.await_idle()

        def write(megabytes):
            for _ in range(megabytes):
                node.call("SET", "key", bytes(1_000_000))

        with frozen_full_sync(node):
            wait_until(lambda: "send_bulk" in node.info("replication").get("slave0", ""), 9, "sent")
            write(20)
            wait_until(lambda: "stays in memory" in node.process.log(), 10, "the spill has stopped")
            room = os.statvfs(node.folder)
            write(room.f_bavail * room.f_frsize // 1_000_000 - 4)
            wait_until(lambda: "needs the space" in node.process.log(), 10, "the replica is closed")
        wait_until(lambda: os.statvfs(node.folder).f_bavail * room.f_frsize > 12_000_000, 9, "room")
        write(10)

    def test_a_save_overtakes_a_full_sync_that_cannot_spill(self):
        # The spill stops at a third of the disk. A save of over half would close the replica.
        node = self.small_disk("overtaken", {"repl-diskless-sync-delay": 0, "repl-timeout": 3600},
                               size=300_000_000)
        node.start()
        for key in range(1400):
            node.call("SET", key, random.randbytes(100_000))
        with frozen_full_sync(node):
            node.await_field("persistence", "rdb_bgsave_in_progress", "1")
            wait_until(begin_save(node), 10, "the save has ended")
            self.assertEqual(node.info("stats")["total_forks"], "1")
            self.assertEqual(node.info("persistence")["rdb_bgsave_in_progress"], "1")
        node.kill()
        node.start()
        self.assertEqual(node.call("DBSIZE"), 1400)

    def write_until_refused(self, node):
        """Numbers that were acknowledged before the first refusal."""
        acknowledged = 0
        with node.connect() as connection:
            for i in range(100_000):
                try:
                    connection.call("SET", f"key:{i}", "v" * 1000)
                except (RespError, OSError) as error:
                    self.check_refusal(error)
                    return acknowledged
                acknowledged = i + 1
        raise AssertionError("a disk of 4 MB takes 100 MB")

    def check_refusal(self, error):
        if isinstance(error, RespError):
            self.assertTrue(str(error).startswith("MISCONF "), error)

    def check_resumes(self, node, acknowledged, ballast):
        with self.assertRaisesRegex(RespError, "^MISCONF "):
            node.call("SET", "another", "1")
        self.assertEqual(node.call("GET", "key:0"), b"v" * 1000)
        os.remove(ballast)

        def resumed():
            try:
                return node.call("SET", "another", "1") == "OK"
            except RespError:
                return False

        wait_until(resumed, 15, "writes are taken again")
        node.kill()
        node.start()
        self.assertEqual(node.call("GET", "another"), b"1")
        for i in range(acknowledged):
            self.assertEqual(node.call("GET", f"key:{i}"), b"v" * 1000, i)

    def test_appendfsync_always(self):
        node = self.small_disk("always", {"appendonly": "yes", "appendfsync": "always"})
        node.start()
        ballast = fill_disk(node.folder, leave=200_000)
        acknowledged = self.write_until_refused(node)
        self.assertGreater(acknowledged, 50)
        self.check_resumes(node, acknowledged, ballast)

    def test_appendfsync_everysec(self):
        node = self.small_disk("everysec", {"appendonly": "yes", "appendfsync": "everysec"})
        node.start()
        ballast = fill_disk(node.folder, leave=200_000)
        # Acknowledged before the write: what the disk refuses is kept until there is room.
        acknowledged = self.write_until_refused(node)
        self.assertGreater(acknowledged, 50)
        self.assertEqual(node.info("persistence")["aof_last_write_status"], "err")
        os.remove(ballast)
        wait_until(
            lambda: node.info("persistence")["aof_last_write_status"] == "ok", 15, "written"
        )
        node.call("SET", "another", "1")
        node.stop()
        node.start()
        self.assertEqual(node.call("DBSIZE"), acknowledged + 1)

    def test_a_snapshot_that_does_not_fit(self):
        node = self.small_disk("rdb", {"save": "3600 1000000"})
        node.start()
        with node.connect() as connection:
            connection.pipeline([("SET", f"key:{i}", os.urandom(500)) for i in range(2000)])
            connection.call("SAVE")
        old = os.path.getsize(f"{node.folder}/dump.rdb")
        ballast = fill_disk(node.folder, leave=old // 2)
        node.call("BGSAVE")
        wait_until(
            lambda: node.info("persistence")["rdb_last_bgsave_status"] == "err", 15, "failed"
        )
        with self.assertRaisesRegex(RespError, "^MISCONF "):
            node.call("SET", "another", "1")
        with self.assertRaises(RespError):
            node.call("SAVE")
        self.assertEqual(os.path.getsize(f"{node.folder}/dump.rdb"), old, "the old file is whole")
        os.remove(ballast)
        node.call("BGSAVE")
        wait_until(lambda: node.info("persistence")["rdb_last_bgsave_status"] == "ok", 15, "saved")
        self.assertEqual(node.call("SET", "another", "1"), "OK")

    def test_a_rewrite_that_does_not_fit_leaves_what_there_is(self):
        node = self.small_disk("rewrite", {"appendonly": "yes", "appendfsync": "always"})
        node.start()
        with node.connect() as connection:
            connection.pipeline([("SET", f"key:{i}", os.urandom(500)) for i in range(2000)])
        ballast = fill_disk(node.folder, leave=300_000)
        node.call("BGREWRITEAOF")
        wait_until(
            lambda: node.info("persistence")["aof_last_bgrewrite_status"] == "err", 15, "failed"
        )
        self.assertEqual(node.call("SET", "another", "1"), "OK")
        node.kill()
        node.start()
        self.assertEqual(node.call("DBSIZE"), 2001)
        os.remove(ballast)
        node.call("BGREWRITEAOF")
        wait_until(
            lambda: node.info("persistence")["aof_last_bgrewrite_status"] == "ok"
            and node.info("persistence")["aof_rewrite_in_progress"] == "0",
            15,
            "rewritten",
        )
        node.kill()
        node.start()
        self.assertEqual(node.call("DBSIZE"), 2001)


if __name__ == "__main__":
    unittest.main()
