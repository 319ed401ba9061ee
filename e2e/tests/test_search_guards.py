"""Search respects rights and limits, and leaves the server to the other clients."""

from pathlib import Path

from harness.connections import send_all
from harness.modules import REFUSED_SEARCH_COMMANDS
from harness.resp import RespError, encode
from harness.waits import wait_until
from search_model.client import SECONDS
from search_model.queries import pairs
from search_model.suite import STEADY, SearchTest

SCHEMA = ("SCHEMA", "tag", "TAG", "text", "TEXT", "n", "NUMERIC")
# Each phrase compares all positions of each LONG_TEXT, and matches none.
LONG_TEXT = "xx gap yy gap " * 500
LONG_QUERY = ("FT.SEARCH", "docs", " | ".join(['"xx yy"'] * 1000), "DIALECT", 2)


class GuardsTest(SearchTest):
    def start(self, nodes, count=20, text="plain words"):
        self.writer = self.client(nodes)
        nodes[0].call("FT.CREATE", "docs", "PREFIX", 1, "doc:", *SCHEMA)
        for number in range(count):
            self.writer.call("HSET", f"doc:{number}", "tag", "open", "text", text, "n", number)
        self.assertEqual(self.count(nodes[0]), count)
        return nodes[0]

    def count(self, connection, query="*", *options):
        return connection.call("FT.SEARCH", "docs", query, "LIMIT", 0, 0, "DIALECT", 2, *options)[0]

    def user(self, node, name, rules):
        node.call("ACL", "SETUSER", name, "on", ">secret", *rules.split())
        return self.log_in(node, name, "secret")

    def assert_refused(self, connection, error, *commands):
        for command in commands:
            with self.assertRaisesRegex(RespError, error, msg=command[:80]):
                connection.call(*command.split())

    def test_a_user_needs_to_read_all_prefixes_of_an_index(self):
        node = self.start(self.form(3, options=STEADY))
        node.call("FT.CREATE", "both", "PREFIX", 2, "doc:", "secret:", *SCHEMA)
        node.call("FT.CREATE", "all", *SCHEMA)
        node.call("FT.ALIASADD", "alias", "both")
        reader = self.user(node, "reader", "+@search %R~doc:*")
        self.assertEqual(self.count(reader), 20)
        for index in ("both", "all", "alias"):
            self.assert_refused(reader, "^NOPERM", f"FT.SEARCH {index} *", f"FT.INFO {index}",
                                f"FT.AGGREGATE {index} * LOAD *", f"FT.TAGVALS {index} tag",
                                f"FT.HYBRID {index} SEARCH * VSIM @v v", f"FT.EXPLAIN {index} *",
                                f"FT.PROFILE {index} SEARCH QUERY *", f"FT.CURSOR READ {index} 1")
        self.assert_refused(reader, "^NOPERM", "FT.DROPINDEX docs DD", "FT.ALIASLIST both",
                            "FT.CREATE brief PREFIX 1 doc: TEMPORARY 1 SCHEMA tag TAG")
        for rules in ("+@all ~doc:1*", "+@all ~doc:", "+@all ~doc:?", "+@all %W~doc:*",
                      "+@all -@search ~*", "+@search ~other:* (+ping ~doc:*)"):
            with self.subTest(rules):
                user = self.user(node, rules.replace(" ", ""), rules)
                self.assert_refused(user, "^NOPERM", "FT.SEARCH docs *")
        self.assert_refused(self.user(node, "elsewhere", "+@all ~* db=1"), "^NOPERM",
                            "FT.SEARCH docs *", "FT._LIST", "FT.DROPINDEX docs")
        self.assertEqual(self.count(node), 20)
        node.call("ACL", "SETUSER", "reader", "resetkeys")
        self.assert_refused(reader, "^NOPERM", "FT.SEARCH docs *")

    def test_dropping_an_index_is_dangerous_and_listing_them_is_for_admins(self):
        node = self.start([self.standalone(STEADY)])
        application = self.user(node, "application", "~* +@all -@dangerous")
        self.assert_refused(application, "^NOPERM", "FT.DROP docs", "FT.DROPINDEX docs DD",
                            "FT.TAGVALS docs tag", "FT.CREATE brief TEMPORARY 1 SCHEMA tag TAG")
        self.assertEqual(self.count(application), 20)
        self.assertEqual(application.call("FT._LIST"), ["docs"])
        self.assert_refused(self.user(node, "plain", "~* +@all -@admin"), "^NOPERM", "FT._LIST",
                            "FT.CONFIG GET *")

    def test_a_tenant_finds_only_its_own_indexes_and_documents(self):
        owner, relay = self.form(2, options=STEADY)
        self.start(self.nodes)
        for name in ("shop", "blog"):
            self.tool("users", "set", name, "on", ">secret", "~*", "+@all")
            self.tool("database", "create", 0, "--on", owner.address, "--user", name, "--isolated")
            tenant = self.enterContext(relay.connect_single())
            tenant.call("AUTH", name, "secret")
            self.assertEqual(tenant.call("FT._LIST"), [])
            self.assert_refused(tenant, "no such index", "FT.SEARCH docs *")
            tenant.call("FT.CREATE", "docs", *SCHEMA)
            tenant.call("HSET", name, "n", 1)
            self.assertEqual(tenant.call("FT.SEARCH", "docs", "*", "NOCONTENT"), [1, name.encode()])

    def test_parameters_stay_data_on_every_shard(self):
        node = self.start(self.form(3, options=STEADY))
        for value in ("*", "op*", "x|open", "x} | @tag:{open", "-x", "$other", "pla*", "x | plain"):
            with self.subTest(value):
                parameters = ("PARAMS", 4, "value", value, "other", "open")
                self.assertEqual(self.count(node, "@tag:{$value} | @text:$value", *parameters), 0)
                self.writer.call("HSET", f"doc:{value}", "tag", value)
                self.assertEqual(self.count(node, "@tag:{$value}", *parameters), 1)
        with self.assertRaises(RespError):
            self.count(node, "@n:[0 $value]", "PARAMS", 2, "value", "1] | @n:[0 99")

    def test_a_limit_gives_an_error_instead_of_a_shorter_answer(self):
        limits = {"search-max-search-results": 15, "search-max-aggregate-results": 15}
        node = self.start(self.form(3, options={**STEADY, **limits}))
        self.assertEqual(len(node.call("FT.SEARCH", "docs", "*", "NOCONTENT", "LIMIT", 0, 15)), 16)
        self.assertEqual(len(node.call("FT.AGGREGATE", "docs", "@n:[1 15]", "LOAD", 1, "n")), 16)
        self.assert_refused(node, "15", "FT.SEARCH docs * LIMIT 0 16",
                            "FT.SEARCH docs * LIMIT 10 6", "FT.AGGREGATE docs * LOAD 1 n")
        nested = "(" * 5000 + "1" + ")" * 5000
        self.assert_refused(node, "nest|deep", f"FT.SEARCH docs {nested}",
                            f"FT.AGGREGATE docs * APPLY {nested} AS x")

    def test_commands_outside_the_scope_are_refused_by_name(self):
        node = self.standalone()
        for name in REFUSED_SEARCH_COMMANDS:
            self.assert_refused(node, f"(?i){name} is not supported", name)

    def test_scripts_and_transactions_get_no_answer_from_one_shard_of_many(self):
        node = self.start(self.form(2, options=STEADY))
        self.assert_refused(node, "transaction",
                            "EVAL return(redis.call('FT.SEARCH','docs','*')) 0")
        with node.connect() as connection:
            replies = connection.pipeline([("MULTI",), ("FT.SEARCH", "docs", "*"), ("EXEC",)])
        self.assertRegex(repr(replies), "RespError.*transaction")

    def test_other_clients_are_served_during_a_long_query(self):
        node = self.start([self.standalone(STEADY)], 2000, LONG_TEXT)
        with self.assertRaisesRegex(RespError, "Timeout limit was reached"):
            node.call(*LONG_QUERY, "TIMEOUT", 1)
        with node.connect() as slow, node.connect() as other:
            send_all(slow, [("SET", "query", "running"), LONG_QUERY, ("SET", "query", "ended")])
            wait_until(lambda: other.call("GET", "query"), SECONDS, "the query has arrived")
            self.assertEqual(self.count(other, "@n:[1 5]"), 5)
            for number in range(20):
                self.assertEqual(other.call("DEL", f"doc:{number}"), 1)
                self.assertEqual(self.count(other, "@n:[0 19]"), 19 - number)
            self.assertEqual(other.call("GET", "query"), b"running")
        self.assertEqual(self.count(node), 1980)

    def test_a_temporary_index_takes_its_documents_from_every_node(self):
        nodes = self.form(4, 1, STEADY)
        self.start(nodes)
        self.writer.call("HSET", "other", "n", 1)
        nodes[-1].call("FT.CREATE", "brief", "PREFIX", 1, "doc:", "FILTER", "@n >= 5",
                       "TEMPORARY", 1, *SCHEMA)
        wait_until(lambda: all(node.call("FT._LIST") == ["docs"] for node in nodes), SECONDS,
                   "the index has expired")
        self.assertEqual(self.count(nodes[0]), 5)
        wait_until(lambda: sum(node.call("DBSIZE") for node in nodes) == 2 * 6, SECONDS,
                   "the replicas have deleted the documents")

    def test_a_pause_does_not_count_as_idle_time(self):
        node = self.start([self.standalone(STEADY)])
        with node.connect() as connection:
            connection.pipeline([("FT.CREATE", "brief", "TEMPORARY", 2, *SCHEMA),
                                 ("CLIENT", "PAUSE", 3000, "WRITE")])
            replies = connection.pipeline([("HSET", "doc:new", "n", 1), ("DBSIZE",),
                                           ("FT.SEARCH", "brief", "*", "LIMIT", 0, 0)])
        self.assertEqual(replies, [1, 21, [21]])

    def test_the_copy_of_a_temporary_index_is_permanent(self):
        source, (target,) = self.standalone(STEADY), self.form(1, options=STEADY)
        source.call("FT.CREATE", "brief", "FILTER", "@n > 0", "TEMPORARY", 3600, *SCHEMA)
        self.assertIn("is not TEMPORARY", self.tool("import", source.address, "--once"))
        definition = pairs(pairs(target.call("FT.INFO", "brief"))["index_definition"])
        self.assertEqual((definition["filter"], definition.get("temporary")), (b"@n > 0", None))

    def test_an_expired_index_stays_dropped_after_a_restart(self):
        node = self.start([self.standalone({**STEADY, "appendonly": "yes"})])
        node.call("FT.CREATE", "brief", "FILTER", "@n >= 5", "TEMPORARY", 1, *SCHEMA)
        wait_until(lambda: node.call("FT._LIST") == ["docs"], SECONDS, "the index has expired")
        node.stop()
        node.start()
        self.assertEqual((node.call("FT._LIST"), node.call("DBSIZE")), (["docs"], 5))

    def test_building_an_index_pauses_above_maxmemory(self):
        node = self.standalone(STEADY)
        for number in range(2000):
            node.call("HSET", number, "text", " ".join(f"w{number}x{word}" for word in range(200)))
        limit = int(node.info("memory")["used_memory"]) + (2 << 20)
        node.call("CONFIG", "SET", "maxmemory", limit)
        node.call("FT.CREATE", "docs", *SCHEMA)
        with node.connect() as connection:
            query = ("FT.SEARCH", "docs", "*", "TIMEOUT", 50)
            wait_until(lambda: "fit into maxmemory" in str(connection.try_call(*query)), SECONDS,
                       "a query names the cause")
        info = pairs(node.call("FT.INFO", "docs"))
        self.assertEqual(info["indexing"], 1)
        self.assertAlmostEqual(float(info["percent_indexed"]), info["num_docs"] / 2000, 2)
        self.assertLess(int(node.info("memory")["used_memory"]), 1.5 * limit)
        node.call("CONFIG", "SET", "maxmemory-policy", "allkeys-random")
        self.assertIn(self.count(node), range(1, 2000))

    def test_an_append_only_file_of_redisearch_loads_with_a_warning(self):
        node = self.standalone({**STEADY, "appendonly": "yes"})
        node.stop()
        (file,) = Path(node.folder).glob("appendonlydir/*incr.aof")
        file.write_bytes(encode(("_FT._CREATEIFNX", "docs", *SCHEMA)) + encode(("SET", "k", "v")))
        node.start()
        self.assertEqual(node.call("GET", "k"), b"v")
        self.assertRegex(node.process.log(), "Skipped .* docs SCHEMA tag TAG.* FT.CREATE")
