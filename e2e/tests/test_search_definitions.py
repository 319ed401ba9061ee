"""Search indexes reach every node, and come back from files, backups and imports."""

import concurrent.futures
import os
import pathlib
import unittest
from collections.abc import Callable
from typing import Any

from harness.backups import QUICK, BackupTest
from harness.copies import READY, RunningCopy
from harness.node import Node
from harness.resp import RespError
from harness.shared_config import SECONDS
from harness.slots import hash_slot
from harness.suite import slotmesh_only
from harness.waits import wait_until

REDISEARCH = "/usr/lib/redis/modules/redisearch.so"
SCHEMA = ("PREFIX", 1, "p:", "SCHEMA", "kind", "TAG")
Call = Callable[..., Any]


def names(call: Call) -> list[str]:
    return call("FT._LIST")


def count(call: Call, index: str = "alias", query: str = "@kind:{a}") -> int:
    return call("FT.SEARCH", index, query, "LIMIT", 0, 0)[0]


def fill(call: Call) -> None:
    call("FT.CREATE", "shop", *SCHEMA)
    call("FT.ALIASADD", "alias", "shop")
    call("HSET", "p:1", "kind", "a", "price", 5)


def file_with_module_data(data_type: str) -> bytes:
    """An RDB file without a checksum: a number and a string of that module, and the key k."""
    alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
    type_id = sum(alphabet.index(letter) << 58 - 6 * i for i, letter in enumerate(data_type))
    data = b"\xf7\x81" + type_id.to_bytes(8, "big") + b"\2\1" + b"\2\1\5\4shop\0"
    return b"REDIS0011" + data + b"\xfe\0\0\1k\1v\xff" + bytes(8)


