"""A child process saves modules' values: what it writes, and what its failure costs."""

import os
import signal
import threading

from harness.modules import BLOB_SIZES, module
from harness.node import Node
from harness.process import children_of
from harness.slot_moves import await_move, begin_move
from harness.slots import hash_slot
from harness.suite import E2eTest, FreshClusterTest, cases, expand_cases, slotmesh_only
from harness.waits import wait_until

SIZES = {"{b}" + key: size for key, size in BLOB_SIZES.items()}
OPTIONS = {
    "loadmodule": module("blobs"),
    "enable-debug-command": "yes",
    "enable-module-command": "yes",
    "repl-diskless-sync-delay": "0",
}


def fill(node):
    for key, size in SIZES.items():
        node.call("blobs.make", key, size)
    node.call("SET", "{b}plain", "1")
    return contents(node)


def contents(node):
    with node.connect() as connection:
        if "cluster-enabled" in node.options:
            connection.call("READONLY")
        blobs = {key: connection.call("blobs.get", key) for key in SIZES}
        return blobs, connection.call("GET", "{b}plain"), connection.call("DBSIZE")


def children(node):
    return children_of(node.process.pid)


@slotmesh_only("the log's words")
@expand_cases
class ModuleSnapshotsTest(E2eTest):
    def node(self, options=None):
        options = {**OPTIONS, **(options or {})}
        options = {name: value for name, value in options.items() if value is not None}
        node = Node(self.settings, self.path(self._testMethodName), options, cluster=False)
        self.addCleanup(node.release)
        node.start()
        return node

    def test_a_save_has_the_values_of_its_moment(self):
        node = self.node({"rdb-key-save-delay": 200_000})
        before = fill(node)
        node.call("BGSAVE")
        wait_until(lambda: "DB saved" in node.process.log() or children(node), 30, "it has begun")
        node.call("blobs.add", "{b}large", 1)
        node.call("DEL", "{b}middle")
        self.assertEqual(node.await_idle()["rdb_last_bgsave_status"], "ok")
        node.kill()
        node.start()
        self.assertEqual(contents(node), before)

    @cases("yes", "no")
    def test_a_rewrite_keeps_values_and_later_writes_with_preamble(self, preamble):
        node = self.node({"appendonly": "yes", "aof-use-rdb-preamble": preamble})
        fill(node)
        node.call("BGREWRITEAOF")
        for offset in range(100):
            node.call("blobs.add", "{b}large", offset)
        self.assertEqual(node.await_idle()["aof_last_bgrewrite_status"], "ok")
        before = contents(node)
        node.kill()
        node.start()
        self.assertEqual(contents(node), before)

    def test_a_rewrite_falls_back_to_restore_if_the_module_emits_an_unknown_command(self):
        node = self.node({"appendonly": "yes", "aof-use-rdb-preamble": "no"})
        before = fill(node)
        node.call("blobs.fault", "misspell")
        node.call("BGREWRITEAOF")
        self.assertEqual(node.await_idle()["aof_last_bgrewrite_status"], "ok")
        node.kill()
        node.start()
        self.assertEqual(contents(node), before)

    @cases("abort", "exit")
    def test_only_the_snapshot_fails_if_the_module_calls(self, fault):
        node = self.node({"appendonly": "yes", "aof-use-rdb-preamble": "no"})
        before = fill(node)
        node.call("SAVE")
        if fault == "abort":
            node.expect_crash_report()
        node.call("blobs.fault", fault)
        node.call("BGSAVE")
        self.assertEqual(node.await_idle()["rdb_last_bgsave_status"], "err")
        node.call("BGREWRITEAOF")
        self.assertEqual(node.await_idle()["aof_last_bgrewrite_status"], "err")
        self.assertIn("the snapshot's child process", node.process.log())
        self.assertEqual((contents(node), children(node)), (before, []))
        node.kill()
        node.start()
        self.assertEqual(contents(node), before)
        self.assertEqual(node.call("DEBUG", "RELOAD", "NOSAVE"), "OK")
        self.assertEqual(contents(node), before)

    def test_a_callback_that_hangs_is_logged_and_its_child_can_be_ended(self):
        node = self.node()
        node.call("blobs.make", "stuck", 10)
        node.call("blobs.fault", "hang")
        node.call("BGSAVE")
        line = "The rdb_save callback of module type 'test-blob' has not returned after 5 seconds"
        wait_until(lambda: f'{line}, key "stuck"' in node.process.log(), 20, "it is logged")
        self.assertEqual(node.call("blobs.add", "stuck", 0), 0)
        os.kill(children(node)[0], signal.SIGTERM)
        self.assertEqual(node.await_idle()["rdb_last_bgsave_status"], "err")

    def test_a_child_has_the_third_oom_score(self):
        node = self.node()
        self.addCleanup(node.kill)
        node.call("CONFIG", "SET", "oom-score-adj-values", "998 999 1000")
        node.call("CONFIG", "SET", "oom-score-adj", "absolute")
        node.call("blobs.make", "stuck", 10)
        node.call("blobs.fault", "hang")
        node.call("BGSAVE")

        def score(pid):
            with open(f"/proc/{pid}/oom_score_adj", encoding="ascii") as file:
                return int(file.read())

        wait_until(lambda: list(map(score, children(node))) == [1000], 10, "the child's score")
        self.assertEqual(score(node.process.pid), 998)

    def test_a_hanging_child_does_not_keep_a_killed_node_from_starting(self):
        node = self.node()
        node.call("blobs.make", "stuck", 10)
        node.call("blobs.fault", "hang")
        node.call("BGSAVE")
        wait_until(lambda: children(node), 10, "there is a child")
        node.kill()
        node.start()
        self.assertEqual(node.call("DBSIZE"), 0)

    @cases("yes", "no")
    def test_a_replica_retries_after_an_abort_with_diskless(self, diskless):
        primary, replica = self.node({"repl-diskless-sync": diskless}), self.node()
        before = fill(primary)
        primary.expect_crash_report()
        primary.call("blobs.fault", "abort")
        replica.call("REPLICAOF", primary.host, primary.port)
        wait_until(lambda: "the snapshot's child process" in primary.process.log(), 20,
                   "the copy has failed")
        primary.call("blobs.fault", "none")
        wait_until(lambda: contents(replica) == before, 30, "the replica has the values")

    def test_a_buffer_takes_no_more_memory_after_loading(self):
        node = self.node()
        node.call("blobs.make", "b", 1 << 20)
        before = node.call("MEMORY", "USAGE", "b")
        node.call("DEBUG", "RELOAD")
        self.assertEqual(node.call("MEMORY", "USAGE", "b"), before)

    def test_clients_are_answered_while_a_load_yields_after_a_refused_loadex(self):
        node = self.node({"loadmodule": None, "hz": 100, "busy-reply-threshold": 1})
        with node.connect() as loading, node.connect() as other:
            refused = other.try_call("MODULE", "LOADEX", module("blobs"), "CONFIG", "no.such", 1)
            self.assertIn("Error loading the extension", str(refused))
            other.call("MODULE", "LOAD", module("blobs"))
            other.call("blobs.make", "b", 10)
            other.pipeline([("SET", f"plain:{i}", "x" * i) for i in range(500)])
            other.call("blobs.fault", "yield")
            loading.send("DEBUG", "RELOAD")
            wait_until(lambda: "LOADING" in str(other.try_call("GET", "a")), 10, "it loads")
            self.assertIn(b"module:name=blobs", other.call("INFO", "everything"))
            other.call("CONFIG", "GET", "*")
            self.assertEqual(loading.read(), "OK")
        self.assertEqual(node.call("blobs.get", "b")[:2], [10, -1])


