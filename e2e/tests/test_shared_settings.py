"""Settings and modules of the whole cluster: `slotmesh config`, `modules require`, `call --all`."""

import os

from harness.modules import module
from harness.node import Node
from harness.resp import RespError
from harness.shared_config import SECONDS, SharedConfigTest
from harness.suite import slotmesh_only
from harness.tls import Certificates
from harness.waits import wait_until

EXIT_USAGE = 2


@slotmesh_only("other servers share no settings")
class SharedSettingsTest(SharedConfigTest):
    def differences(self):
        rows = self.json("config", "diff", code=None)["differences"]
        return {(row["name"], row["value"], row["origin"]): row["nodes"] for row in rows}

    def test_diff_shows_each_origin_and_reset_returns_to_the_nodes_own_values(self):
        own = self.make_node({"timeout": 500})
        _, second, third = self.form()
        self.assertEqual(self.differences()["timeout", "500", "file"], [own.address])
        self.assertEqual(len(self.differences()["timeout", "0", "default"]), 2)
        self.tool("config", "set", "timeout", 600, "save", "900 1 60 100", node=second)
        self.assertEqual(self.values("save"), 3 * ["900 1 60 100"])
        self.assertIn("the same on all 3", self.tool("config", "diff"))
        third.call("CONFIG", "SET", "timeout", 700)
        self.assertEqual(self.differences()["timeout", "700", "node"], [third.address])
        self.tool("config", "diff", code=1)
        third.call("CONFIG", "SET", "auto-aof-rewrite-percentage", 0)
        self.assertIn(("auto-aof-rewrite-percentage", "0", "node"), self.differences())
        third.stop()
        third.start()
        self.assertEqual(self.values("timeout"), 3 * ["600"])
        self.await_findings(set())
        self.assertEqual(self.json("config", "get", "time*")["settings"],
                         [{"name": "timeout", "value": "600", "origin": "cluster", "shared": True}])
        self.tool("config", "reset", "timeout")
        self.assertEqual(self.values("timeout"), ["500", "0", "0"])
        self.tool("config", "clear", "--yes")
        self.assertEqual(self.values("save"), 3 * [""])

    def test_a_wrong_name_or_value_changes_nothing(self):
        self.form()
        for name, value, cause in (("no-such", 1, "no such directive"), ("hz", "x", "integer"),
                                   ("dir", "/", "describes one node"),
                                   ("cluster-databases", 2, "its own configuration file")):
            output = self.tool("config", "set", "timeout", 77, name, value, code=EXIT_USAGE)
            self.assertIn(cause, output)
        self.assertEqual(self.values("timeout"), 3 * ["0"])

    def test_a_value_that_one_node_cannot_apply_leaves_it_running(self):
        files = Certificates(self.home, days=90).options()
        for _ in range(2):
            self.make_node(files)
        first, _, plain = self.form()
        (problem,) = self.json("config", "set", "tls-replication", "yes", "timeout", 77)["problems"]
        self.assertRegex(problem, f"{plain.address} .* 'tls-replication'")
        self.assertEqual(self.values("tls-replication"), ["yes", "yes", "no"])
        self.assertEqual(self.values("timeout"), 3 * ["77"])
        self.await_findings({"config-not-applied"}, node=first)
        self.assertIn("on all nodes", self.tool("config", "set", "hz", 11))
        plain.call("CONFIG", "SET", *(word for pair in files.items() for word in pair))
        self.tool("config", "set", "tls-replication", "yes")
        self.await_findings(set())

    def test_a_restarted_node_loads_the_files_that_the_clusters_settings_wrote(self):
        first, *_ = self.form(options={"appendonly": "no"})
        self.tool("config", "set", "appendonly", "yes", "appendfsync", "always")
        first.await_idle()
        first.call("SET", "b", "kept")
        self.assertIn("restarts", self.tool("config", "set", "tcp-backlog", 100))
        first.kill()
        first.start()
        self.assertEqual(wait_until(lambda: first.call("GET", "b"), SECONDS, "it serves"), b"kept")
        self.assertEqual(self.values("tcp-backlog"), ["100", "511", "511"])

    def test_a_node_that_has_lost_its_copy_of_the_settings_keeps_its_append_only_file(self):
        first, *_ = self.form(options={"appendonly": "no"})
        self.tool("config", "set", "appendonly", "yes")
        first.await_idle()
        first.call("SET", "b", "kept")
        for damage in (os.remove, lambda path: os.truncate(path, 100)):
            first.stop()
            damage(os.path.join(first.folder, "nodes.conf.shared"))
            first.start()
            self.await_findings(set())
            self.assertEqual(wait_until(lambda: first.call("GET", "b"), SECONDS, "it serves"),
                             b"kept")

    def test_a_modules_setting_applies_when_a_node_loads_the_module(self):
        *_, late = self.form(options={"loadmodule": module("watcher"),
                                      "enable-module-command": "yes"})
        late.call("MODULE", "UNLOAD", "watcher")
        self.tool("config", "set", "watcher.size", 1, code=EXIT_USAGE)
        (problem,) = self.json("config", "set", "watcher.size", "2kb")["problems"]
        self.assertIn(late.address, problem)
        late.call("MODULE", "LOAD", module("watcher"))
        wait_until(lambda: self.values("watcher.size") == 3 * ["2048"], SECONDS, "all have it")
        self.nodes[0].stop()
        self.nodes[0].start()
        self.assertEqual(self.values("watcher.size"), 3 * ["2048"])

    def test_call_asks_many_nodes_and_fails_if_one_does(self):
        nodes = self.form(4, replicas=1)
        for option, chosen in (("--all", nodes), ("--primaries", nodes[:2]),
                               ("--replicas", nodes[2:])):
            replies = self.json("call", option, "CONFIG", "GET", "port")["replies"]
            self.assertEqual({one["node"]: one["reply"][1] for one in replies},
                             {node.address: str(node.port) for node in chosen})
        nodes[3].kill()
        output = self.tool("call", "--all", "ECHO", "-1", code=1)
        self.assertIn(f"{nodes[0].address}: -1\n", output)
        self.assertIn(f"{nodes[3].address}: (error)", output)


