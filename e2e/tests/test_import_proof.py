"""slotmesh import, export and compare claim success only if the destination has the data."""

import contextlib
import os
import re
import time

from benchmark.contenders import formed
from harness.copies import (
    COPY_SECONDS,
    READY,
    RESUME,
    RunningCopy,
    dump_seconds,
    fill_sorted_set,
    writing,
)
from harness.node import Node
from harness.process import attempt, json_in
from harness.rewriting_proxy import RewritingProxy
from harness.settings import rounds
from harness.shifted_clock import ShiftedClock
from harness.single_port import SinglePortTest
from harness.suite import E2eTest, slotmesh_only
from harness.valkey import as_valkey, needs_valkey
from harness.waits import wait_until
from tests.test_export import YEAR_2100_MS, strings_of
from tests.test_import import DEBUG
from tests.test_import_libraries import library
from tests.test_rdb import fill

CONSENT = "--accept-data-loss"
FORECAST = "this change evicts about"
SUCCESS = "has what the source had"


@needs_valkey
@slotmesh_only("it is our command")
class ProofCase(E2eTest):
    """`old` is a Valkey, and `new` a slotmesh node."""

    def setUp(self) -> None:
        self.old = self.started(Node(as_valkey(self.settings), self.home(), DEBUG, cluster=False))
        self.new = self.started(Node(self.settings, self.home(), DEBUG, cluster=False))
        self.sides = [self.old.address, "--node", self.new.address]

    def home(self) -> str:
        return self.path(self._testMethodName)

    def started(self, node: Node) -> Node:
        self.addCleanup(node.release)
        node.start()
        return node

    def expect(self, code: int, text: str, command: str, *options: object) -> str:
        got, says = attempt(self.settings.cli_binary, command, *self.sides, *options, timeout=900)
        self.assertEqual(got, code, says)
        self.assertIn(text, says)
        return says

    def follow(self, *options: object, command: str = "import") -> RunningCopy:
        tool = RunningCopy(self.settings, self.folder, command, *self.sides, *options)
        self.addCleanup(tool.stop)
        tool.await_text(READY if "--verify" in options else "following")
        return tool

    def end(self, tool: RunningCopy, code: int, text: str) -> None:
        self.assertEqual(tool.stop(), code, tool.log())
        self.assertIn(text, tool.log())

    def await_same(self) -> None:
        wait_until(lambda: strings_of(self.new) == strings_of(self.old), COPY_SECONDS,
                   "both have the same strings")


def leave_room(node: Node, room_bytes: int) -> None:
    limit = int(node.info("memory")["used_memory"]) + room_bytes
    node.call("CONFIG", "SET", "maxmemory", limit, "maxmemory-policy", "allkeys-lru")