@slotmesh_only("built-in search")
class StandaloneIndexesTest(BackupTest):
    def in_database(self, node: Node, number: int) -> Call:
        connection = self.enterContext(node.connect())
        connection.call("SELECT", number)
        return connection.call

    def test_each_kind_of_file_keeps_them(self) -> None:
        node = self.standalone({"appendonly": "yes"})
        fill(self.in_database(node, 2))
        self.in_database(node, 2)("FT.ALTER", "alias", "SCHEMA", "ADD", "price", "NUMERIC")
        fill(node.call)
        node.call("EVAL", "for i = 1, 20000 do redis.call('HSET', 'p:' .. i, 'kind', i) end", 0)
        node.call("FT.DROPINDEX", "shop", "DD")
        node.call("SET", "plain", 1)
        for preamble in (None, "no", "yes"):
            if preamble:
                node.call("CONFIG", "SET", "aof-use-rdb-preamble", preamble)
                node.call("BGREWRITEAOF")
                node.await_idle()
            node.stop()
            node.start()
            self.assertEqual(count(self.in_database(node, 2), query="@price:[5 5]"), 1, preamble)
            self.assertEqual((names(node.call), node.call("KEYS", "*")), ([], [b"plain"]))
        node.call("DEBUG", "RELOAD")
        self.assertEqual(count(self.in_database(node, 2)), 1)

    def test_a_replica_follows_changes_and_flushes(self) -> None:
        primary = self.standalone({"repl-diskless-sync-delay": 0})
        for load, flush in (("disabled", "FLUSHALL"), ("swapdb", "FLUSHDB")):
            replica = self.standalone({"repl-diskless-load": load})
            replica.call("FT.CREATE", "own", *SCHEMA)
            fill(primary.call)
            replica.call("REPLICAOF", primary.host, primary.port)
            replica.await_link()
            self.assertEqual((names(replica.call), count(replica.call)), (["shop"], 1))
            self.assertRaisesRegex(RespError, "^READONLY", replica.call, "FT.DROPINDEX", "shop")
            primary.call("FT.CREATE", "later", *SCHEMA)
            wait_until(lambda r=replica: count(r.call, "later") == 1, SECONDS, "it has the index")
            primary.call(flush)
            wait_until(lambda r=replica: names(r.call) == [], SECONDS, "it has no index")

    def test_import_recreates_them_and_export_prints_them(self) -> None:
        source, target = self.standalone(), self.standalone()
        fill(self.in_database(source, 1))
        rich = ("FT.CREATE rich ON JSON PREFIX 2 a b LANGUAGE german SCORE 0.5 SCORE_FIELD $.s "
                "STOPWORDS 1 der SCHEMA $.t AS t TEXT WEIGHT 2 NOSTEM $.k AS k TAG CASESENSITIVE "
                "$.v AS v VECTOR HNSW 14 TYPE FLOAT32 DIM 3 DISTANCE_METRIC IP M 8 "
                "EF_CONSTRUCTION 50 EF_RUNTIME 20 EPSILON 0.5")
        source.call(*rich.split())
        self.assertIn('would create the search index "shop" of database 1',
                      self.tool("import", source.address, "--dry-run", node=target))
        self.assertEqual(names(target.call), [])
        self.assertEqual(self.json("import", source.address, "--once", node=target)["indexes"], 2)
        self.assertEqual(count(self.in_database(target, 1), "shop"), 1)
        self.assertIn(rich, self.tool("export", source.address, "--once", "--replace", node=target))

    def test_a_copy_that_cannot_create_one_fails_but_brings_the_keys(self) -> None:
        source, target = self.standalone(), self.standalone()
        fill(source.call)
        source.call("SAVE")
        path = os.path.join(source.folder, "dump.rdb")
        target.call("ACL", "SETUSER", "default", "-ft.create")
        live = ("import", source.address, "--once")
        for words in (live, ("import", path), ("restore", path)):
            self.assertIn("FT.CREATE shop", self.tool(*words, node=target, code=1))
            self.assertEqual(target.call("DEL", "p:1"), 1)
        result = self.json(*live, "--verify", node=target, code=1)
        self.assertEqual((result["verified"], len(result["index_failures"])), (False, 1))
        for words in (live, ("import", path)):
            self.tool(*words, "--replace", "--without-indexes", node=target)

    def test_an_import_names_a_missing_one_at_once_and_retries_it_at_the_end(self) -> None:
        source, target = self.standalone(), self.standalone()
        fill(source.call)
        target.call("FT.CREATE", "shop", "SCHEMA", "price", "NUMERIC")
        self.tool("import", source.address, "--dry-run", node=target, code=1)
        tool = RunningCopy(self.settings, self.home, "import", source.address, "--verify",
                           "--node", target.address)
        self.addCleanup(tool.stop)
        tool.await_text(READY)
        self.assertIn("Cannot recreate", tool.log())
        target.call("FT.DROPINDEX", "shop")
        self.assertEqual(tool.stop(), 0, tool.log())
        wait_until(lambda: count(target.call, "shop") == 1, SECONDS, "the key is indexed")

    def test_a_file_replaces_a_different_index_only_on_request(self) -> None:
        source, target = self.standalone(), self.standalone()
        fill(source.call)
        source.call("SAVE")
        path = os.path.join(source.folder, "dump.rdb")
        for verb, code in (("restore", 0), ("import", 1)):
            target.call("FLUSHALL")
            target.call("FT.CREATE", "shop", "SCHEMA", "price", "NUMERIC")
            self.assertIn("keeps another of that name",
                          self.tool(verb, path, node=target, code=code))
            self.assertEqual(count(target.call, "shop", "@price:[5 5]"), 1)
            self.tool(verb, path, "--replace", node=target)
            self.assertEqual(count(target.call), 1)

    def test_the_indexes_of_a_missing_module_are_skipped_with_advice(self) -> None:
        node = self.standalone()
        path = pathlib.Path(node.folder, "dump.rdb")
        for data_type in ("ft_index0", "scdtype00", "Vk-Search"):
            advice = rf"Skipped the indexes .*{data_type}.*FT\.CREATE"
            path.write_bytes(file_with_module_data(data_type))
            node.call("DEBUG", "RELOAD", "NOSAVE")
            wait_until(lambda t=data_type: f"({t})" in node.process.log(), SECONDS, "it warns")
            for verb in ("restore", "import"):
                self.assertEqual(node.call("GETDEL", "k"), b"v")
                self.assertRegex(self.tool(verb, path, node=node), advice)
            self.assertEqual(node.call("GETDEL", "k"), b"v")
        path.write_bytes(file_with_module_data("otherType"))
        self.assertRaises(RespError, node.call, "DEBUG", "RELOAD", "NOSAVE")

    def test_a_user_neither_sees_nor_changes_an_index_of_other_keys(self) -> None:
        node = self.standalone()
        fill(node.call)
        node.call("ACL", "SETUSER", "app", "on", ">word", "~own:*", "+@all")
        call = self.in_database(node, 0)
        call("AUTH", "app", "word")
        call("FT.CREATE", "own", "PREFIX", 1, "own:", "SCHEMA", "kind", "TAG")
        self.assertEqual(names(call), ["own"])
        for request in ("CREATE all SCHEMA kind TAG", "ALTER shop SCHEMA ADD n NUMERIC",
                        "DROPINDEX alias", "ALIASADD mine shop", "ALIASUPDATE alias own",
                        "ALIASDEL alias"):
            self.assertRaisesRegex(RespError, "^NOPERM", call, *f"FT.{request}".split())

    def test_json_indexes_need_the_built_in_json(self) -> None:
        node = self.standalone()
        create = ("ON", "JSON", "SCHEMA", "$.kind", "AS", "kind", "TAG")
        node.call("FT.CREATE", "old", *create)
        node.call("SAVE")
        node.stop()
        node.options["builtin-json"] = "no"
        node.start()
        self.assertRaisesRegex(RespError, "built-in JSON", node.call, "FT.CREATE", "new", *create)
        self.assertRaisesRegex(RespError, "built-in JSON", count, node.call, "old")
        node.call("FT.DROPINDEX", "old")

    @unittest.skipUnless(os.path.exists(REDISEARCH), "install redis-redisearch")
    def test_a_real_module_loads_only_without_indexes(self) -> None:
        node = self.standalone({"enable-module-command": "yes"})
        built_in = [b"name", b"search", b"ver", 80800]
        fill(node.call)
        self.assertRaisesRegex(RespError, "has indexes", node.call, "MODULE", "LOAD", REDISEARCH)
        self.assertIn(built_in, [row[:4] for row in node.call("MODULE", "LIST")])
        self.assertEqual(count(node.call), 1)
        node.call("FT.DROPINDEX", "shop")
        node.call("MODULE", "LOAD", REDISEARCH)
        self.assertNotIn(built_in, [row[:4] for row in node.call("MODULE", "LIST")])
        node.call("FT.CREATE", "real", "SCHEMA", "kind", "TAG")
        node.call("FT.ADD", "real", "d", 1, "FIELDS", "kind", "x")
        self.assertEqual(node.call("FT.SEARCH", "real", "@kind:{x}", "NOCONTENT"), [1, b"d"])


