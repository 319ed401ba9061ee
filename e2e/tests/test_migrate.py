"""MIGRATE inside a transaction or script, between two real servers."""

from harness.node import Node
from harness.suite import E2eTest
from harness.waits import wait_until

MIGRATE = "return redis.call('MIGRATE', ARGV[1], ARGV[2], KEYS[1], 0, ARGV[3])"


class MigrateTest(E2eTest):
    def setUp(self):
        self.source = Node(self.settings, self.folder, {"appendonly": "yes"}, cluster=False)
        self.target = Node(self.settings, self.folder, cluster=False)
        for node in (self.source, self.target):
            self.addCleanup(node.release)
            node.start()

    def test_keys_move_and_stay_removed_after_a_restart(self):
        host, port = self.target.host, self.target.port
        big = b"x" * (8 << 20) + bytes(range(256))
        self.source.call("CONFIG", "SET", "rdbcompression", "no")
        self.source.call("MSET", "queued", big, "scripted", "value")
        with self.source.connect() as connection:
            replies = connection.pipeline([("MULTI",), ("MIGRATE", host, port, "queued", 0, 20000),
                                           ("EXISTS", "queued"), ("EXEC",)])
            self.assertEqual(replies[-1], ["OK", 0])
        self.assertEqual(self.source.call("EVAL", MIGRATE, 1, "scripted", host, port, 20000), "OK")
        self.assertEqual(self.target.call("MGET", "queued", "scripted"), [big, b"value"])
        self.source.stop()
        self.source.start()
        self.assertEqual(self.source.call("DBSIZE"), 0)

    def test_a_silent_target_costs_the_timeout_and_no_key(self):
        host, port = self.target.host, self.target.port
        self.source.call("SET", "key", "value")
        self.target.process.pause()
        with self.source.connect() as connection:
            reply = connection.try_call("EVAL", MIGRATE, 1, "key", host, port, 100)
        self.target.process.resume()
        self.assertIn("IOERR", str(reply))
        self.assertEqual(self.source.call("GET", "key"), b"value")
        wait_until(lambda: self.source.call("MIGRATE", host, port, "key", 0, 5000, "REPLACE"), 20,
                   "the target takes the key")