@slotmesh_only("its slot moves")
class MovedModuleValuesTest(FreshClusterTest):
    replicas = 1
    options = OPTIONS

    def setUp(self):
        super().setUp()
        self.slot = hash_slot("{b}")
        owners = self.cluster.owners()
        self.source = self.cluster.node_of(owners[self.slot])
        self.target = self.cluster.node_of(min(set(owners.values()) - {self.source.port}))

    def test_writes_during_the_move_reach_the_target_and_its_replica(self):
        fill(self.source)
        counts = []
        writer = threading.Thread(target=self.write_until_moved, args=(counts,))
        writer.start()
        wait_until(lambda: counts, 10, "writes flow")
        begin_move(self.slot, self.source, self.target)
        self.assertEqual(await_move(self.source)["state"], "success")
        writer.join()
        self.cluster.wait_healthy()
        moved = contents(self.target)
        self.assertEqual(moved[0]["{b}large"][:2], [SIZES["{b}large"], counts[-1]])
        self.assertEqual(moved[2], len(SIZES) + 1)
        (replica,) = (
            node
            for node in self.cluster.nodes
            if node.info("replication").get("master_port") == str(self.target.port)
        )
        wait_until(lambda: contents(replica) == moved, 30, "the replica has the same")

    def write_until_moved(self, counts):
        with self.source.connect() as connection:
            while not str(reply := connection.try_call("blobs.add", "{b}large", 1)).startswith("M"):
                if isinstance(reply, int):
                    counts.append(reply)

    def test_an_abort_costs_the_move_alone(self):
        before = fill(self.source)
        self.source.expect_crash_report()
        self.source.call("blobs.fault", "abort")
        begin_move(self.slot, self.source, self.target)
        move = await_move(self.source)
        self.assertEqual(move["state"], "failed")
        self.assertIn("the snapshot's child process", move["message"])
        self.assertEqual((contents(self.source), self.target.call("DBSIZE")), (before, 0))
        self.source.call("blobs.fault", "none")
        begin_move(self.slot, self.source, self.target)
        self.assertEqual(await_move(self.source)["state"], "success")
        self.cluster.wait_healthy()
        self.assertEqual(contents(self.target), before)
