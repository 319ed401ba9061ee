"""Settings of the engine that only a whole process shows."""

import json
import time
import unittest

from harness.node import Node
from harness.resp import RespError
from harness.suite import E2eTest, slotmesh_only
from harness.waits import wait_until

SOME_TICKS = 0.3  # Of the timer that removes expired keys, ten a second.


@slotmesh_only("Debian's Redis has none of them")
class EngineSettingsTest(E2eTest):
    def start(self, options):
        node = Node(self.settings, self.folder, options, cluster=False)
        self.addCleanup(node.release)
        node.start()
        return node

    def test_expired_keys_stay_as_long_as_they_are_imported(self):
        node = self.start({"import-mode": "yes"})
        node.call("SET", "key", "value", "PX", "1")
        time.sleep(SOME_TICKS)
        self.assertEqual(node.call("DBSIZE"), 1)
        node.call("CONFIG", "SET", "import-mode", "no")
        wait_until(lambda: node.call("DBSIZE") == 0, 10, "it is removed")

    def test_maxmemory_refuses_writes_while_keys_are_imported(self):
        node = self.start({"import-mode": "yes", "maxmemory-policy": "allkeys-lru"})
        node.call("SET", "key", "value")
        node.call("CONFIG", "SET", "maxmemory", 1)
        with self.assertRaisesRegex(RespError, "^OOM "):
            node.call("SET", "other", "value")
        self.assertEqual(node.call("DBSIZE"), 1)

    def test_info_shows_the_zone_as_one_field(self):
        node = self.start({})
        node.call("CONFIG", "SET", "availability-zone", "west\r\nrole:slave")
        self.assertEqual(node.info("server")["availability_zone"], "west  role:slave")

    def test_nodes_with_one_hash_seed_scan_in_one_order(self):
        orders = []
        for seed in ("one", "one", "other"):
            with self.start({"hash-seed": seed}).connect() as connection:
                connection.pipeline([("SET", f"key:{i}", "v") for i in range(1000)])
                orders.append(connection.call("SCAN", 0, "COUNT", 100))
        self.assertEqual(orders[0], orders[1])
        self.assertNotEqual(orders[0], orders[2])

    def test_the_log_shows_a_malformed_request_unless_user_data_is_hidden(self):
        for hide, shown in (("no", r"$nonsense\r\n"), ("yes", "*redacted*")):
            node = self.start({"loglevel": "verbose", "log-format": "json",
                               "hide-user-data-from-log": hide})
            with node.connect() as connection:
                connection.send_raw(b"*1\r\n$nonsense\r\n")
                self.assertEqual(connection.read().code, "ERR")
            messages = [json.loads(line)["message"] for line in node.process.log().splitlines()]
            (error,) = (text for text in messages if text.startswith("Protocol error"))
            self.assertEqual(error.partition("Query buffer: ")[2], shown)

    def test_connections_begin_with_the_protocol_that_is_set(self):
        node = self.start({"client-default-resp": 3})
        with node.connect() as connection:
            for _ in range(2):
                connection.send("GET", "absent")
                self.assertEqual(connection.read_raw(), b"_\r\n")
                connection.call("HELLO", "2")
                connection.call("RESET")


if __name__ == "__main__":
    unittest.main()
