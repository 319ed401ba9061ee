"""Clients that share the relay's link: none loses its requests, or harms another."""

import os

from harness.resp import Push, encode
from harness.single_port import SinglePortTest
from harness.waits import wait_until

SECONDS = 30
MIB = 1 << 20


class SinglePortNeighboursTest(SinglePortTest):
    """Database 0 is on `owner`. The clients connect to `relay`."""

    options = {"enable-debug-command": "yes"}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.owner, cls.relay, cls.third = cls.cluster.nodes
        cls.cluster.create_database(0, cls.owner)

    def setUp(self):
        super().setUp()
        self.relay.call_single("FLUSHALL")

    def configure(self, node, name, value):
        before = node.call("CONFIG", "GET", name)[1]
        node.call("CONFIG", "SET", name, value)
        self.addCleanup(node.call, "CONFIG", "SET", name, before)

    def fill_list(self, mebibytes):
        elements = [os.urandom(MIB // 16) for _ in range(16 * mebibytes)]
        self.owner.call_single("RPUSH", "l", *elements)
        return elements

    def await_calls(self, command, count):
        def calls():
            return self.owner.info("commandstats").get(f"cmdstat_{command}", "")
        wait_until(lambda: calls().startswith(f"calls={count},"), SECONDS, f"{count} ran")

    def test_a_client_that_reads_nothing_makes_the_owner_evict_nothing(self):
        self.fill_list(4)
        self.owner.call("CONFIG", "RESETSTAT")
        self.configure(self.owner, "maxmemory-policy", "allkeys-lru")
        used = int(self.owner.info("memory")["used_memory"])
        self.configure(self.owner, "maxmemory", used + 24 * MIB)
        self.connect(self.relay).send_raw(b"LRANGE l 0 -1\r\n" * 30)
        self.await_calls("lrange", 30)
        self.assertEqual(self.owner.info("stats")["evicted_keys"], "0")

    def test_the_owner_applies_the_limit_of_the_clients_node(self):
        self.fill_list(4)
        self.owner.call("CONFIG", "RESETSTAT")
        self.configure(self.relay, "client-output-buffer-limit", "normal 2mb 0 0")
        bystander = self.connect(self.relay)
        self.assertRaises(ConnectionError, self.connect(self.relay).call, "LRANGE", "l", 0, -1)
        self.assertEqual(self.owner.info("stats")["client_output_buffer_limit_disconnections"], "1")
        self.assertEqual(bystander.call("LLEN", "l"), 64)

    def test_large_replies_arrive_whole_and_in_order_beside_invalidations(self):
        elements = self.fill_list(3)
        client = self.connect(self.relay, protocol=3)
        client.call("CLIENT", "TRACKING", "ON")
        for request in [("LRANGE", "l", 0, -1), ("LPOP", "l", 40), ("LLEN", "l")]:
            client.send(*request)
        replies = [client.read() for _ in range(4)]
        self.assertEqual(replies, [elements, elements[:40], Push([b"invalidate", [b"l"]]), 8])

    def test_requests_run_although_their_client_hangs_up(self):
        incr = encode(["INCR", "n"])
        script = encode(["EVAL", "return redis.call('INCR', 'n')", 0])
        transaction = b"MULTI\r\n%bEXEC\r\n" % incr
        for requests in (transaction * 2, script * 2, incr * 2 + b"BLPOP q 0\r\n"):
            self.relay.call_single("SET", "n", 0)
            for _ in range(25):
                with self.relay.connect_single() as client:
                    client.send_raw(requests)
            wait_until(lambda: self.owner.call_single("GET", "n") == b"50", SECONDS, "all have run")

    def test_a_script_of_one_client_gives_the_others_busy(self):
        self.configure(self.owner, "busy-reply-threshold", 50)
        looping, other = self.connect(self.relay), self.connect(self.relay)
        looping.send("EVAL", "while true do end", 0)
        try:
            wait_until(lambda: getattr(other.try_call("GET", "k"), "code", "") == "BUSY",
                       SECONDS, "the other client gets BUSY")
            self.assertEqual(other.try_call("EVAL", "return 1", 0).code, "BUSY")
        finally:
            self.owner.call("SCRIPT", "KILL")
        self.assertIn("killed", str(looping.read()))
        self.assertIsNone(other.call("GET", "k"))

    def test_a_pause_holds_the_writes_that_its_node_would_relay(self):
        client = self.connect(self.relay)
        self.relay.call_single("CLIENT", "PAUSE", 60_000, "WRITE")
        self.addCleanup(self.relay.call, "CLIENT", "UNPAUSE")
        client.send_raw(b"GET k\r\nSET k v\r\n")
        self.assertIsNone(client.read())
        self.assertIsNone(self.relay.call_single("GET", "k"))
        self.relay.call_single("CLIENT", "UNPAUSE")
        self.assertEqual(client.read(), "OK")

    def test_the_owner_learns_a_new_tracking_mode_without_a_request(self):
        client = self.connect(self.relay, protocol=3)
        client.pipeline([("CLIENT", "TRACKING", "ON", "BCAST"), ("GET", "read")])
        client.pipeline([("CLIENT", "TRACKING", "OFF"), ("CLIENT", "TRACKING", "ON")])
        self.relay.call_single("SET", "unread", 1)
        self.assertIsNone(client.call("GET", "read"))

    def test_messages_of_any_size_arrive_in_order_at_a_busy_node(self):
        self.configure(self.relay, "client-output-buffer-limit", "pubsub 0 0 0")
        subscriber, publisher = self.connect(self.relay), self.connect(self.third)
        subscriber.call("SUBSCRIBE", "news")
        messages = [b"first", os.urandom(MIB) * 70, b"last"]
        sleeper = self.relay.connect()
        self.addCleanup(sleeper.close)
        sleeper.send("DEBUG", "SLEEP", 1.5)
        publisher.pipeline([("PUBLISH", "news", message) for message in messages])
        self.assertTrue([subscriber.read()[2] for _ in messages] == messages)

    def test_a_node_that_has_just_started_loses_no_message(self):
        subscriber = self.connect(self.relay)
        subscriber.call("SUBSCRIBE", "news")
        self.addCleanup(self.cluster.wait_healthy)
        self.third.stop()
        self.third.start()
        self.assertEqual(self.third.call_single("PUBLISH", "news", "early"), 1)
        self.assertEqual(subscriber.read()[2], b"early")

    def test_a_wait_ends_at_its_timeout_although_the_owner_is_gone(self):
        waiter = self.connect(self.relay)
        waiter.send("BLPOP", "q", 2)
        wait_until(lambda: self.relay.info_single("clients")["blocked_clients"] == "1",
                   SECONDS, "the client waits")
        self.addCleanup(self.cluster.wait_healthy)
        self.addCleanup(self.owner.start)
        self.owner.stop()
        self.assertIsNone(waiter.read())
