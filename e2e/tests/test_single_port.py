"""The single port of a healthy cluster: a connection behaves alike on the owner and elsewhere."""

import os

from harness.resp import Connection, Push, RespError, encode
from harness.single_port import SinglePortTest
from harness.suite import cases, expand_cases
from harness.tls import Certificates
from harness.waits import wait_until

PLACES = ("owner", "other")


@expand_cases
class SinglePortRelayTest(SinglePortTest):
    """Databases 0 and 1 are on the first node, and database 2 is on the second."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.owner, cls.second, cls.other = cls.cluster.nodes
        for number, node in ((0, cls.owner), (1, cls.owner), (2, cls.second)):
            cls.cluster.create_database(number, node)

    def setUp(self):
        super().setUp()
        self.other.call_single("FLUSHALL")

    def at(self, place, database=0, protocol=2):
        return self.connect(getattr(self, place), database, protocol)

    def assert_error(self, reply, pattern):
        self.assertIsInstance(reply, RespError)
        self.assertRegex(str(reply), pattern)

    def await_blocked(self, count):
        wait_until(lambda: self.owner.info_single("clients")["blocked_clients"] == str(count),
                   10, f"{count} clients are blocked")

    def add_user(self, name, *rules):
        for node in self.cluster.nodes:
            node.call("ACL", "SETUSER", name, "reset", "on", ">pw", *rules)
            self.addCleanup(node.call, "ACL", "DELUSER", name)

    @cases(*PLACES)
    def test_keys_of_any_slots_go_together_at_the(self, place):
        client = self.at(place)
        script = "redis.call('SET', KEYS[1], 'x') return redis.call('INCR', 'undeclared')"
        self.assertEqual(
            client.pipeline([("MSET", "a", 1, "b", 2), ("PING",), ("MGET", "a", "b"), ("MULTI",),
                             ("INCR", "a"), ("RPUSH", "l", "e"), ("EXEC",),
                             ("EVAL", script, 2, "c", "d"), ("DBSIZE",)]),
            ["OK", "PONG", [b"1", b"2"], "OK", "QUEUED", "QUEUED", [2, 1], 1, 5])
        self.assertEqual(self.second.call_single("GET", "a"), b"2")

    def test_the_ordinary_port_is_unchanged(self):
        self.other.call_single("SET", "a", "whole")
        replies = [node.connect().try_call("GET", "a") for node in self.cluster.nodes]
        self.assertEqual(sorted(getattr(reply, "code", "nil") for reply in replies),
                         ["MOVED", "MOVED", "nil"])
        self.assertEqual(self.owner.call("DBSIZE"), 0)
        self.assert_error(self.owner.connect().try_call("SELECT", 16384), "out of range")
        self.assert_error(self.owner.connect().try_call("RELAY", "x"), "unknown command")

    def test_it_denies_being_a_cluster(self):
        client = self.at("other")
        self.assert_error(client.try_call("CLUSTER", "SLOTS"), "cluster support disabled")
        self.assert_error(client.try_call("REPLICAOF", "NO", "ONE"), "not available")
        self.assert_error(client.try_call("SELECT", 16), "out of range")
        hello = client.call("HELLO", 2)
        self.assertEqual(hello[hello.index(b"mode") + 1], b"standalone")

    def test_only_a_write_creates_a_database_and_every_node_sees_it_at_once(self):
        readers = [self.connect(node, 7) for node in self.cluster.nodes]
        self.assertEqual([reader.call("GET", "k") for reader in readers], [None] * 3)
        self.assertNotIn(7, [row["number"] for row in self.cluster.databases()])
        self.addCleanup(self.cluster.database, "delete", 7, "--yes")
        readers[0].call("SET", "k", "v")
        self.assertEqual([reader.call("GET", "k") for reader in readers], [b"v"] * 3)
        self.assertIs(self.cluster.owner_of(7), self.cluster.owner_of(0))

    def test_flushall_covers_a_database_that_its_own_pipeline_has_created(self):
        client = self.at("other", 9)
        self.addCleanup(self.cluster.database, "delete", 9, "--yes")
        requests = [("SET", "k", "v"), ("FLUSHALL",), ("DBSIZE",)]
        self.assertEqual(client.pipeline(requests), ["OK", "OK", 0])

    def test_a_pipeline_over_several_owners_keeps_its_order(self):
        commands = [command for step in range(900)
                    for command in (("SELECT", step % 3), ("INCR", "n"), ("INCR", "n"))]
        expected = [reply for step in range(900)
                    for reply in ("OK", step // 3 * 2 + 1, step // 3 * 2 + 2)]
        self.assertEqual(self.at("second").pipeline(commands), expected)

    def test_large_values_and_a_half_closed_client(self):
        value = os.urandom(3 << 20)
        client = self.at("other")
        client.send_raw(encode(["SET", "big", value]) + b"INCR n\r\nPING\r\n" * 3000)
        client.send("GET", "big")
        client.half_close()
        replies = [client.read() for _ in range(6002)]
        self.assertEqual(replies[-3:], [3000, "PONG", value])
        self.assertRaises(ConnectionError, client.read)

    @cases(*PLACES)
    def test_reply_modes_and_protocols_hold_at_the(self, place):
        client = self.at(place, protocol=3)
        client.send_raw(b"CLIENT REPLY SKIP\r\nINCR n\r\nINCR n\r\nCLIENT REPLY OFF\r\nINCR n\r\n"
                        b"CLIENT REPLY ON\r\nGET n\r\nGET none\r\nHELLO 2\r\nGET none\r\n")
        replies = [client.read_raw() for _ in range(6)]
        del replies[4]
        self.assertEqual(replies, [b":2\r\n", b"+OK\r\n", b"$1\r\n3\r\n", b"_\r\n", b"$-1\r\n"])

    @cases(*PLACES)
    def test_watch_holds_at_the(self, place):
        client = self.at(place)
        transaction = [("MULTI",), ("INCR", "n"), ("EXEC",)]
        client.call("WATCH", "w")
        self.assertEqual(client.pipeline(transaction)[-1], [1])
        client.call("WATCH", "w")
        self.second.call_single("SET", "w", 1)
        self.assertIsNone(client.pipeline(transaction)[-1])
        client.call("WATCH", "w")
        self.second.call_single("SET", "w", 2)
        self.assertEqual(client.pipeline([("UNWATCH",), *transaction])[-1], [2])
        # A watch cannot follow the client to another shard.
        replies = client.pipeline([("WATCH", "w"), ("SELECT", 2), *transaction])
        self.assertIsNone(replies[-1])

    @cases(*PLACES)
    def test_a_transaction_selects_only_within_a_shard_at_the(self, place):
        client = self.at(place)
        replies = client.pipeline([("MULTI",), ("SET", "k", 0), ("SELECT", 1), ("SET", "k", 1),
                                   ("EXEC",), ("GET", "k")])
        self.assertEqual(replies[-2:], [["OK"] * 3, b"1"])
        reasons = {("SELECT", 2): "another shard", ("CLIENT", "ID"): "cannot share"}
        for refused, reason in reasons.items():
            replies = client.pipeline([("MULTI",), ("DEL", "k"), refused, ("EXEC",), ("GET", "k")])
            self.assert_error(replies[-2], f"EXECABORT.*{reason}")
            self.assertEqual(replies[-1], b"1")
        script = "redis.call('SELECT', ARGV[1]) return redis.call('GET', 'k')"
        self.assertEqual(client.call("EVAL", script, 0, 0), b"0")
        self.assert_error(client.try_call("EVAL", script, 0, 2), "another shard")

    def test_a_relayed_wait_ends_by_a_push_by_its_timeout_or_with_its_client(self):
        waiter, leaver = self.at("other"), self.at("other")
        self.assertIsNone(waiter.call("BLPOP", "q", 0.05))
        leaver.send("BLPOP", "q", "r", 0)
        self.await_blocked(1)
        waiter.send_raw(b"BLPOP q r 0\r\nLLEN r\r\n")
        self.await_blocked(2)
        leaver.close()
        self.await_blocked(1)
        self.other.call_single("RPUSH", "r", "job")
        self.assertEqual([waiter.read(), waiter.read()], [[b"r", b"job"], 0])

    @cases(*PLACES)
    def test_tracking_reports_changes_at_the(self, place):
        reader, listener = self.at(place, protocol=3), self.at(place, protocol=3)
        reader.call("CLIENT", "TRACKING", "ON")
        listener.call("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", "k")
        for client in (reader, listener):
            client.call("GET", "k")
        self.second.call_single("SET", "k", 1)
        for client in (reader, listener):
            self.assertEqual(client.read(), Push([b"invalidate", [b"k"]]))

    def test_the_clients_node_decides_its_rights_also_in_scripts(self):
        self.add_user("narrow", "~mine:*", "+@all", "db=0")
        client = self.at("other")
        client.call("AUTH", "narrow", "pw")
        self.owner.call("ACL", "SETUSER", "narrow", "allkeys")
        script = "return redis.call('SET', ARGV[1], 1)"
        self.assertEqual(client.call("EVAL", script, 0, "mine:1"), "OK")
        replies = client.pipeline([("GET", "mine:1"), ("GET", "theirs"), ("SELECT", 1),
                                   ("FLUSHALL",), ("EVAL", script, 0, "theirs")])
        self.assertEqual(replies[0], b"1")
        for reply in replies[1:]:
            self.assert_error(reply, "(?i)no permissions")
        self.other.call("ACL", "SETUSER", "narrow", "allkeys")
        self.assertEqual(client.call("EVAL", script, 0, "theirs"), "OK")

    def test_a_user_with_a_database_of_its_own_sees_no_other(self):
        self.add_user("shop", "~*", "+@all")
        self.cluster.create_database(0, self.second, "--user", "shop")
        self.addCleanup(self.cluster.database, "delete", 0, "--user", "shop", "--yes")
        client = self.at("other")
        client.call("SET", "k", "shared")
        self.assertEqual(
            client.pipeline([("AUTH", "shop", "pw"), ("GET", "k"), ("SET", "k", "own"),
                             ("FLUSHALL",), ("GET", "k"), ("RESET",), ("GET", "k")]),
            ["OK", None, "OK", "OK", None, "RESET", b"shared"])

    def test_a_client_that_reads_nothing_is_closed_at_its_limit(self):
        set_limit = ("CONFIG", "SET", "client-output-buffer-limit")
        self.other.call(*set_limit, "normal 4mb 0 0")
        self.addCleanup(self.other.call, *set_limit, "normal 0 0 0")
        bystander, slow = self.at("other"), self.at("other")
        bystander.call("SET", "big", "x" * (1 << 20))
        slow.send_raw(b"GET big\r\n" * 60)
        counter = "client_output_buffer_limit_disconnections"
        wait_until(lambda: self.other.info("stats")[counter] == "1", 30, "the client is closed")
        self.assertEqual(bystander.call("STRLEN", "big"), 1 << 20)

    def test_the_port_changes_at_run_time_and_to_tls(self):
        certificates = Certificates(os.path.join(self.folder, "tls"))
        port = self.other.single_port
        settings = [word for pair in certificates.options().items() for word in pair]
        self.other.call("CONFIG", "SET", *settings, "single-port", 0, "single-tls-port", port)
        self.addCleanup(self.other.call, "CONFIG", "SET", "single-tls-port", 0, "single-port", port)
        with Connection(port, tls=certificates.context()) as client:
            self.assertEqual(client.call("MSET", "a", 1, "b", 2), "OK")

    def test_the_relay_logs_in_to_nodes_with_a_password(self):
        admins = [node.connect() for node in self.cluster.nodes]
        for admin in admins:
            admin.call("CONFIG", "SET", "requirepass", "secret")
            self.addCleanup(admin.close)
            self.addCleanup(admin.call, "CONFIG", "SET", "requirepass", "")
        for admin in admins:
            admin.call("CLIENT", "KILL", "TYPE", "normal")  # Ends the links that are open.
        client = self.at("other")
        self.assert_error(client.try_call("GET", "k"), "NOAUTH")
        client.call("AUTH", "secret")
        self.assertEqual(client.call("INCR", "k"), 1)


class SinglePortRestrictedDefaultTest(SinglePortTest):
    """The default user needs no password, but may not do everything."""

    def test_the_relay_works_and_an_anonymous_client_cannot_pose_as_one(self):
        for node in self.cluster.nodes:
            node.call("ACL", "SETUSER", "default", "-flushall")
        self.assertEqual([node.call_single("INCR", "n") for node in self.cluster.nodes], [1, 2, 3])
        with self.assertRaisesRegex(RespError, "WRONGPASS"):
            self.cluster.nodes[0].call("AUTH", "internal connection", "")


class SinglePortLoadingTest(SinglePortTest):
    primaries = 1

    def test_a_request_waits_for_the_files_and_save_does_not_replace_them(self):
        (node,) = self.cluster.nodes
        node.call_single("MSET", *(word for number in range(20_000) for word in (number, "v")))
        node.call_single("SAVE")
        node.stop()
        node.options.update({"key-load-delay": 5000, "loading-process-events-interval-bytes": 1024})
        node.start(loaded=False)
        client = self.connect(node)
        self.assertEqual(client.try_call("SAVE").code, "LOADING")
        self.assertEqual(client.call("PING"), "PONG")
        client.send("DBSIZE")
        node.call("CONFIG", "SET", "key-load-delay", 0)
        self.assertEqual(client.read(), 20_000)
