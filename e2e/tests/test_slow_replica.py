"""A primary keeps a replica that needs longer than repl-timeout to load its copy."""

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
