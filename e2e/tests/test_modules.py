"""Modules in real processes: loaded together, refused with a reason, in a cluster, doing wrong."""

import os
import shutil
import signal

from harness.modules import BUILT_IN, module, module_names
from harness.node import Node
from harness.process import run
from harness.resp import RespError
from harness.slots import hash_slot
from harness.suite import ClusterTest, E2eTest, slotmesh_only
from harness.waits import wait_until
from tests.test_end import exited, log_of


class NodeTest(E2eTest):
    options = {"enable-module-command": "yes"}
    environment = None

    def setUp(self):
        self.node = Node(self.settings, self.path(self._testMethodName), self.options, False)
        self.node.environment = self.environment
        self.addCleanup(self.node.release)
        self.node.start()


class OwnNewTest(NodeTest):
    """Two modules in C++, each with an operator new of its own."""

    # Their operator delete also frees strings that the C++ library has allocated.
    environment = {**os.environ, "ASAN_OPTIONS": "alloc_dealloc_mismatch=0"}

    def test_each_uses_its_own_and_all_is_freed(self):
        node = self.node
        for name in ("tally1", "tally2"):
            self.assertEqual(node.call("MODULE", "LOAD", module(name)), "OK")
        empty = [node.call(f"{name}.counts") for name in ("tally1", "tally2")]
        before = int(node.info("memory")["used_memory"])
        self.assertEqual(node.call("tally1.make", 20000), 20000)
        self.assertGreater(int(node.info("memory")["used_memory"]) - before, 20000 * 60)
        self.assertEqual(node.call("tally2.counts"), empty[1], "the other one's are not used")
        self.assertEqual(node.call("tally2.make", 1000), 1000)
        for name, (made, freed) in zip(("tally1", "tally2"), empty):
            self.assertEqual(node.call(f"{name}.make", 0), 0)
            now = node.call(f"{name}.counts")
            self.assertGreater(now[0] - made, 1000)
            # That of the C++ library made some of what its own frees.
            self.assertGreaterEqual(now[1] - freed + 1, now[0] - made)
        self.assertLess(int(node.info("memory")["used_memory"]) - before, 500_000)
        self.assertEqual(node.call("MODULE", "UNLOAD", "tally1"), "OK")
        self.assertEqual(node.call("tally2.make", 1000), 1000)
        self.assertEqual(node.call("PING"), "PONG")


class PipelineTest(NodeTest):
    def test_a_request_sees_the_commands_that_its_predecessor_loaded_or_unloaded(self):
        get = ("gets.key", "k")
        load, unload = ("MODULE", "LOAD", module("gets")), ("MODULE", "UNLOAD", "gets")
        connection = self.node.connect()
        replies = connection.pipeline([("SET", "k", "v"), load, get, get])
        self.assertEqual(replies, ["OK", "OK", b"v", b"v"])
        replies = connection.pipeline([get, unload, get, ("PING",)])
        self.assertIn("unknown command", str(replies.pop(2)))
        self.assertEqual(replies, [b"v", "OK", "PONG"])

    def test_the_listings_of_all_commands_follow_a_load_and_an_unload(self):
        def listed():
            described = {row[0] for row in self.node.call("COMMAND")}
            self.assertEqual(set(self.node.call("COMMAND", "DOCS")[::2]), described)
            self.assertEqual(self.node.call("COMMAND", "COUNT"), len(described))
            return described

        before = listed()
        self.node.call("MODULE", "LOAD", module("gets"))
        self.assertIn(b"gets.key", listed() - before)
        self.node.call("MODULE", "UNLOAD", "gets")
        self.assertEqual(listed(), before)


@slotmesh_only("the log's words")
class LoadErrorsTest(NodeTest):
    """What cannot be loaded is said with what to do about it; the server goes on."""

    def refuse(self, path, *arguments, because):
        reply = self.node.connect().try_call("MODULE", "LOAD", path, *arguments)
        self.assertIn("Please check the server logs", str(reply))
        self.assertRegex(log_of(self.node), f"Module {path} failed to load: .*{because}")
        self.assertEqual(module_names(self.node), BUILT_IN)

    def test_each_reason_is_in_the_log(self):
        self.refuse("/nowhere/none.so", because="cannot open shared object file")
        shut = self.path("shut.so")
        shutil.copyfile(module("waits"), shut)
        os.chmod(shut, 0o600)
        self.refuse(shut, because="does not have execute permissions")
        self.refuse("/lib/x86_64-linux-gnu/libc.so.6", because="Is it a module")
        self.refuse(module("departures"), "refuse", because="OnLoad refused: .*Look at what it log")

    def test_a_second_one_of_its_name_is_refused_and_unloading_says_why_not(self):
        node = self.node
        self.assertEqual(node.call("MODULE", "LOAD", module("waits")), "OK")
        self.assertIsInstance(node.connect().try_call("MODULE", "LOAD", module("waits")), RespError)
        self.assertIn("name is busy", log_of(node))
        with node.connect() as waiting:
            waiting.send("waits.list", "list", 0)
            wait_until(lambda: node.info("clients")["blocked_clients"] == "1", 5, "it waits")
            refused = str(node.connect().try_call("MODULE", "UNLOAD", "waits"))
            self.assertIn("has blocked clients. Please wait for them", refused)
            self.assertIn("no such module", str(node.connect().try_call("MODULE", "UNLOAD", "x")))
            node.call("RPUSH", "list", 1, 2)
            self.assertEqual(waiting.read(), 2)
        self.assertEqual(node.call("MODULE", "UNLOAD", "waits"), "OK")


