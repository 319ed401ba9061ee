"""During a full sync, repl-timeout disconnects only the replicas that have stalled."""

import os
import signal

from harness.suite import cases, expand_cases
from harness.waits import SLOWNESS, wait_until
from tests.test_rdb import FilesTest

# A loading replica sends one newline a second, and may be late on a busy machine.
TIMEOUT_SECONDS = round(3 * SLOWNESS)
KEYS = 200


@expand_cases
class SlowReplicaTest(FilesTest):
    @cases("ours_diskless", "redis_by_disk")
    def test_newlines_are_a_sign_of_life(self, case):
        primary = self.node(case, {
            "repl-timeout": TIMEOUT_SECONDS,
            "repl-diskless-sync": "yes" if case.endswith("diskless") else "no",
            "repl-diskless-sync-delay": 0,
            "rdbcompression": "no",
        })
        primary.start()
        primary.call("DEBUG", "POPULATE", KEYS, "key", 1024)
        replica = self.node(case, {
            "replicaof": f"{primary.host} {primary.port}",
            "key-load-delay": (TIMEOUT_SECONDS + 2) * 1_000_000 // KEYS,
            "loading-process-events-interval-bytes": 1024,
        }, kind="redis" if case.startswith("redis") else None)
        replica.start(loaded=False)
        wait_until(lambda: replica.call("DBSIZE") == KEYS, 30, "the copy is loaded")
        self.assertNotIn("timedout replica", primary.process.log())
        os.kill(replica.process.pid, signal.SIGSTOP)
        self.addCleanup(replica.kill)
        wait_until(lambda: "timedout replica" in primary.process.log(), TIMEOUT_SECONDS + 5,
                   "a silent replica is disconnected")

    def test_a_stalled_replica_does_not_time_out_another_of_its_full_sync(self):
        # The timeout ends before the snapshot counts as slow, as the default does from 6 GB on.
        options = {
            "repl-timeout": 4,
            "repl-diskless-sync-delay": 1000,
            "repl-diskless-sync-max-replicas": 2,
            "rdbcompression": "no",
        }
        primary, replica = self.node("shared", options), self.node("healthy", options)
        primary.start()
        replica.start()
        primary.call("DEBUG", "POPULATE", 1000, "key", 100_000)
        with primary.connect() as stalled:
            stalled.call("REPLCONF", "capa", "eof")
            stalled.call("REPLCONF", "version", primary.info("server")["valkey_version"])
            stalled.send("PSYNC", "?", "-1")
            replica.call("REPLICAOF", primary.host, primary.port)

            def sync_has_ended():
                stalled.send("REPLCONF", "ACK", 0)  # It stays connected, but reads nothing.
                retried = int(primary.info("stats")["sync_full"]) > 2
                return retried or replica.info("replication").get("master_link_status") == "up"

            wait_until(sync_has_ended, 60, "the full sync has ended")
        self.assertEqual(primary.info("stats")["sync_full"], "2")
        self.assertEqual(replica.call("DBSIZE"), 1000)