@slotmesh_only("other servers require no modules")
class RequiredModulesTest(SharedConfigTest):
    def load_module(self, node):
        node.options["loadmodule"] = module("values")
        node.stop()
        node.start()

    def test_a_primary_without_the_module_gets_no_slots(self):
        self.form(options={"loadmodule": module("values")})
        self.tool("modules", "require", "values", "--min-version", 2, code=EXIT_USAGE)
        self.tool("modules", "require", "values", "--min-version", 1)
        new = self.make_node()
        new.start()
        self.tool("add-node", new.address)
        self.await_findings({"module-missing", "modules-differ"})
        move = ("reshard", "--to", new.address, "--slots", 10, "--yes")
        self.assertIn("lacks the required module 'values'", self.tool(*move, code=1))
        self.assertIn("it is left out", self.tool("rebalance", "--yes"))
        self.tool("drain", self.nodes[2].address, "--yes")
        self.assertEqual(self.cluster.slots_of(new), [])
        self.load_module(new)
        wait_until(lambda: self.tool(*move), SECONDS, "the node has reported the module")
        self.assertEqual([path for path in os.listdir(new.folder) if path.endswith(".so")], [])

    def test_a_replica_without_the_module_is_not_in_sync_and_is_never_promoted(self):
        synced = {"loadmodule": module("values"), "write-safety": "synced", "min-in-sync": 1}
        primary, *_ = self.form(6, 1, synced)
        replica = self.cluster.replica_of(primary)
        self.tool("modules", "require", "values")
        del replica.options["loadmodule"]
        replica.stop()
        replica.start()
        self.await_findings({"module-missing", "modules-differ"})
        replica.await_link()
        self.assertEqual(primary.info("replication")["in_sync_copies"], "1")
        self.assertIn("required module", self.tool("failover", replica.address, "--yes", code=1))
        primary.kill()
        wait_until(lambda: replica.cluster_info()["cluster_state"] == "fail", SECONDS, "it is down")
        wait_until(lambda: "is not promoted, because it lacks" in self.tool("check", code=None),
                   SECONDS, "check names the obstacle")
        with self.assertRaisesRegex(RespError, "required module"):
            replica.call("CLUSTER", "FAILOVER", "TAKEOVER", "ACCEPT-DATA-LOSS")
        self.assertEqual(replica.info("replication")["role"], "slave")
        primary.start()
        self.cluster.wait_healthy()
        self.tool("modules", "release", "values")
        primary.await_field("replication", "in_sync_copies", "2")

    def expect_full_copies_after(self, write):
        """Two async replicas skip the write, and then get the module in different ways."""
        primary, *replicas = self.form(3, 2, {"enable-module-command": "yes", "appendonly": "no",
                                              "save": "3600 1"})
        primary.call("MODULE", "LOAD", module("values"))
        self.tool("modules", "require", "values")
        with primary.connect() as connection:
            connection.call(*write)
            self.assertEqual(connection.call("WAIT", 2, 0), 2)
        self.assertEqual([node.call("DBSIZE") for node in replicas], [0, 0])
        replicas[0].call("MODULE", "LOAD", module("values"))
        self.load_module(replicas[1])
        wait_until(lambda: [node.call("DBSIZE") for node in replicas] == [1, 1], SECONDS,
                   "both have taken a full copy")

    def test_an_async_replica_gets_a_command_that_it_skipped_once_it_has_the_module(self):
        self.expect_full_copies_after(("values.set", "skipped", 8, "text"))

    def test_an_async_replica_gets_a_value_that_it_skipped_once_it_has_the_module(self):
        source = Node(self.settings, self.home, {"loadmodule": module("values")}, cluster=False)
        self.addCleanup(source.release)
        source.start()
        source.call("values.set", "skipped", 8, "text")
        payload = source.call("DUMP", "skipped")
        self.expect_full_copies_after(("RESTORE", "skipped", 0, payload))
