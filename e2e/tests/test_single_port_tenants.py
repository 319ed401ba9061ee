"""Users with databases of their own: isolation, deletion, inherited limits and placement."""


from harness.process import complete
from harness.resp import Push, RespError
from harness.single_port import SinglePortTest
from harness.waits import node_timeout, wait_until

SECONDS = 30
RULES = "on >secret ~* &* +@all -@admin"


def library(answer):
    return f"#!lua name=app\nredis.register_function('answer', function() return '{answer}' end)"


class UsersTest(SinglePortTest):
    def add_user(self, name, rules=RULES):
        for node in self.cluster.running():
            node.call("ACL", "SETUSER", name, *rules.split())

    def log_in(self, node, user, protocol=2):
        connection = self.connect(node, protocol=protocol)
        connection.call("AUTH", user, "secret")
        return connection

    def databases_of(self, user):
        return {row["number"]: row for row in self.cluster.databases()
                if row.get("user", "") == user}


class TenantsTest(UsersTest):
    """The tenants `shop` and `Shop`, and the default user, have their databases 0 on `owner`."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.owner, cls.relay, cls.third = cls.cluster.nodes
        cls.cluster.create_database(0, cls.owner)
        for user in ("shop", "Shop"):
            cls.cluster.create_database(0, cls.owner, "--user", user, "--isolated")

    def setUp(self):
        super().setUp()
        for user in ("shop", "Shop"):
            self.add_user(user)

    def everybody(self, node, protocol=2):
        tenants = [self.log_in(node, user, protocol) for user in ("shop", "Shop")]
        return [*tenants, self.connect(node, protocol=protocol)]

    def test_each_has_its_own_channels(self):
        subscribers = self.everybody(self.third)
        for number, subscriber in enumerate(subscribers):
            subscriber.pipeline([("PSUBSCRIBE", "*"), ("SSUBSCRIBE", f"only{number}")])
        for number, publisher in enumerate(self.everybody(self.relay)):
            self.assertEqual(publisher.call("PUBLISH", "control", f"plain {number}"), 1)
            publisher.call("EVAL", "redis.call('PUBLISH', 'control', ARGV[1])", 0, f"lua {number}")
            self.assertEqual(publisher.call("PUBSUB", "SHARDCHANNELS"), [b"only%d" % number])
            self.assertEqual(publisher.call("SPUBLISH", "only1", ""), number == 1)
        for number, subscriber in enumerate(subscribers):
            self.assertEqual([subscriber.read()[3] for _ in range(2)],
                             [b"plain %d" % number, b"lua %d" % number])
        self.assertEqual(subscribers[0].call("PING"), [b"pong", b""])
        self.assertEqual(self.third.call("PUBLISH", "control", "ordinary"), 1)

    def test_each_has_its_own_libraries(self):
        shop, other, default = users = self.everybody(self.relay)
        for number, user in enumerate(users):
            self.assertEqual(user.call("FUNCTION", "LOAD", "REPLACE", library(number)), b"app")
        self.assertEqual([user.call("FCALL", "answer", 0) for user in users], [b"0", b"1", b"2"])
        with self.assertRaisesRegex(RespError, "Library 'app' already exists"):
            shop.call("FUNCTION", "LOAD", library("again"))
        (listed,) = shop.call("FUNCTION", "LIST", "WITHCODE")
        self.assertEqual((listed[1], listed[-1]), (b"app", library(0).encode()))
        dump = shop.call("FUNCTION", "DUMP")
        for user in (default, shop):
            user.call("FUNCTION", "FLUSH")
            self.assertEqual(user.call("FUNCTION", "LIST"), [])
        self.assertEqual(other.call("FCALL", "answer", 0), b"1")
        other.call("FUNCTION", "RESTORE", dump, "FLUSH")
        self.assertEqual(other.call("FCALL", "answer", 0), b"0")

    def test_nobody_reaches_a_tenants_library_by_its_full_name(self):
        shop, _, default = self.everybody(self.relay)
        shop.call("FUNCTION", "LOAD", "REPLACE", library("own"))
        for request in (("FCALL", "shop/answer", 0), ("FUNCTION", "DELETE", "shop/app"),
                        ("FUNCTION", "LOAD", "REPLACE", "#prefix shop/\n" + library("foreign"))):
            self.assertIsInstance(default.try_call(*request), RespError)
        self.assertEqual(shop.call("FCALL", "answer", 0), b"own")

    def test_each_has_its_own_scripts(self):
        shop, other, default = self.everybody(self.relay)
        sha = shop.call("SCRIPT", "LOAD", "return 'of the shop'")
        for user in (other, default):
            self.assertEqual(user.try_call("EVALSHA", sha, 0).code, "NOSCRIPT")
            user.call("SCRIPT", "FLUSH")
        self.assertEqual(self.log_in(self.third, "shop").call("EVALSHA", sha, 0), b"of the shop")
        shop.call("SCRIPT", "FLUSH")
        self.assertEqual(shop.call("SCRIPT", "EXISTS", sha), [0])

    def test_each_tracks_only_its_own_keys(self):
        for node in (self.owner, self.relay):
            for mode in ((), ("BCAST",)):
                trackers = self.everybody(node, protocol=3)
                for tracker in trackers:
                    tracker.pipeline([("CLIENT", "TRACKING", "ON", *mode), ("MGET", 0, 1, 2)])
                for number, writer in enumerate(self.everybody(self.third)):
                    writer.call("SET", number, "v")
                for number, tracker in enumerate(trackers):
                    self.assertEqual(tracker.read(), Push([b"invalidate", [b"%d" % number]]))
                self.log_in(self.third, "Shop").call("FLUSHDB")
                self.assertEqual(trackers[0].call("GET", 0), b"v")
                for tracker in trackers:
                    tracker.close()

    def test_invalidations_cannot_be_redirected_to_another_tenant(self):
        shop = self.log_in(self.relay, "shop")
        for node in (self.relay, self.third):
            own, *foreign = (user.call("CLIENT", "ID") for user in self.everybody(node))
            for target in foreign:
                with self.assertRaisesRegex(RespError, "does not exist"):
                    shop.call("CLIENT", "TRACKING", "ON", "REDIRECT", target)
            self.assertEqual(shop.call("CLIENT", "TRACKING", "ON", "REDIRECT", own), "OK")


class RestartedTenantTest(UsersTest):
    options = {"cluster-node-timeout": node_timeout(1000), "appendonly": "yes"}

    def test_a_restarted_owner_has_the_tenants_scripts_and_libraries(self):
        owner, relay, _ = self.cluster.nodes
        self.add_user("shop")
        self.cluster.create_database(0, owner, "--user", "shop", "--isolated")
        shop = self.log_in(relay, "shop")
        shop.call("FUNCTION", "LOAD", library("kept"))
        sha = shop.call("SCRIPT", "LOAD", "return 7")
        owner.stop()
        owner.start()
        self.cluster.wait_healthy()
        self.assertEqual(shop.call("FCALL", "answer", 0), b"kept")
        wait_until(lambda: shop.try_call("EVALSHA", sha, 0) == 7, SECONDS, "the script is back")
        self.assertEqual(owner.call("FUNCTION", "LIST"), [])


class OwnDatabasesTest(UsersTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.owner, cls.relay, cls.third = cls.cluster.nodes
        cls.cluster.create_database(0, cls.owner)

    def test_deleting_the_last_database_shows_no_shared_one_until_share(self):
        self.add_user("worker")
        self.cluster.create_database(0, self.owner, "--user", "worker", "--maxmemory", "5mb")
        worker = self.log_in(self.relay, "worker")
        worker.send("BRPOP", "jobs", 0)
        wait_until(lambda: self.relay.info_single("clients")["blocked_clients"] == "1",
                   SECONDS, "it waits")
        self.cluster.database("delete", 0, "--user", "worker", "--yes")
        self.relay.call_single("RPUSH", "jobs", "of another application")
        self.log_in(self.third, "worker").call("RPUSH", "jobs", "own")
        self.assertEqual(worker.read(), [b"jobs", b"own"])
        self.assertEqual(self.databases_of("worker")[0]["maxmemory"], 5 << 20)
        self.cluster.database("delete", 0, "--user", "worker", "--yes")
        self.assertEqual(worker.call("LLEN", "jobs"), 0)
        self.cluster.database("share", "--user", "worker")
        self.assertEqual(worker.call("LLEN", "jobs"), 1)

    def test_create_says_what_the_user_shares_and_loses(self):
        words = [self.settings.cli_binary, "database", "create", "3", "--user", "misspelt",
                 "--node", self.relay.address]
        result = complete(words, capture_output=True)
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertIn("shares channels, scripts, function libraries and tracking", result.stdout)
        self.assertIn("no ACL user 'misspelt'", result.stderr)
        self.assertIn("does not see the", result.stderr)
        self.cluster.database("set", 3, "--user", "misspelt", "--isolated")
        self.assertTrue(self.databases_of("misspelt")[3]["isolated"])

    def test_a_new_number_gets_the_limit_and_the_shard_of_the_users_first(self):
        self.add_user("limited")
        self.cluster.create_database(0, self.owner, "--user", "limited", "--maxmemory", "5mb",
                                     "--maxmemory-policy", "allkeys-lru")
        client = self.log_in(self.relay, "limited")
        replies = client.pipeline([("SELECT", 1), ("SET", "k", 1), ("SELECT", 2), ("SET", "l", 2),
                                   ("SWAPDB", 1, 2), ("MOVE", "k", 0)])
        self.assertEqual(replies[-2:], ["OK", 1])
        new = self.databases_of("limited")[2]
        self.assertEqual((new["maxmemory"], new["maxmemory_policy"]), (5 << 20, "allkeys-lru"))

    def test_reads_create_nothing_and_notice_a_later_database(self):
        cache, reader = self.connect(self.relay, 7, protocol=3), self.connect(self.relay, 7)
        replies = cache.pipeline([
            ("CLIENT", "TRACKING", "ON"), ("GET", "k"), ("XREAD", "STREAMS", "s", 0),
            ("EVAL_RO", "return redis.call('GET', 'k')", 0),
            ("XREAD", "BLOCK", 1, "STREAMS", "s", 0),
            ("CONFIG", "GET", "nothing"), ("MULTI",), ("GET", "k"), ("EXEC",)])
        self.assertEqual(replies, ["OK", None, None, None, None, {}, "OK", "QUEUED", [None]])
        reader.send("XREAD", "BLOCK", 0, "STREAMS", "s", "$")
        wait_until(lambda: self.relay.info_single("clients")["blocked_clients"] == "1",
                   SECONDS, "it waits")
        self.assertNotIn(7, self.databases_of(""))
        self.third.call_single("XADD", "s", "1-1", "f", "v", database=7)
        self.assertEqual(reader.read(), [[b"s", [[b"1-1", [b"f", b"v"]]]]])
        self.assertEqual(cache.read(), Push([b"invalidate", None]))
