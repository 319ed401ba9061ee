"""slotmesh backup now, and the restore of what it has stored."""

import json
import os
import shutil
import signal
import time
from pathlib import Path

from harness.backups import QUICK, BackupTest, ListWriter, moment_text, seconds_of
from harness.contents import contents
from harness.modules import module
from harness.node import Node
from harness.slots import hash_slot
from harness.suite import slotmesh_only
from harness.tls import Certificates, TlsNode
from harness.valkey import as_valkey, needs_valkey
from harness.waits import wait_until
from harness.watched import ToolProcess
from tests.test_rdb import LIBRARY, fill


def held(nodes):
    return {key: value for node in nodes for key, value in contents(node).items()}


@slotmesh_only("backups")
class FullBackupTest(BackupTest):
    def filled_server(self):
        node = self.standalone()
        with node.connect() as connection:
            fill(connection)
        return node

    def test_all_types_go_from_a_server_through_replicas_into_a_cluster_of_another_shape(self):
        first = self.filled_server()
        self.backup("now", node=first)
        nodes = self.form(4, 1, {**QUICK, "cluster-databases": 16})
        self.assertEqual(self.restore(nodes[0])["libraries"], 1)

        def replicas_are_in_sync():
            layout = json.loads(nodes[3].call("SERVERBACKUP", "LAYOUT"))
            return all(shard["replicas"] for shard in layout["shards"])

        wait_until(replicas_are_in_sync, 30, "the ledger counts both replicas as in sync")
        stored = self.backup("now", node=nodes[3])
        self.assertCountEqual(stored["nodes"], [node.address for node in nodes[2:]])
        other = self.second_cluster(3, {"cluster-databases": 16})
        self.assertEqual(self.restore(other.nodes[0])["moment"], stored["moment"])
        self.assertEqual(held(other.nodes), contents(first))
        self.assertIn(LIBRARY.encode(), other.nodes[2].call("FUNCTION", "LIST", "WITHCODE")[0])
        self.assertEqual(self.verify("--deep")["compared"], 3)

    def test_users_settings_and_whole_databases_return(self):
        first, second = self.form(2, options=QUICK)
        self.tool("users", "set", "shop", "on", ">shop", "~*", "+@all")
        self.tool("config", "set", "timeout", 77)
        self.tool("config", "set", "maxmemory-samples", 9)
        self.tool("database", "create", 5, "--user", "shop", "--isolated", "--maxmemory", "9mb")
        self.tool("database", "create", 2, "--on", second.address)
        self.tool("database", "create", 3)
        with first.connect_single() as connection:
            connection.call("AUTH", "shop", "shop")
            connection.call("SELECT", 5)
            connection.call("SET", "private", 1)
            connection.call("FUNCTION", "LOAD", LIBRARY)
        first.call_single("SET", "shared", 2, database=2)
        self.backup("now")
        other = self.second_cluster(3, {"maxmemory-samples": 7})
        node = other.nodes[1]
        self.assertEqual(self.restore(node, "--dry-run")["new_databases"], 3)
        self.assertEqual(other.databases(), [])
        report = self.restore(node)
        self.assertEqual((report["restored"], report["kept"]), (2, ["setting maxmemory-samples"]))
        self.assertEqual(other.nodes[2].call("CONFIG", "GET", "timeout")[1], b"77")
        self.assertEqual(node.call_single("GET", "shared", database=2), b"2")
        with node.connect_single() as connection:
            connection.call("AUTH", "shop", "shop")
            connection.call("SELECT", 5)
            self.assertEqual(connection.call("KEYS", "*"), [b"private"])
            self.assertEqual(len(connection.call("FUNCTION", "LIST")), 1)
        self.assertEqual(node.call("FUNCTION", "LIST"), [])
        private = next(row for row in other.databases() if row["number"] == 5)
        self.assertEqual((private["maxmemory"], private["isolated"]), (9 << 20, True))
        self.assertIn("already", self.restore(node, code=1)["error"])
        keyless = ("--database-user", "shop", "--only", "ordinary")
        self.assertEqual(self.restore(node, *keyless)["libraries"], 1)
        with node.connect_single() as connection:
            connection.call("AUTH", "shop", "shop")
            connection.call("FUNCTION", "LOAD", "REPLACE", LIBRARY + "\n-- changed")
        self.assertIn("different function library", self.restore(node, *keyless, code=1)["error"])
        self.assertEqual(self.restore(node, "--replace")["restored"], 2)
        self.assertEqual(node.call("CONFIG", "GET", "maxmemory-samples")[1], b"9")
        self.cluster.node_of(self.cluster.owners()[hash_slot("b")]).call("SET", "b", 1)
        self.backup("now")
        alone = self.standalone()
        self.assertIn("--only ordinary", self.restore(alone, code=1)["advice"])
        self.assertEqual(self.restore(alone, "--only", "ordinary")["restored"], 1)
        self.assertEqual(alone.call("GETDEL", "b"), b"1")
        self.restore(alone, "--at", "", code=2)
        self.restore(alone, "--database-user", "shop")
        self.assertEqual(list(contents(alone)), [("db5", b"private")])
        self.assertEqual(len(alone.call("FUNCTION", "LIST")), 1)

    def test_a_restore_keeps_the_keys_of_users_apart(self):
        node, _ = self.form(2, options=QUICK)
        self.tool("users", "set", "shop", "on", ">shop", "~*", "+@all")
        self.tool("users", "set", "blog", "on", ">blog", "~*", "+@all", "-acl")
        self.tool("database", "create", 0, "--owner", "shop", "--isolated")
        self.tool("database", "create", 0, "--owner", "blog")

        def call(server, user, *words):
            with server.connect_single() as connection:
                connection.call("AUTH", user, user)
                return connection.call(*words)

        def restore_as(user, *words, code=0):
            url = f"redis://{user}:{user}@{node.host}:{node.single_port}"
            return self.restore(node, "--node", url, "--replace", *words, code=code)

        node.call_single("SET", "key", "shared")
        for user in ("shop", "blog"):
            call(node, user, "SET", "key", user)
        call(node, "shop", "FUNCTION", "LOAD", LIBRARY)
        self.backup("now")
        call(node, "shop", "FUNCTION", "FLUSH")
        for user, other in (("shop", "blog"), ("blog", "shop")):
            self.assertIn("the shared keys", restore_as(user, code=1)["error"])
            refusal = restore_as(user, "--database-user", other, code=1)
            self.assertIn(f"that user '{user}' sees", refusal["error"])
            call(node, user, "SET", "key", "newer")
            restore_as(user, "--database-user", user)
            self.assertEqual(call(node, user, "GET", "key"), user.encode())
        self.assertEqual(call(node, "shop", "FUNCTION", "LIST"), [])
        self.restore(node, "--database-user", "shop", "--keep-existing")
        self.assertEqual(len(call(node, "shop", "FUNCTION", "LIST")), 1)
        self.assertEqual(node.call("FUNCTION", "LIST"), [])

        other = self.second_cluster(1).nodes[0]
        self.restore(other, "--only", "ordinary")
        other.call_single("SET", "key", "shared")
        self.assertEqual([call(other, user, "GET", "key") for user in ("shop", "blog")], [None] * 2)

    def test_a_whole_database_returns_without_the_hash_slots_of_its_number(self):
        node, _ = self.form(2, options=QUICK)
        owner = self.cluster.node_of(self.cluster.owners()[hash_slot("b")])
        owner.call("SET", "b", "old")
        self.tool("database", "create", 0)
        node.call_single("SET", "lost", 1)
        self.backup("now")
        owner.call("SET", "b", "new")
        node.call_single("DEL", "lost")
        self.assertIn("--only whole", self.restore(node, "--database", 0, code=1)["advice"])
        ordinary = self.restore(node, "--database", 0, "--only", "ordinary", code=1)
        self.assertIn("Add --replace", ordinary["advice"])
        self.restore(node, "--database", 0, "--only", "whole")
        self.assertEqual((node.call_single("GET", "lost"), owner.call("GET", "b")), (b"1", b"new"))

    def test_the_users_of_a_server_return_or_the_report_says_why_not(self):
        node, alone = self.standalone(), self.standalone()
        node.call("ACL", "SETUSER", "shop", "on", ">shop", "~shop:*", "+get")
        self.backup("now", node=node)
        alone.call("ACL", "SETUSER", "default", "-serverbackup")
        (warning,) = self.restore(alone)["warnings"]
        self.assertRegex(warning, "Users and settings are left out.*serverbackup")
        alone.call("ACL", "SETUSER", "default", "+@all")
        self.assertEqual(self.restore(alone)["warnings"], [])
        self.assertEqual(alone.call("ACL", "GETUSER", "shop"), node.call("ACL", "GETUSER", "shop"))

    def test_a_modules_values_and_data_return_or_nothing_changes(self):
        loaded = {**QUICK, "loadmodule": module("values")}
        first, second = self.form(2, options=loaded)
        self.cluster.node_of(self.cluster.owners()[hash_slot("b")]).call("values.set", "b", 5, "x")
        self.cluster.node_of(self.cluster.owners()[hash_slot("a")]).call("values.set", "a", 7, "y")
        self.backup("now")
        bare = self.standalone()
        self.assertIn("no module with the data type test-valu", self.restore(bare, code=1)["error"])
        alone = self.standalone(loaded)
        self.assertIn("differs between the shards", self.restore(alone, code=1)["error"])
        self.assertEqual(held([bare, alone]), {})
        self.restore(alone, "--without-module-data")
        self.assertEqual(contents(alone), held([first, second]))
        twin = self.second_cluster(2, loaded)
        self.restore(twin.nodes[0])
        self.assertEqual(held(twin.nodes), held([first, second]))
        self.assertCountEqual(*([node.call("values.counts")[-1] for node in nodes]
                                for nodes in (twin.nodes, [first, second])))
        self.assertIn("--module", self.tool("backup", "verify", self.target, "--deep", code=1))
        self.assertEqual(self.verify("--deep", "--module", module("values"))["faults"], [])

    def test_moves_and_a_failover_during_backups_lose_and_double_nothing(self):
        nodes = self.form(6, 1, {**QUICK, "write-safety": "synced", "min-in-sync": 1})
        writer = ListWriter(nodes)
        with writer.running():
            writer.await_more()
            for round_ in range(8):
                source, target = nodes[round_ % 2], nodes[1 - round_ % 2]
                mover = ToolProcess(
                    [self.settings.cli_binary, "reshard", "--node", source.address, "--yes",
                     "--from", source.address, "--to", target.address, "--slots", "2000"],
                    self.folder, "reshard.log")
                mover.start()
                time.sleep(0.02 * round_)
                self.backup("now")
                self.assertEqual(mover.wait(120), 0, mover.log())
            self.cluster.replica_of(nodes[2]).await_link()
            nodes[2].kill()
            self.backup("now")
        alone = self.standalone()
        self.assertEqual(len(self.rows("full")), 9)
        for first, last in self.rows("full"):
            alone.call("FLUSHALL")
            self.restore(alone, "--at", moment_text(last + 0.0005), "--without-config")
            writer.check(alone, first, last)

    def test_a_slot_that_moves_key_by_key_is_complete(self):
        self.form(2, options=QUICK)
        slot = hash_slot("b")
        source = self.cluster.node_of(self.cluster.owners()[slot])
        target = next(node for node in self.nodes if node is not source)
        source.call("MSET", "{b}stays", 1, "{b}moves", 2)
        target.call("CLUSTER", "SETSLOT", slot, "IMPORTING", source.node_id())
        source.call("CLUSTER", "SETSLOT", slot, "MIGRATING", target.node_id())
        source.call("MIGRATE", target.host, target.port, "{b}moves", 0, 5000)
        self.backup("now", node=source)
        alone = self.standalone()
        self.assertEqual(self.restore(alone)["inexact_slots"], str(slot))
        self.assertEqual(alone.call("MGET", "{b}stays", "{b}moves"), [b"1", b"2"])

    def test_an_interrupted_backup_never_looks_complete(self):
        node = self.standalone()
        node.call("SET", "ballast", os.urandom(4 << 20))
        for ending in (signal.SIGINT, signal.SIGKILL):
            tool = ToolProcess(
                [self.settings.cli_binary, "backup", "now", "--node", node.address, "--to",
                 self.target, "--rate-limit", "300kb"], self.folder, "backup.log")
            tool.start()
            self.addCleanup(tool.kill)
            wait_until(lambda: self.objects("full"), 20, "a piece is stored")
            tool.expect_exit(-ending)
            os.kill(tool.pid, ending)
            self.assertNotEqual(tool.wait(20), 0)
            self.assertEqual(bool(self.objects("full")), ending == signal.SIGKILL)
        self.assertEqual((len(self.rows("incomplete", node)), self.rows("full", node)), (1, []))
        self.assertIn("no complete backup", self.restore(node, code=1)["error"])

    def test_a_faulty_object_is_named_and_changes_nothing(self):
        node, empty = self.filled_server(), self.standalone()
        foreign = os.path.join(self.home, "foreign")
        for options in ([], ["--key-file", self.write("key", "\ufeff" + "k" * 40 + "\r\n")]):
            self.target_options = options
            for folder in (self.target, foreign):
                shutil.rmtree(folder, ignore_errors=True)
                self.json("backup", "now", "--to", folder, *options, node=node)
            self.backup("now", node=node)
            for path in map(Path, self.objects("full")[-2:]):
                good = path.read_bytes()
                self.assertEqual(b"redis-ver" in good or b"parts" in good, not options)
                middle = len(good) // 2
                for bad, cause in (
                    (good[:middle] + bytes([good[middle] ^ 1]) + good[middle + 1:], "checksum"),
                    (good[:-1], "checksum"), (b"", "truncated"),
                    (next(Path(foreign).glob("full/*/manifest")).read_bytes(), "another repos"),
                ):
                    path.write_bytes(bad)
                    self.assertRegex(self.restore(empty, code=1)["error"], f"{path} .*{cause}")
                    self.assertIn(str(path), self.verify(node=node, code=1)["faults"][0])
                path.write_bytes(good)
        self.target_options = ["--key-file", self.write("other", "o" * 40)]
        self.assertIn("another key", self.restore(empty, code=1)["error"])
        self.target_options = []
        self.assertIn("no key file was given", self.restore(empty, code=1)["error"])
        self.assertEqual(contents(empty), {})

    def test_expiries_are_kept_or_shifted_from_the_backups_moment(self):
        node = self.standalone()
        node.call("SET", "brief", 1, "PX", 60_000)
        node.call("SET", "lasting", 1, "EX", 1000)
        moment = seconds_of(self.backup("now", node=node)["moment"])
        left = node.call("PEXPIRETIME", "lasting") / 1000 - moment
        time.sleep(1)
        begin = time.time()
        self.restore(node, "--replace", "--expiries", "shift", "--match", "l*")
        self.assertGreater(node.call("PEXPIRETIME", "lasting") / 1000, begin + left - 0.1)

    @needs_valkey
    def test_valkey_and_redis_load_the_plain_files(self):
        node = self.filled_server()
        self.backup("now", node=node)
        folder = os.path.join(self.home, "plain")
        self.assertEqual(len(self.restore(node, "--to-rdb", folder)["files"]), 1)
        self.assertIn("exists", self.restore(node, "--to-rdb", folder, code=1)["error"])
        options = {"dir": folder, "enable-debug-command": "yes"}
        for reader in (Node(as_valkey(self.settings), self.home, options, cluster=False),
                       Node(self.settings, self.home, options, cluster=False)):
            self.addCleanup(reader.release)
            reader.start()
            self.assertEqual(contents(reader).keys(), contents(node).keys())
            self.assertEqual(len(reader.call("FUNCTION", "LIST")), 1)
        self.assertEqual(contents(reader), contents(node))

    def test_with_tls_and_a_user_that_may_only_take_backups(self):
        certificates = Certificates(os.path.join(self.home, "tls"), days=30)
        for _ in range(2):
            self.adopt(TlsNode(certificates, self.settings, self.home, QUICK))
        self.tool_options = certificates.slotmesh_cli()
        first, _ = self.form(2)
        self.cluster.node_of(self.cluster.owners()[hash_slot("b")]).call("SET", "b", 1)
        self.tool("users", "set", "backup", "on", ">word", "+serverbackup")
        self.tool("config", "set", "requirepass", "sesame")
        self.password = "word"
        self.tool("--user", "backup", "backup", "now", "--to", self.target)
        self.password = "sesame"
        self.tool("call", "--primaries", "FLUSHALL")
        self.assertEqual(self.restore(first)["restored"], 1)
