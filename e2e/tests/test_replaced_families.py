"""A module that registers a name of a built-in family of types replaces that family."""

import json
import os
from pathlib import Path

from harness.backups import BackupTest
from harness.modules import BUILT_IN, module, module_names
from harness.node import Node
from harness.resp import RespError
from harness.slot_moves import await_move, begin_move
from harness.slots import tag_of_each_slot
from harness.suite import slotmesh_only

RIVAL = module("rival")
JSON_RIVAL = ("json", "type", "ReJSON-RL", "category", "json", "command", "JSON.GET")
MAY_LOAD = {"enable-module-command": "yes"}


@slotmesh_only("its built-in types")
class ReplacedFamiliesTest(BackupTest):
    def restart(self, node, lines):
        """Restarts the node with a configuration file, and returns that file."""
        node.stop()
        path = self.write("node.conf", lines)
        program, *options = Node.command(node)
        node.command = lambda: [program, path, *options]
        node.start()
        return Path(path)

    def test_each_kind_of_name_withdraws_its_family_until_the_module_is_gone(self):
        node = self.standalone(MAY_LOAD)
        for words in ("bf", "rival command CF.ADD", "rival category topk",
                      "rival setting cf-bucket-size", "rival type bloomfltr"):
            name, *names = words.split()
            with self.subTest(words), node.connect() as client:
                self.assertIsInstance(
                    client.try_call("MODULE", "LOAD", RIVAL, name, *names, "fail", ""), RespError)
                self.assertEqual(module_names(node), BUILT_IN)
                self.assertEqual(client.call("BF.EXISTS", "key", "a"), 0)
                client.call("MODULE", "LOAD", RIVAL, name, *names)
                self.assertEqual(module_names(node), [name, "ReJSON", "timeseries", "search"])
                self.assertIn("unknown command", str(client.try_call("BF.EXISTS", "key", "a")))
                self.assertIn("unknown type", str(client.try_call("SCAN", 0, "TYPE", "MBbloom--")))
                if "type" not in names:
                    client.call("MODULE", "UNLOAD", name)

    def test_a_family_returns_after_its_last_rival(self):
        node = self.standalone(MAY_LOAD)
        for name in ("get", "set"):
            node.call("MODULE", "LOAD", RIVAL, name, "command", f"json.{name}")
        node.call("MODULE", "UNLOAD", "get")
        self.assertEqual(module_names(node), ["set", "bf", "timeseries", "search"])
        self.assertEqual(node.call("HELLO", 2)[-1], [
            [b"name", name, b"ver", version, b"path", b"", b"args", []]
            for name, version in ((b"set", 1), (b"bf", 80800), (b"timeseries", 80800),
                                  (b"search", 80800))])
        node.call("MODULE", "UNLOAD", "set")
        self.assertEqual(node.call("JSON.SET", "key", "$", 1), "OK")
        self.assertIn(b"module:name=ReJSON,ver=80800,", node.call("INFO", "modules"))

    def test_values_pass_to_the_module_and_back_only_by_a_restart(self):
        node = self.standalone({**MAY_LOAD, "save": "3600 1"})
        node.call("JSON.SET", "key", "$", "[1,2]")
        with self.assertRaisesRegex(RespError, "'ReJSON', which has values.*restart"):
            node.call("MODULE", "LOAD", RIVAL, *JSON_RIVAL)
        node.call("MODULE", "LOAD", RIVAL, "other", "command", "bf.add")
        self.assertEqual(node.call("BF.ADD", "key"), b"rival", "a module sees no built-in value")
        self.restart(node, " ".join(["loadmodule", RIVAL, *JSON_RIVAL]))
        self.assertEqual(module_names(node), ["json", "bf", "timeseries", "search"])
        self.assertEqual(node.call("JSON.GET", "key"), b"[1,2]")
        self.restart(node, "")
        self.assertEqual(node.call("JSON.ARRLEN", "key"), 2)

    def test_a_module_does_not_bring_back_a_renamed_command(self):
        node = self.standalone(MAY_LOAD)
        self.restart(node, "rename-command json.get hidden")
        with self.assertRaisesRegex(RespError, "rename-command"):
            node.call("MODULE", "LOAD", RIVAL, *JSON_RIVAL)
        self.assertIsNone(node.call("hidden", "key"))

    def test_rules_apply_to_the_module_and_a_queued_command_does_not_outlive_its_family(self):
        node = self.standalone(MAY_LOAD)
        allows = {"+@json": True, "+json.get": True,
                  "+@all -@json": False, "+@all -json.get": False}
        for user, rules in enumerate(allows):
            node.call("ACL", "SETUSER", user, "~*", *rules.split())
        with node.connect() as client:
            client.pipeline([("MULTI",), ("JSON.SET", "key", "$", 1), ("INCR", "n")])
            node.call("MODULE", "LOAD", RIVAL, *JSON_RIVAL)
            refused, counted = client.try_call("EXEC")
        self.assertIn("a module has replaced the command", str(refused))
        self.assertEqual((counted, node.call("EXISTS", "key")), (1, 0))
        for user, allowed in enumerate(allows.values()):
            self.assertEqual(node.call("ACL", "DRYRUN", user, "JSON.GET", "key") == "OK", allowed)

    def test_a_setting_of_the_file_reaches_the_module(self):
        node = self.standalone(MAY_LOAD)
        file = self.restart(
            node, f"bf-initial-size 555\nloadmodule {RIVAL} bf setting bf-initial-size\n")
        self.assertEqual(node.call("CONFIG", "GET", "bf-init*"), [b"bf-initial-size", b"555"])
        with self.assertRaisesRegex(RespError, "between -1 and 1000"):
            node.call("CONFIG", "SET", "bf-initial-size", 1001)
        node.call("CONFIG", "SET", "bf-initial-size", 9)
        node.call("CONFIG", "REWRITE")
        self.assertRegex(file.read_text(), r'^bf-initial-size "?9')
        node.call("MODULE", "UNLOAD", "bf")
        node.call("CONFIG", "REWRITE")
        self.assertRegex(file.read_text(), r"^bf-initial-size 555")

    def test_a_mixed_cluster_moves_values_and_is_reported(self):
        own, rival, off = self.form(3, options=MAY_LOAD)
        rival.call("MODULE", "LOAD", RIVAL, *JSON_RIVAL)
        slot = self.cluster.slots_of(own)[0]
        documents = {f"{{{tag_of_each_slot()[slot]}}}{size}": [os.urandom(20).hex()] * size
                     for size in (1, 1000, 30_000)}
        for key, document in documents.items():
            own.call("JSON.SET", key, "$", json.dumps(document))
        for source, target in ((own, rival), (rival, own)):
            begin_move(slot, source, target)
            self.assertEqual(await_move(source)["state"], "success")
            self.cluster.wait_healthy()
            for key, document in documents.items():
                self.assertEqual(json.loads(target.call("JSON.GET", key)), document)
        off.stop()
        off.options["builtin-sketches"] = "no"
        off.start()
        self.assertEqual(module_names(off), ["ReJSON", "timeseries", "search"])
        self.await_findings({"modules-differ"})
        report = self.tool("check", code=None)
        self.assertIn("the module 'json' is missing", report)
        self.assertIn(f"builtin-sketches is off on {off.address}", report)
        self.assertIn("no member has", self.tool("modules", "require", "ReJSON", code=2))
