"""What modules bring into the process and its files: libraries, settings, flags, key metadata."""

import os

from harness.modules import module
from harness.node import Node
from harness.suite import ClusterTest, E2eTest, cases, expand_cases, not_sanitized, slotmesh_only
from harness.waits import wait_until


class FileNode(Node):
    """A node that reads `config`, a file, before its options."""

    config = ""

    def command(self):
        program, *options = super().command()
        return [program, self.config, *options]


@slotmesh_only("it loads the modules of both peers")
@expand_cases
class ModuleLoadingTest(E2eTest):
    def node(self, *lines):
        options = {"enable-module-command": "yes", "enable-debug-command": "yes"}
        node = FileNode(self.settings, self.path(self._testMethodName), options, cluster=False)
        self.addCleanup(node.release)
        del node.options["appendonly"]
        os.makedirs(node.folder)
        node.config = os.path.join(node.folder, "node.conf")
        with open(node.config, "w", encoding="utf-8") as file:
            file.writelines(f"{line}\n" for line in lines)
        return node

    @cases("bundled", "bundled_static")
    @not_sanitized("they refuse RTLD_DEEPBIND")
    def test_a_module_gets_its_own_library_and_the_allocator_of_the_process(self, file):
        node = self.node()
        node.start()
        with open(f"/proc/{node.process.pid}/maps", encoding="utf-8") as maps:
            self.assertIn("libxxhash", maps.read(), "the server has a function of the same name")
        for _ in range(2):
            node.call("MODULE", "LOAD", module(file))
            self.assertEqual(node.call("bundled.version"), 4242)
            text = node.call("bundled.runtime").decode()
            self.assertTrue(text.endswith(": 1.5"), text)
            self.assertIn(text, node.process.log())
            node.call("MODULE", "UNLOAD", "bundled")

    @cases("before", "after")
    def test_a_setting_without_prefix_may_stand(self, where):
        lines = ["r8-rate 7", f"loadmodule {module('redis8')}"]
        node = self.node(*(lines if where == "before" else reversed(lines)))
        node.start()
        self.assertEqual(node.call("CONFIG", "GET", "r8-rate"), [b"r8-rate", b"7"])
        node.call("CONFIG", "SET", "r8-speed", 8)
        node.call("CONFIG", "REWRITE")
        node.stop()
        node.start()
        self.assertEqual(node.call("CONFIG", "GET", "r8-rate"), [b"r8-rate", b"8"])

    def test_a_setting_that_no_module_claims_still_stops_the_start(self):
        node = self.node(f"loadmodule {module('redis8')}", "requirepas secret")
        self.assertFalse(node.try_start())
        self.assertIn("requirepas", node.process.log())

    def test_a_node_ends_cleanly_while_a_thread_of_a_module_calls_it(self):
        node = self.node(f"loadmodule {module('locks')}")
        for _ in range(10):
            node.start()
            node.call("LOCKS.TRY")
            wait_until(lambda: node.call("LOCKS.TAKEN"), 10, "the thread runs")
            self.assertEqual(node.stop(), 0, node.process.log())
        self.assertNotIn("BUG REPORT", node.process.log())

    def test_an_unknown_command_flag_is_named_in_the_log(self):
        node = self.node()
        node.start()
        with node.connect() as connection:
            refused = connection.try_call("MODULE", "LOAD", module("redis8"), "fast sparkling")
        self.assertIn("Error loading the extension", str(refused))
        self.assertIn("'r8.flagged': unknown flag 'sparkling'", node.process.log())

    @cases("yes", "no")
    def test_key_metadata_survives_dump_and_rewrite_with_preamble(self, preamble):
        lines = ["appendonly yes", f"aof-use-rdb-preamble {preamble}"]
        node = self.node(f"loadmodule {module('labels')}", *lines)
        node.start()
        node.call("RPUSH", "a", "x")
        node.call("labels.set", "a", 7)
        node.call("RESTORE", "b", 0, node.call("DUMP", "a"))
        node.call("BGREWRITEAOF")
        wait_until(lambda: node.info("persistence")["aof_rewrites"] == "1", 20, "rewritten")
        node.kill()
        node.start()
        self.assertEqual([node.call("labels.get", key) for key in "ab"], [7, 7])

    @not_sanitized("defragmentation needs jemalloc")
    def test_defragmentation_resumes_a_module_until_it_has_visited_each_entry_once(self):
        lines = ["active-defrag-ignore-bytes 1", "active-defrag-threshold-lower 0"]
        node = self.node(f"loadmodule {module('redis8')}", "active-defrag-cycle-min 50", *lines)
        node.start()
        self.assertEqual(node.call("r8.defrag"), 0)
        node.call("CONFIG", "SET", "activedefrag", "yes")
        self.assertEqual(wait_until(lambda: node.call("r8.defrag"), 20, "a round is over"), 20000)

    def test_info_lists_the_language_of_a_module(self):
        node = self.node(f"loadmodule {module('languages')}")
        node.start()
        info = node.info("scriptingengines")
        self.assertEqual(info["engines_count"], "2")
        self.assertRegex(info["engine_1"], "(?i)^name=words,module=languages,abi_version=[1-4],")


@slotmesh_only("its secrets")
class InternalConnectionTest(ClusterTest):
    options = {"loadmodule": module("redis8")}

    def test_the_secret_of_an_open_cluster_opens_no_node_that_needs_a_password(self):
        first, second = self.cluster.nodes[:2]
        secret = first.call("r8.secret")
        with second.connect() as connection:
            wrong = connection.try_call("AUTH", "internal connection", "0" * len(secret))
            self.assertIn("WRONGPASS", str(wrong))
            self.assertIn("unknown command", str(connection.try_call("r8.internal")))
            connection.call("AUTH", "internal connection", secret)
            self.assertEqual(connection.call("r8.internal"), "OK")
            connection.call("CONFIG", "SET", "requirepass", "closed")
        with second.connect() as connection:
            for password in (secret, ""):
                refused = connection.try_call("AUTH", "internal connection", password)
                self.assertIn("WRONGPASS", str(refused))