class VerifiedImportTest(ProofCase):
    def test_a_copy_that_would_evict_changes_nothing(self) -> None:
        self.old.call("FUNCTION", "LOAD", library("refused"))
        for node, prefix in ((self.old, "old"), (self.new, "new")):
            node.call("DEBUG", "POPULATE", 5000, prefix, 2000)
            leave_room(node, 2_000_000)
            node.call("SAVE")
        digests = [node.call("DEBUG", "DIGEST") for node in (self.old, self.new)]
        file = f"{self.old.folder}/dump.rdb"
        for command, other, *options in (("import", self.old.address, "--once"),
                                         ("export", self.old.address, "--once"),
                                         ("import", file), ("restore", file)):
            self.sides[0] = other
            self.assertIn(CONSENT, self.expect(1, FORECAST, command, *options, "--replace"))
            self.expect(1, FORECAST, command, *options, "--replace", "--dry-run")
            self.expect(0, FORECAST, command, *options, "--replace", "--dry-run", CONSENT)
        self.assertEqual([node.call("DEBUG", "DIGEST") for node in (self.old, self.new)], digests)
        self.assertEqual(self.new.call("FUNCTION", "LIST"), [])

    def test_replaced_keys_need_no_room(self) -> None:
        for node in (self.old, self.new):
            node.call("DEBUG", "POPULATE", 15_000, "key", 2000)
        self.old.call("SAVE")
        leave_room(self.new, 10_000_000)
        for mode in ("--mirror", "--replace"):
            self.expect(0, "15000", "import", "--once", mode)
        self.sides[0] = f"{self.old.folder}/dump.rdb"
        for command in ("import", "restore"):
            self.expect(0, "15000 keys", command, "--replace")
        self.assertEqual(self.new.call("DBSIZE"), 15_000)

    def test_data_that_shrinks_here_is_not_refused(self) -> None:
        fills = ("for i = 1, 400 do for j = 1, 1000 do redis.call('SADD', i, i * j) end end",
                 "for i = 1, 40000 do for j = 1, 10 do "
                 "redis.call('HSET', i, ('n'):rep(50) .. j, j) end end")
        sources = (self.old.address, f"{self.old.folder}/dump.rdb")
        for script, source, options in zip(fills, sources, (["--once"], []), strict=True):
            for node in (self.old, self.new):
                node.call("FLUSHALL", "SYNC")
            self.old.call("EVAL", script, 0)
            self.old.call("SAVE")
            leave_room(self.new, int(self.old.info("memory")["used_memory_dataset"]) * 35 // 100)
            self.sides[0] = source
            self.assertNotIn(FORECAST, self.expect(0, "", "import", *options))
            self.assertEqual(self.new.call("DBSIZE"), self.old.call("DBSIZE"))

    def test_unforeseen_evictions_fail_the_import_unless_info_is_denied(self) -> None:
        self.old.call("DEBUG", "POPULATE", 10_000, "key", 2000)
        leave_room(self.new, 15_000_000)
        self.assertIn(CONSENT, self.expect(1, "and evicted", "import", "--once"))
        self.new.call("ACL", "SETUSER", "default", "-info")
        self.addCleanup(self.new.call, "ACL", "SETUSER", "default", "+info")
        self.expect(0, "10000", "import", "--once", "--replace")

    def test_evictions_replace_the_success_and_fail_the_proof(self) -> None:
        self.old.call("DEBUG", "POPULATE", 5000, "key", 2000)
        self.old.call("SAVE")
        leave_room(self.new, 4_000_000)
        self.assertNotIn(SUCCESS, self.expect(0, "and evicted", "import", "--once", CONSENT))
        self.expect(1, "and evicted", "import", "--once", "--mirror", "--verify", CONSENT)
        self.sides[0] = f"{self.old.folder}/dump.rdb"
        self.expect(0, "and evicted", "import", "--replace", CONSENT)
        self.expect(2, "need a running source", "import", "--verify")

    def test_a_mirror_resumes_and_deletes_only_with_consent(self) -> None:
        self.old.call("DEBUG", "POPULATE", 1000)
        self.old.call("MOVE", "key:999", 3)
        self.old.call("FUNCTION", "LOAD", library("gone"))
        self.follow().kill()
        self.expect(1, "give --mirror", "import", "--once")
        self.expect(0, SUCCESS, "import", "--once", "--mirror")
        with self.old.connect() as connection:
            connection.pipeline([("DEL", *(f"key:{i}" for i in range(500))), ("SET", "key:500", 1),
                                 ("FUNCTION", "FLUSH"), ("SELECT", 3), ("FLUSHDB",)])
        before = strings_of(self.new)
        self.assertIn("library 'gone'", self.expect(1, "501 keys", "import", "--once", "--mirror"))
        self.assertEqual(strings_of(self.new), before)
        self.expect(0, "Deleted 501 keys", "import", "--once", "--verify", *RESUME)
        self.assertEqual(strings_of(self.new), strings_of(self.old))
        self.assertEqual(self.new.call("FUNCTION", "LIST"), [])

    def test_a_writer_that_still_runs_is_reported(self) -> None:
        with writing(self.old, "INCR", "count"):
            for code, options in ((0, ()), (1, ("--mirror", "--verify"))):
                tool = self.follow(*options)
                self.end(tool, code, 'still written to, for example its key "count"')
                self.assertNotIn(SUCCESS, tool.log())

    def test_keys_and_fields_that_expire_are_no_writers(self) -> None:
        tool = self.follow("--verify")
        with self.old.connect() as connection:
            for ms in range(20, 8000, 20):
                connection.pipeline([("SET", ms, 1, "PX", ms),
                                     ("HSETEX", "hash", "PX", ms, "FIELDS", 1, ms, 1)])
        self.end(tool, 0, "Verified")

    def test_a_write_to_the_destination_fails_the_proof(self) -> None:
        self.old.call("MSET", "early", 1, "late", 1)
        tool = self.follow("--verify", "-o", "json")
        self.new.call("SET", "early", 2)
        tool.await_text('differing: 1 key, such as "early"')
        self.new.call("RENAME", "late", "other")
        self.end(tool, 1, '"verified":false')
        found = {key["key"]: key["difference"]
                 for key in json_in(tool.log())["differences"]["keys"]}
        self.assertEqual(found, {"early": "value", "late": "missing", "other": "extra"})

    def test_changes_of_the_destination_that_tracking_does_not_name_fail_the_proof(self) -> None:
        self.new.call("SET", "key", 1)
        for commands in ([("FLUSHALL",)], [("SWAPDB", 0, 1)],
                         [("CLIENT", "KILL", "TYPE", "normal"), ("DEL", "key")]):
            tool = self.follow("--verify", *RESUME, command="export")
            with self.old.connect() as connection:
                connection.pipeline(commands)
            self.end(tool, 1, "1 missing")

    def test_the_end_reads_only_the_keys_that_have_changed(self) -> None:
        self.old.call("DEBUG", "POPULATE", 5000)
        self.new.call("SET", "own", 1)
        tool = self.follow("--verify", "--replace")
        self.old.call("CONFIG", "RESETSTAT")
        self.old.call("SET", "key:1", "new")
        self.end(tool, 0, "only the destination has were not compared")
        statistics = self.old.info("commandstats")
        self.assertRegex(statistics["cmdstat_dump"], r"^calls=\d,")
        self.assertNotIn("cmdstat_scan", statistics)

    def test_the_opposite_copy_is_refused(self) -> None:
        for first, second in (("import", "export"), ("export", "import")):
            tool = self.follow(command=first)
            self.expect(1, "opposite direction", second, "--once", "--replace")
            self.end(tool, 0, "has what")


class ImportSourceTest(ProofCase):
    def refuse(self, *refused: bytes) -> None:
        """Puts a proxy before the source that refuses each request with one of these words."""
        error = ["EVAL", "return redis.error_reply('ERR command is not allowed')", 0]
        proxy = RewritingProxy(self.old, lambda words: error if {*words} & {*refused} else words)
        self.addCleanup(proxy.close)
        self.sides[0] = proxy.address

    def test_a_large_busy_key_is_paced_until_the_end(self) -> None:
        fill_sorted_set(self.old, "board", 50_000)
        tool = self.follow()
        self.old.call("CONFIG", "RESETSTAT")
        begin = time.monotonic()
        for turn in range(30):
            self.old.call("ZADD", "board", turn, "player")
            self.old.call("SET", "small", turn)
            self.await_same()
        # Each dump but the last has bought its pause, however slow the machine is.
        spent = dump_seconds(self.old)
        slowest = float(self.old.info("latencystats")["latency_percentiles_usec_dump"]
                        .rpartition("=")[2]) / 1e6
        self.assertLess(spent - slowest, 0.03 * (time.monotonic() - begin))
        self.end(tool, 0, 'The large key "board"')
        self.assertEqual(self.new.call("ZSCORE", "board", "player"), b"29")

    def test_a_lost_connection_is_repaired(self) -> None:
        self.old.call("MSET", "goes", 1, "changes", 1)
        self.new.call("SET", "own", 1)
        tool = self.follow("--replace")
        with self.old.connect() as connection:
            connection.pipeline([("CLIENT", "KILL", "USER", "default"), ("DEL", "goes"),
                                 ("SET", "changes", 2)])
        self.end(tool, 0, SUCCESS)
        self.assertEqual(strings_of(self.new), {0: {b"own": b"1", b"changes": b"2"}})

    def test_a_source_that_restarts_empty_does_not_empty_the_destination(self) -> None:
        with formed(as_valkey(self.settings), self.folder, 1) as cluster:
            for source in (cluster.nodes[0], self.old):
                source.call("SET", "key", 1)
                self.sides[0] = source.address
                tool = self.follow("--replace")
                source.kill()
                source.start()
                self.end(tool, 1, "has restarted")
                self.assertEqual(self.new.call("GET", "key"), b"1")

    def test_a_stall_or_an_idle_timeout_costs_no_second_copy(self) -> None:
        self.old.call("SET", "key", 1)
        tool = self.follow("--timeout", 2)
        self.old.call("CONFIG", "RESETSTAT")
        self.old.call("DEBUG", "SLEEP", 3)
        self.old.call("SET", "key", 2)
        self.await_same()
        self.old.call("CONFIG", "SET", "timeout", 3)
        with self.old.connect() as idle, contextlib.suppress(ConnectionError):
            idle.read()
        self.end(tool, 0, SUCCESS)
        self.assertNotIn("cmdstat_scan", self.old.info("commandstats"))

    def test_hosted_and_older_servers_are_followed(self) -> None:
        for refused in ((b"REDIRECT", b"ROLE", b"CLUSTER"), (b"HELLO", b"PEXPIRETIME")):
            self.refuse(*refused)
            tool = self.follow("--replace")
            self.old.call("SET", "key", str(refused), "EX", 1000)
            self.await_same()
            self.end(tool, 0, SUCCESS)
            self.assertIn(self.new.call("TTL", "key"), range(500, 1100))

    def test_without_tracking_only_once_copies(self) -> None:
        self.old.call("SET", "key", 1)
        self.old.call("ACL", "SETUSER", "default", "-client|tracking")
        self.assertNotIn(SUCCESS, self.expect(0, "were not followed", "import", "--once"))
        self.assertEqual(self.new.call("GET", "key"), b"1")
        self.expect(4, "only --once", "import", "--mirror")
        self.expect(0, "were not followed", "import", "--once", "--mirror", "--verify")

    def test_deadlines_arrive_exactly(self) -> None:
        with self.old.connect() as connection:
            connection.pipeline([("SET", i, 1, "PXAT", YEAR_2100_MS) for i in range(3000)])
        self.expect(0, SUCCESS, "import", "--once")
        with self.new.connect() as connection:
            deadlines = connection.pipeline([("PEXPIRETIME", i) for i in range(3000)])
        self.assertEqual(set(deadlines), {YEAR_2100_MS})

    def test_between_clocks_that_disagree_a_key_keeps_its_remaining_time(self) -> None:
        clock = ShiftedClock(self.home())
        clock.shift(3600)
        self.new.stop()
        self.new.environment = clock.environment
        self.new.start()
        self.old.call("SET", "key", 1, "EX", 1000)
        self.expect(0, "Verified", "import", "--once", "--verify")
        self.assertIn(self.new.call("TTL", "key"), range(500, 1100))

    def test_the_rate_limit_holds_until_the_end(self) -> None:
        values = [word for i in range(200) for word in (i, os.urandom(1000))]
        self.old.call("MSET", *values)
        for words in (("import", "--once"), ("compare",)):
            begin = time.monotonic()
            self.expect(0, "", *words, "--rate-limit", "100kb")
            self.assertGreater(time.monotonic() - begin, 1.5)
            self.expect(2, "not a size", *words, "--rate-limit", "fast")
        for node in (self.old, self.new):
            node.call("FLUSHALL")
        tool = self.follow("--rate-limit", 1)
        self.old.call("MSET", *values)
        wait_until(lambda: re.search(r"200 behind by [1-9][\d.]+ s, the end takes", tool.log()),
                   COPY_SECONDS, "the progress shows the backlog")
        self.end(tool, 0, SUCCESS)
        self.assertEqual(strings_of(self.new), strings_of(self.old))

    def test_a_huge_value_is_read_and_copied(self) -> None:
        megabytes = rounds(70, nightly=520)  # The second exceeds a request, and needs 4 GB.
        self.old.call("CONFIG", "SET", "rdbcompression", "no")
        with self.old.connect() as connection:
            for field in range(megabytes):
                connection.call("HSET", "huge", field, bytes(1 << 20))
        self.expect(1, "1 missing", "compare")
        self.expect(0, "Verified", "import", "--once", "--verify")
        self.assertEqual(self.new.call("HLEN", "huge"), megabytes)


class CompareTest(ProofCase):
    def test_all_types_and_encodings_are_equal_after_an_import(self) -> None:
        with self.old.connect() as connection:
            fill(connection)
        says = self.expect(1, "more\n", "compare")
        self.assertEqual(says.count(" in database "), 20)
        self.assertEqual(self.new.call("DBSIZE"), 0)
        self.expect(0, "Verified", "import", "--once", "--verify")
        self.old.call("ACL", "SETUSER", "shop")
        self.assertNotIn("modules", self.expect(0, "lacks these users: shop.", "compare"))

    def test_each_kind_of_difference_is_found(self) -> None:
        stream = "XADD K 1-1 f v; XGROUP CREATE K g 0; XREADGROUP GROUP g c STREAMS K >"
        plants = [
            ("missing", "SET K 1", "DEL K"),
            ("extra", "DEL K", "SELECT 5; SET K 1; SELECT 0"),
            ("type", "SADD K 1", "SET K 1"),
            ("value", "SET K 1", "INCR K"),
            ("value", "RPUSH K a b", "RPOPLPUSH K K"),
            ("value", "SADD K a b", "SREM K a; SADD K c"),
            ("value", "ZADD K 1 a 2 b", "ZADD K 2 a 1 b"),
            ("value", "HSET K a 1", "HSET K a 2"),
            ("value", "HSETEX K EX 5000 FIELDS 1 a 1", "HEXPIRE K 9000 FIELDS 1 a"),
            ("value", stream, "XADD K 2-1 f v"),
            ("deadline", "SET K 1 EX 5000", "EXPIRE K 9000"),
            ("deadline", "SET K 1 EX 5000", "PERSIST K"),
            ("groups", stream, "XACK K g 1-1"),
            ("groups", stream, "XGROUP SETID K g 0"),
            ("groups", stream, "XSETID K 9-9"),
        ]

        def apply(node: Node, column: int) -> None:
            with node.connect() as connection:
                for key, plant in enumerate(plants):
                    for command in plant[column].split(";"):
                        connection.call(*(key if word == "K" else word for word in command.split()))

        apply(self.old, 1)
        for name in ("missing", "value"):
            self.old.call("FUNCTION", "LOAD", library(name))
        self.expect(0, SUCCESS, "import", "--once")
        self.expect(0, "No difference in 14 keys", "compare")
        self.new.call("FUNCTION", "DELETE", "missing")
        for name in ("extra", "value"):
            self.new.call("FUNCTION", "LOAD", "REPLACE", library(name, version=2))
        self.expect(1, "0 differing. Libraries: 3.", "compare")
        apply(self.new, 2)
        found = json_in(self.expect(1, "", "compare", "-o", "json"))["differences"]
        self.assertEqual({int(key["key"]): key["difference"] for key in found["keys"]},
                         dict(enumerate(plant[0] for plant in plants)))
        self.assertEqual([found[count] for count in ("missing", "extra", "differing")], [1, 1, 13])
        self.assertEqual(found["libraries"], {name: name for name in ("missing", "extra", "value")})

    def test_a_key_is_read_again_and_lacking_modules_and_indexes_are_named(self) -> None:
        for node in (self.old, self.new):
            node.call("MSET", "key", 1, "other", 2)
        modules = "return {{'name', 'search', 'ver', 1}, {'name', 'graph', 'ver', 1}}"
        once = {(b"DUMP", b"key"): ["DUMP", "other"],
                (b"MODULE", b"LIST"): ["EVAL", modules, 0],
                (b"FT._LIST",): ["EVAL", "return {'products'}", 0]}
        proxy = RewritingProxy(self.old, lambda words: once.pop(tuple(words), words))
        self.addCleanup(proxy.close)
        self.sides[0] = proxy.address
        lacks = json_in(self.expect(0, "", "compare", "-o", "json"))["lacks"]
        self.assertEqual(lacks, {"users": [], "modules": ["graph"], "indexes": ["products"]})
        self.assertEqual(once, {})

    def test_a_server_is_not_compared_with_itself(self) -> None:
        self.sides[0] = self.new.address
        self.expect(1, "the same server", "compare")


class VerifiedDatabasesTest(SinglePortTest, ProofCase):
    primaries = 2

    def test_whole_databases_move_in_and_back(self) -> None:
        first, second = self.cluster.nodes
        for number, node in ((0, first), (1, second), (7, second)):
            self.cluster.create_database(number, node)
        self.sides[2] = f"{first.host}:{first.single_port}"
        self.old.call("MSET", "a", 1, "b", 1)
        self.old.call("MOVE", "b", 1)
        first.call_single("SET", "stale", 1, database=1)
        first.call_single("SET", "a", "neighbour", database=7)

        tool = self.follow("--verify", *RESUME)
        self.expect(1, "opposite direction", "export", "--once", "--replace")
        first.call_single("SET", "b", 2, database=1)
        self.end(tool, 1, "0 missing, 0 extra, 1 differing")
        tool = self.follow("--verify", "--mirror")
        self.cluster.move_database(1, first)
        self.old.call("COPY", "a", "a", "DB", 2)
        self.end(tool, 0, "did not use: 7.")
        self.expect(1, "0 missing, 1 extra, 0 differing", "compare")

        first.call_single("DEL", "b", database=1)
        tool = self.follow("--verify", *RESUME, command="export")
        first.call_single("SET", "a", 2)
        self.end(tool, 0, "Verified")
        self.assertEqual(strings_of(self.old),
                         {0: {b"a": b"2"}, 2: {b"a": b"1"}, 7: {b"a": b"neighbour"}})
        self.expect(0, "No difference", "compare")
