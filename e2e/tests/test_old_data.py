"""A shard that keeps no files: what a restarted node finds on its disk is not its data."""

import time

from harness.resp import RespError
from harness.suite import slotmesh_only
from harness.synced_shard import SERVES_SECONDS, SyncedShardTest
from harness.waits import wait_until


@slotmesh_only("what a cluster's nodes take for their data")
class OldDataTest(SyncedShardTest):
    def write(self, node, value):
        """When it is taken: the node may have become primary a moment ago."""

        def written():
            try:
                return node.call("SET", "{w}:balance", value) == "OK"
            except (OSError, RespError):
                return False

        wait_until(written, SERVES_SECONDS, f"{value} is written")

    def copy_takes_over(self, safety):
        """A replica with the file of its first copy becomes the only node of the shard."""
        primary, replica = self.shard(
            2, voters=1, options={"min-in-sync": "1", "write-safety": safety, "save": ""}
        )
        self.write(primary, "100")
        # The next copy has it.
        replica.stop()
        replica.start()
        replica.await_link(seconds=SERVES_SECONDS)
        if safety == "synced":
            wait_until(lambda: self.in_sync(primary) == 2, SERVES_SECONDS, "both are in sync")
        primary.kill()
        self.write(replica, "5")
        return replica

    def balance_after_restart(self, node):
        """What the node says of it for a while; None while it refuses to say anything."""
        values = set()
        end = time.monotonic() + 8  # It may resume after three node timeouts.
        while time.monotonic() < end:
            try:
                values.add(node.call("GET", "{w}:balance"))
            except (OSError, RespError):
                values.add(None)
            time.sleep(0.1)
        return values

    def test_the_file_of_a_first_copy_does_not_come_back(self):
        for safety in ("synced", "async"):
            with self.subTest(safety):
                node = self.copy_takes_over(safety)
                node.kill()
                node.start()
                self.assertNotIn(b"100", self.balance_after_restart(node))
                self.assertIn("dump.rdb is older than this node's last writes", node.process.log())

    def test_a_synced_shard_does_not_load_a_saved_file_that_writes_have_passed(self):
        primary, _ = self.shard(2, voters=1, options={"write-safety": "synced", "save": ""})
        self.write(primary, "100")
        primary.call("SAVE")
        self.write(primary, "5")
        primary.stop()
        primary.start()
        self.assertIn("It is not loaded", primary.process.log())