@slotmesh_only("its own words")
class WrongArgumentsTest(NodeTest):
    options = {"loadmodule": module("relay")}

    def test_what_can_be_ignored_is_and_the_log_names_module_and_function(self):
        self.assertEqual(self.node.call("relay.wrong", "reply"), "went well")
        self.assertRegex(log_of(self.node), "<relay> RedisModule_ReplySet.*ignored")

    def test_what_cannot_be_ignored_ends_in_a_report_that_names_module_and_function(self):
        self.node.expect_exit(-signal.SIGSEGV)
        self.node.expect_crash_report()
        with self.assertRaises((OSError, EOFError)):
            self.node.call("relay.wrong", "string")
        wait_until(lambda: exited(self.node), 10, "it is dead")
        said = log_of(self.node)
        self.assertRegex(said, r"StringToLongLong.*\n.*/relay\.so\+0x[0-9a-f]+ Wrong\+")
        self.assertRegex(said.split("CURRENT COMMAND")[1], "relay.wrong")


class ClusterModulesTest(ClusterTest):
    options = {"enable-module-command": "yes", "enable-debug-command": "yes"}

    def load(self, name, nodes=None):
        """On all nodes, or some, if it is not there yet."""
        for node in nodes or self.cluster.nodes:
            if name not in module_names(node):
                self.assertEqual(node.call("MODULE", "LOAD", module(name)), "OK")

    def key_of(self, node, tag="k"):
        slots = set(self.cluster.slots_of(node))
        return next(k for k in (f"{tag}:{i}" for i in range(100000)) if hash_slot(k) in slots)

    def test_calls_go_where_their_keys_are_served_and_nowhere_else(self):
        self.load("relay")
        first, second = self.cluster.nodes[:2]
        mine, theirs = self.key_of(first), self.key_of(second)
        with first.connect() as connection:
            self.assertEqual(connection.call("relay.call", "!", "SET", mine, "1"), "OK")
            self.assertEqual(connection.call("relay.call", "", "GET", mine), b"1")
            self.assertEqual(connection.call("relay.call", "", "GET", theirs), "errno EPERM")
            refused = str(connection.try_call("relay.call", "E", "GET", theirs))
            self.assertIn("non local key", refused)
            # C: what the client may not do, its module may not do for it.
            connection.call("ACL", "SETUSER", "reader", "on", "nopass", "~*", "+@all", "-set")
            connection.call("AUTH", "reader", "any")
            self.assertEqual(connection.call("relay.call", "", "SET", mine, "2"), "OK")
            self.assertEqual(connection.call("relay.call", "C", "SET", mine, "3"), "errno EACCES")
            self.assertEqual(connection.call("relay.call", "C", "GET", mine), b"2")

    def test_what_is_not_for_clusters_is_not_there(self):
        self.load("relay")
        first = self.cluster.nodes[0]
        self.assertIn("unknown command", str(first.connect().try_call("relay.lone")))
        script = "#!lua flags=no-cluster\nreturn 1"
        refused = str(first.connect().try_call("relay.call", "E", "EVAL", script, "0"))
        self.assertIn("'no-cluster' flag is set", refused)

    @slotmesh_only("CLUSTER MIGRATESLOTS")
    def test_who_waits_for_a_key_is_sent_on_when_its_slot_leaves(self):
        self.load("waits")
        first, second = self.cluster.nodes[:2]
        key = self.key_of(first, "waited")
        slot = hash_slot(key)
        with first.connect(timeout=30) as waiting:
            waiting.send("waits.list", key, 0)
            wait_until(lambda: first.info("clients")["blocked_clients"] == "1", 5, "it waits")
            words = ("SLOTSRANGE", slot, slot, "NODE", second.node_id())
            self.assertEqual(first.call("CLUSTER", "MIGRATESLOTS", *words), "OK")
            self.assertEqual(str(waiting.read()), f"MOVED {slot} {second.address}")
        with second.connect() as waiting:
            waiting.send("waits.list", key, 0)
            # blocked_clients also counts a request that waits until this node has taken the slot.
            wait_until(lambda: second.info("clients")["total_blocking_keys"] == "1", 5, "it waits")
            second.call("RPUSH", key, "a", "b")
            self.assertEqual(waiting.read(), 2)

    @slotmesh_only("its command line")
    def test_the_command_line_warns_where_modules_differ(self):
        self.load("relay")
        self.load("users", self.cluster.nodes[:2])
        words = [self.settings.cli_binary, "modules", "--node", self.cluster.nodes[0].address]
        text = run(words, check=False)  # It ends with 1, as scripts want it.
        self.assertNotIn("warning: relay", text)
        last = self.cluster.nodes[2].address
        self.assertIn(f"warning: users is not loaded on {last}: its keys cannot move there", text)
