"""Commands without keys concern the selected database or all nodes, whichever node gets them."""

import os
import threading

from harness.node import Node, fields
from harness.process import run
from harness.resp import RespError
from harness.single_port import SinglePortTest
from harness.suite import cases, expand_cases
from harness.valkey import as_valkey, needs_valkey
from harness.waits import node_timeout, wait_until

SECONDS = 30
LIBRARY = "#!lua name=app\nredis.register_function('answer', function() return 42 end)"


def info(connection, *sections):
    return dict(fields(connection.call("INFO", *sections)))


@expand_cases
class SinglePortMeaningsTest(SinglePortTest):
    """Database 0 is on `owner`, and database 1 on `third`. The clients connect to `relay`."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.owner, cls.relay, cls.third = cls.cluster.nodes
        cls.cluster.create_database(0, cls.owner)
        cls.cluster.create_database(1, cls.third, "--maxmemory", "50mb",
                                    "--maxmemory-policy", "allkeys-lru")

    def setUp(self):
        super().setUp()
        self.client = self.connect(self.relay)
        self.client.pipeline([("FLUSHALL",), ("FUNCTION", "FLUSH"), ("CONFIG", "RESETSTAT")])

    def configure(self, name, value):
        before = self.client.call("CONFIG", "GET", name)[1]
        self.assertEqual(self.client.call("CONFIG", "SET", name, value), "OK")
        self.addCleanup(self.relay.call_single, "CONFIG", "SET", name, before)

    def test_save_writes_the_file_that_config_get_names(self):
        self.client.call("SET", "saved", "a-value-of-the-application")
        self.assertEqual(self.client.call("SAVE"), "OK")
        folder, name = (self.client.call("CONFIG", "GET", one)[1] for one in ("dir", "dbfilename"))
        with open(os.path.join(folder, name), "rb") as file:
            self.assertIn(b"a-value-of-the-application", file.read())
        self.client.call("SET", "unsaved", 1)
        self.assertEqual(info(self.client, "persistence")["rdb_changes_since_last_save"], "1")

    @cases("owner", "relay", "third")
    def test_without_its_database_a_client_saves_the_lowest_one_through(self, place):
        self.client.call("SET", "saved", "through-" + place)
        client = self.connect(getattr(self, place), 9)
        self.assertEqual(info(client, "persistence")["rdb_changes_since_last_save"],
                         self.owner.info("persistence")["rdb_changes_since_last_save"])
        self.assertEqual(client.pipeline([("GET", "saved"), ("SAVE",), ("DBSIZE",)]),
                         [None, "OK", 0])
        folder, name = (client.call("CONFIG", "GET", one)[1] for one in ("dir", "dbfilename"))
        with open(os.path.join(folder, name), "rb") as file:
            self.assertIn(b"through-" + place.encode(), file.read())

    def test_info_counts_the_connections_and_subscriptions_of_all_nodes(self):
        names = ("total_connections_received", "pubsub_channels", "pubsub_patterns")
        wait_until(lambda: [info(self.client, "stats")[name] for name in names[1:]] == ["0", "0"],
                   SECONDS, "earlier subscribers are gone")
        before = int(info(self.client, "stats")[names[0]])
        self.connect(self.relay).call("SUBSCRIBE", "one", "two")
        self.connect(self.third).call("PSUBSCRIBE", "p*")
        wait_until(lambda: [info(self.client, "stats")[name] for name in names[1:]] == ["2", "1"],
                   SECONDS, "INFO shows the subscriptions")
        self.assertGreaterEqual(int(info(self.client, "stats")[names[0]]), before + 2)

    def test_statistics_and_the_slow_log_are_those_of_the_selected_database(self):
        self.configure("slowlog-log-slower-than", 0)
        self.client.pipeline([("SLOWLOG", "RESET"), ("SET", "k", "v"), ("GET", "k"), ("INCR", "k")])
        logged = [entry[3] for entry in self.client.call("SLOWLOG", "GET")]
        self.assertEqual(logged[:2], [[b"INCR", b"k"], [b"GET", b"k"]])
        shown = info(self.client, "all")
        self.assertEqual((shown["keyspace_hits"], shown["errorstat_ERR"]), ("1", "count=1"))
        self.assertTrue(shown["cmdstat_get"].startswith("calls=1,"))
        self.assertEqual(shown["tcp_port"], str(self.relay.single_port))
        self.assertNotIn("cmdstat_get", info(self.connect(self.relay, 1), "commandstats"))

    def test_memory_shows_a_databases_own_limit_and_use(self):
        client = self.connect(self.relay, 1)
        client.call("SET", "k", os.urandom(5_000_000))
        shown = info(client, "memory")
        self.assertEqual((shown["maxmemory"], shown["maxmemory_policy"]),
                         (str(50 << 20), "allkeys-lru"))
        self.assertTrue(5_000_000 < int(shown["used_memory"]) < 6_000_000, shown["used_memory"])

    def test_config_set_reaches_all_nodes_or_says_why_not(self):
        self.configure("hash-max-listpack-entries", 0)
        self.client.call("HSET", "h", "f", "v")
        self.assertEqual(self.client.call("OBJECT", "ENCODING", "h"), b"hashtable")
        self.assertEqual(self.third.call("CONFIG", "GET", "hash-max-listpack-entries")[1], b"0")
        with self.assertRaisesRegex(RespError, "describes one node"):
            self.client.call("CONFIG", "SET", "cluster-announce-ip", "127.0.0.9")
        with self.assertRaisesRegex(RespError, "slotmesh database set"):
            self.relay.call_single("CONFIG", "SET", "maxmemory-policy", "noeviction", database=1)

    def test_a_node_that_refuses_a_repeated_command_is_named(self):
        self.third.call("ACL", "SETUSER", "odd", ">old")
        self.relay.call("ACL", "SETUSER", "odd", ">old", ">new")
        self.owner.call("ACL", "SETUSER", "odd", ">old", ">new")
        with self.assertRaisesRegex(RespError, f"node {self.third.node_id()} has refused"):
            self.client.call("ACL", "SETUSER", "odd", "<new")
        self.assertEqual(self.client.call("ACL", "DELUSER", "odd"), 1)
        self.assertIsNone(self.third.call("ACL", "GETUSER", "odd"))

    def test_users_and_their_denials_are_those_of_all_nodes(self):
        self.client.call("ACL", "SETUSER", "reader", "on", ">secret", "~*", "+get")
        self.addCleanup(self.relay.call_single, "ACL", "DELUSER", "reader")
        self.client.call("ACL", "LOG", "RESET")
        for node, command in ((self.owner, "INCR"), (self.third, "DECR")):
            reader = self.connect(node)
            reader.call("AUTH", "reader", "secret")
            self.assertEqual(reader.try_call(command, "k").code, "NOPERM")
        log = self.connect(self.relay, protocol=3).call("ACL", "LOG")
        self.assertEqual({entry[b"object"] for entry in log}, {b"incr", b"decr"})
        self.assertEqual(len(self.client.call("ACL", "LOG", 1)), 1)

    def test_a_waiting_client_loses_revoked_rights(self):
        self.client.call("ACL", "SETUSER", "worker", "on", ">secret", "~*", "+@all")
        self.addCleanup(self.relay.call_single, "ACL", "DELUSER", "worker")
        worker = self.connect(self.relay)
        worker.call("AUTH", "worker", "secret")
        worker.send("BLPOP", "jobs", 0)
        wait_until(lambda: self.owner.info("clients")["total_blocking_keys"] == "1",
                   SECONDS, "it waits")
        self.client.call("ACL", "SETUSER", "worker", "resetkeys")
        self.client.call("RPUSH", "jobs", "secret")
        self.assertEqual(worker.read().code, "NOPERM")
        self.assertEqual(self.client.call("LLEN", "jobs"), 1)

    def test_a_pause_holds_the_clients_of_every_node(self):
        self.client.call("CLIENT", "PAUSE", 60_000, "WRITE")
        self.addCleanup(self.relay.call_single, "CLIENT", "UNPAUSE")
        writer = self.connect(self.owner)
        writer.send_raw(b"GET k\r\nSET k v\r\n")
        self.assertIsNone(writer.read())
        self.assertIsNone(self.client.call("GET", "k"))
        self.third.call_single("CLIENT", "UNPAUSE")
        self.assertEqual(writer.read(), "OK")

    def test_monitor_shows_the_single_ports_of_all_nodes_in_order(self):
        monitor = self.connect(self.third)
        monitor.call("MONITOR")
        self.third.call("PING", "ordinary")
        self.client.pipeline([("SET", "k", "v"), ("PING",), ("MULTI",), ("GET", "k"), ("EXEC",),
                              ("EVAL", "redis.call('DEL', 'k')", 0), ("ECHO", "end")])
        names = [monitor.read().partition("] ")[2].split()[0].strip('"') for _ in range(8)]
        self.assertEqual(names, ["SET", "PING", "MULTI", "GET", "EXEC", "EVAL", "DEL", "ECHO"])

    @cases("relay", "third")
    def test_one_connections_messages_keep_their_order_for_a_subscriber_on(self, place):
        subscriber = self.connect(getattr(self, place))
        subscriber.call("SUBSCRIBE", "c")
        for number in range(0, 400, 2):
            self.client.call("EVAL", "redis.call('PUBLISH', 'c', ARGV[1])", 0, number)
            self.client.call("PUBLISH", "c", number + 1)
        self.assertEqual([int(subscriber.read()[2]) for _ in range(400)], list(range(400)))

    def test_a_message_follows_the_many_that_a_script_has_published(self):
        count = 100_000
        subscriber = self.connect(self.third)
        subscriber.call("SUBSCRIBE", "c")
        script = "for i = 1, ARGV[1] do redis.call('PUBLISH', 'c', i) end"
        self.client.call("EVAL", script, 0, count)
        self.client.call("PUBLISH", "c", count + 1)
        misplaced = [n for n in range(1, count + 2) if int(subscriber.read()[2]) != n]
        self.assertEqual(misplaced[:1], [])

    def test_messages_keep_their_order_between_a_local_database_and_another(self):
        subscriber = self.connect(self.relay)
        subscriber.call("SUBSCRIBE", "c")
        publishes = [request for number in range(200) for request in (
            ("SELECT", number % 2), ("EVAL", "redis.call('PUBLISH', 'c', ARGV[1])", 0, number))]
        self.connect(self.owner).pipeline(publishes)
        self.assertEqual([int(subscriber.read()[2]) for _ in range(200)], list(range(200)))

    def test_the_event_of_an_answered_write_precedes_later_messages(self):
        self.configure("notify-keyspace-events", "E$")
        subscriber, publisher = self.connect(self.third), self.connect(self.third)
        subscriber.call("PSUBSCRIBE", "*")
        for number in range(200):
            self.client.call("SET", number, "v")
            publisher.call("PUBLISH", "mark", "")
            self.assertEqual([subscriber.read()[3] for _ in range(2)], [b"%d" % number, b""])

    def test_a_call_runs_the_library_that_its_connection_has_just_loaded(self):
        requests = [request for number in range(200) for request in (
            ("FUNCTION", "LOAD", "REPLACE", LIBRARY.replace("42", str(number))),
            ("FCALL", "answer", 0))]
        for node in (self.relay, self.third):  # At least one of them does not lead the ledger.
            self.assertEqual(self.connect(node).pipeline(requests)[1::2], list(range(200)))

    def test_every_node_has_a_library_when_its_load_is_answered(self):
        callers = [self.enterContext(node.connect()) for node in self.cluster.nodes]
        loaders = [self.connect(node) for node in (self.owner, self.relay, self.third)]
        for number in range(100):
            library = LIBRARY.replace("42", str(number))
            loaders[number % 3].call("FUNCTION", "LOAD", "REPLACE", library)
            for caller in callers:
                caller.send("FCALL", "answer", 0)
            self.assertEqual([caller.read() for caller in callers], [number] * len(callers))

    def export(self, *options):
        peer = Node(as_valkey(self.settings), self.folder, cluster=False)
        self.addCleanup(peer.release)
        os.makedirs(peer.folder, exist_ok=True)
        path = os.path.join(peer.folder, "dump.rdb")
        run(["redis-cli", "-p", self.relay.single_port, *options, path])
        peer.start()
        return peer

    @needs_valkey
    def test_redis_cli_fetches_a_file_of_all_shards_that_valkey_loads(self):
        large = os.urandom(3_000_000)
        self.client.call("FUNCTION", "LOAD", LIBRARY)
        self.client.pipeline([("SET", "large", large), ("SET", "brief", "v", "EX", 1000),
                              ("SELECT", 1), ("SET", "large", large[::-1]),
                              ("HSETEX", "h", "EX", 1000, "FIELDS", 1, "f", "v")])
        self.owner.call("SET", "b", "of the ordinary port")
        with self.export("--rdb").connect() as peer:
            self.assertEqual(sorted(peer.call("KEYS", "*")), [b"brief", b"large"])
            self.assertTrue(peer.call("GET", "large") == large)
            self.assertGreater(peer.call("TTL", "brief"), 0)
            self.assertEqual(peer.call("FCALL", "answer", 0), 42)
            peer.call("SELECT", 1)
            self.assertTrue(peer.call("GET", "large") == large[::-1])
            self.assertGreater(peer.call("HTTL", "h", "FIELDS", 1, "f")[0], 0)

    @needs_valkey
    def test_redis_cli_fetches_the_libraries_alone(self):
        self.client.pipeline([("FUNCTION", "LOAD", LIBRARY), ("SET", "k", "v")])
        peer = self.export("--functions-rdb")
        self.assertEqual((peer.call("DBSIZE"), peer.call("FCALL", "answer", 0)), (0, 42))

    def test_a_replica_is_refused_with_advice(self):
        self.assertRaisesRegex(RespError, "slotmesh export", self.client.call, "SYNC")
        self.assertRaisesRegex(RespError, "ordinary port", self.client.call, "PSYNC", "?", -1)


class SinglePortMeaningsFaultTest(SinglePortTest):
    replicas = 1
    options = {"cluster-node-timeout": node_timeout(1000), "min-in-sync": "1"}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.cluster.create_database(0, cls.cluster.nodes[0])

    def test_a_restarted_node_learns_the_event_classes(self):
        owner = self.cluster.owner_of(0)
        replica = self.cluster.await_replica(owner)
        owner.call_single("CONFIG", "SET", "notify-keyspace-events", "Ex")
        replica.stop()
        replica.start()
        wait_until(lambda: replica.call("CONFIG", "GET", "notify-keyspace-events")[1] == b"xE",
                   SECONDS, "the restarted node has the classes")
        self.cluster.wait_healthy()

    def test_a_pause_of_all_commands_keeps_the_replicas_connected(self):
        owner = self.cluster.owner_of(0)
        self.cluster.await_replica(owner)
        syncs = owner.info("stats")["sync_partial_ok"]
        owner.call_single("CLIENT", "PAUSE", 1500, "ALL")  # A replica acknowledges each second.
        self.cluster.await_replica(owner)
        self.assertEqual(owner.info("stats")["sync_partial_ok"], syncs)

    def test_synced_publishers_stay_connected_through_hand_overs(self):
        owner = self.cluster.owner_of(0)
        pair = [owner, self.cluster.await_replica(owner)]
        subscriber = self.connect(next(node for node in self.cluster.nodes if node not in pair))
        subscriber.call("SUBSCRIBE", "c")
        stopping, failures = threading.Event(), []

        def publish(connection):
            try:
                connection.call("CLIENT", "WRITE-SAFETY", "SYNCED")
                while not stopping.is_set():
                    connection.call("PUBLISH", "c", "")
            except (OSError, RespError) as error:
                failures.append(error)

        threads = [threading.Thread(target=publish, args=[self.connect(node)]) for node in pair]
        for thread in threads:
            thread.start()
            self.addCleanup(thread.join)
        self.addCleanup(stopping.set)
        for _ in range(30):
            self.cluster.slotmesh("failover", self.cluster.await_replica(pair[0]).address)
            pair.reverse()
        self.assertEqual(failures, [])


class SinglePortLostOwnerTest(SinglePortTest):
    options = {"cluster-node-timeout": node_timeout(1000)}

    def test_no_command_answers_silently_for_a_lost_owner(self):
        owner, relay, _ = self.cluster.nodes
        self.cluster.create_database(0, owner)
        client = self.connect(relay)
        self.assertNotIn("database_owner_missing", info(client))
        owner.kill()
        self.assertEqual(info(client)["database_owner_missing"], "1")
        self.assertRaisesRegex(RespError, "database 0 does not answer", client.call, "SAVE")
        client.call("REPLCONF", "rdb-only", 1)
        self.assertRaisesRegex(RespError, "no RDB file", client.call, "SYNC")