@slotmesh_only("built-in search")
class ClusterIndexesTest(BackupTest):
    def owner(self) -> Node:
        return self.cluster.node_of(self.cluster.owners()[hash_slot("p:1")])

    def test_every_node_has_the_one_index_that_was_created(self) -> None:
        first, second = self.form(2, options={"repl-diskless-sync-delay": 0})

        def create(node: Node) -> str:
            with node.connect() as connection:
                return str(connection.try_call("FT.CREATE", "race", "SCHEMA", node.port, "TAG"))

        with concurrent.futures.ThreadPoolExecutor() as pool:
            self.assertCountEqual(pool.map(create, self.nodes), ["OK", "Index already exists"])
        fill(self.owner().call)
        self.assertRaisesRegex(RespError, "already exists", fill, self.owner().call)
        self.assertEqual([count(node.call) for node in self.nodes], [1, 1])

        replica = self.make_node()
        replica.start()
        self.tool("add-node", replica.address, "--replica-of", first.node_id())
        wait_until(lambda: count(replica.call) == 1, SECONDS, "the new node has the index")
        for node in (replica, first, second):
            node.call("FT.DROPINDEX", "race")
        self.assertRaisesRegex(RespError, "^Unknown index name$", first.call, "FT.DROP", "race")
        with first.connect() as connection:
            replies = connection.pipeline([("MULTI",), ("FT.DROPINDEX", "shop", "DD"), ("EXEC",)])
        self.assertIn("transaction", str(replies[-1]))

        self.tool("config", "set", "timeout", 777)
        self.tool("config", "clear", "--yes")
        self.assertEqual(self.values("timeout"), ["0"] * 3)
        for node in reversed(self.nodes):
            node.stop()
        self.cluster.start()
        self.cluster.wait_healthy()
        for node in self.nodes:
            self.assertEqual((names(node.call), count(node.call)), (["shop"], 1))
        self.owner().call("FLUSHALL")
        self.assertEqual(count(replica.call), 0)

    def test_a_whole_database_takes_its_indexes_along(self) -> None:
        first, second = self.form(2)
        for flush in ("FLUSHDB", "FLUSHALL"):
            for node in self.nodes:
                fill(node.call_single)
                node.call_single(flush)
                self.assertEqual(names(node.call_single), [])
        self.tool("database", "delete", 0, "--yes")
        self.tool("database", "create", 0, "--on", first.address)
        fill(second.call_single)
        self.assertEqual(names(first.call) + first.call_single("FT._LIST", database=1), [])
        self.tool("database", "move", 0, "--to", second.address)
        self.assertEqual(count(first.call_single), 1)
        self.tool("database", "delete", 0, "--yes")
        wait_until(lambda: b'"indexes":[]' in first.call("SERVERBACKUP", "CONFIG"), SECONDS,
                   "the cluster has erased the record")
        fill(first.call_single)

    def test_backups_restore_them_into_other_shapes(self) -> None:
        first, _ = self.form(2, options=QUICK)
        first.call("FT.CREATE", "dropped", *SCHEMA)
        self.backup("start")
        self.checkpoint()
        first.call("FT.DROPINDEX", "dropped")
        fill(self.owner().call)
        fill(first.call_single)
        moment = self.checkpoint()
        first.call("FT.CREATE", "later", *SCHEMA)
        other = self.second_cluster(1).nodes[0]
        self.assertEqual(self.restore(other, "--at", moment, "--dry-run")["indexes"], 2)
        self.assertEqual(names(other.call), [])
        self.assertEqual(self.restore(other, "--at", moment)["indexes"], 2)
        for call in (other.call, other.call_single):
            self.assertEqual((names(call), count(call)), (["shop"], 1))

        self.target += "-full"
        self.backup("now")
        alone = self.standalone()
        self.restore(alone, "--only", "ordinary")
        self.assertEqual((names(alone.call), count(alone.call)), (["later", "shop"], 1))
        self.restore(alone, "--to-rdb", alone.folder)
        os.replace(*(os.path.join(alone.folder, name) for name in ("database-0.rdb", "dump.rdb")))
        alone.call("DEBUG", "RELOAD", "NOSAVE")
        self.assertEqual((names(alone.call), count(alone.call)), (["shop"], 1))
