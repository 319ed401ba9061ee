"""Synced writes while replicas stand still (SIGSTOP): what waits for one is bounded, and who was
out of the set is promoted only by a word that says so."""

import threading
import time
import unittest

from harness.resp import RespError
from harness.suite import slotmesh_only
from harness.synced_shard import SERVES_SECONDS, SyncedShardTest
from harness.waits import node_timeout, retry_unless, wait_until

VALUE_BYTES = 10_000
READS = 4000
LOOKS = 2000
HELD_BYTES_MAX = 8 << 20  # Of 40 MB: 1 MB that is held, and what one turn puts out.


@slotmesh_only("synced writes")
class PauseTest(SyncedShardTest):
    def test_what_waits_for_a_replica_is_bounded(self):
        """A client that reads on and on while nothing may be acknowledged fills no memory."""
        # Long enough that the replica stays in the set until it goes on.
        primary, replica, _ = self.shard(3, options={"cluster-node-timeout": node_timeout(30_000)})
        wait_until(lambda: self.in_sync(primary) == 3, SERVES_SECONDS, "all are in sync")
        primary.call("SET", "{w}:big", "v" * VALUE_BYTES)
        replica.process.pause()
        self.addCleanup(replica.process.resume)
        with primary.connect(timeout=60) as synced, primary.connect() as free:
            free.call("CLIENT", "WRITE-SAFETY", "async")
            name = "held"
            synced.send("CLIENT", "SETNAME", name)
            synced.send("SET", "{w}:x", "1")
            sender = threading.Thread(target=self.ask, args=(synced,), daemon=True)
            sender.start()
            wait_until(lambda: self.held(free, name) > 1 << 20, 20, "replies are held")
            most = max(self.held(free, name) for _ in range(LOOKS))
            self.assertLess(most, HELD_BYTES_MAX)
            replica.process.resume()
            replies = [synced.read() for _ in range(2 + READS)]
            sender.join(30)
        self.assertEqual(replies[:2], ["OK", "OK"])
        self.assertEqual(set(replies[2:]), {b"v" * VALUE_BYTES})
        print(f"  at most {most >> 10} kB were held for one client")

    def held(self, connection, name):
        """Bytes that the server keeps for the client of this name."""
        lines = connection.call("CLIENT", "LIST").decode().splitlines()
        line = next((line for line in lines if f" name={name} " in line), "")
        retry_unless(line, lines)
        found = dict(word.split("=", 1) for word in line.split())
        return int(found["omem"]) + int(found["qbuf"])

    def ask(self, connection):
        for _ in range(READS):
            connection.send("GET", "{w}:big")


@slotmesh_only("synced writes")
class DataLossTest(SyncedShardTest):
    def test_only_a_word_that_says_so_promotes_who_is_not_in_sync(self):
        primary, second, third = self.shard(3, voters=2, options={"min-in-sync": "1"})
        wait_until(lambda: self.in_sync(primary) == 3, SERVES_SECONDS, "all are in sync")
        primary.call("SET", "{w}:old", "1")
        third.process.pause()
        self.addCleanup(third.process.resume)
        # It leaves the set first.
        self.assertEqual(primary.call("SET", "{w}:new", "1"), "OK")
        self.assertEqual(self.in_sync(primary), 2)
        primary.kill()
        second.kill()
        third.process.resume()
        wait_until(lambda: third.cluster_info()["cluster_state"] == "fail", SERVES_SECONDS,
                   "nobody serves")
        time.sleep(3)
        with third.connect(timeout=20) as connection:
            for way in ("FORCE", "TAKEOVER"):
                with self.assertRaisesRegex(RespError, "ACCEPT-DATA-LOSS"):
                    connection.call("CLUSTER", "FAILOVER", way)
            with self.assertRaises(RespError):
                connection.call("CLUSTER", "FAILOVER", "FORCE", "PLEASE")
            self.assertFalse(self.takes_writes(third))
            self.assertEqual(connection.call("CLUSTER", "FAILOVER", "FORCE", "ACCEPT-DATA-LOSS"),
                             "OK")
        self.await_service(third)
        # What was acknowledged since is there only if it was on its way when the primary died.
        self.assertEqual(third.call("GET", "{w}:old"), b"1")


if __name__ == "__main__":
    unittest.main()
