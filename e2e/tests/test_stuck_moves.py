"""The commands that end a stuck atomic move and an interrupted key-by-key move."""

import os
import signal
import unittest

from harness.copies import RunningCopy
from harness.process import run
from harness.slot_moves import await_move, begin_move, migrations
from harness.slots import tag_of_each_slot
from harness.suite import ClusterTest, FreshClusterTest, cases, expand_cases, slotmesh_only
from harness.waits import wait_until

KEYS = 12


def fill(node, slot):
    tag = tag_of_each_slot()[slot]
    keys = [f"{{{tag}}}:{i}" for i in range(KEYS)]
    node.call("MSET", *(word for key in keys for word in (key, key)))
    return keys


def check_slot(test, nodes, slot, keys):
    """No slot is open, and only the slot's owner has its keys."""
    test.cluster.wait_healthy(nodes=nodes)
    owner = test.cluster.node_of(test.cluster.owners(nodes[0])[slot])
    test.assertEqual(owner.call("MGET", *keys), [key.encode() for key in keys])
    for node in nodes:
        if node is not owner and node.call("ROLE")[0] == b"master":
            test.assertEqual(node.call("CLUSTER", "COUNTKEYSINSLOT", slot), 0)
        wait_until(lambda one=node: b"[" not in one.call("CLUSTER", "NODES"), 10, "all is closed")


def fix(node):
    run(["redis-cli", "--cluster", "fix", node.address, "--cluster-yes"], stdin="")


@slotmesh_only("atomic moves")
class StuckAtomicMoveTest(FreshClusterTest):
    options = {"enable-debug-command": "yes"}

    def setUp(self):
        super().setUp()
        self.source, self.target, _ = self.cluster.nodes
        self.slot = self.cluster.slots_of(self.source)[0]
        self.keys = fill(self.source, self.slot)
        self.source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
        begin_move(self.slot, self.source, self.target)
        wait_until(lambda: migrations(self.target), 30, "the target takes part")

    def test_cancel_ends_a_move_that_never_pauses(self):
        self.assertEqual(self.source.call("CLUSTER", "CANCELSLOTMIGRATIONS"), "OK")
        self.assertEqual(await_move(self.source)["state"], "cancelled")
        await_move(self.target)
        check_slot(self, self.cluster.nodes, self.slot, self.keys)
        self.source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 0)
        begin_move(self.slot, self.source, self.target)
        self.assertEqual(await_move(self.source)["state"], "success")

    def test_cancel_ends_a_move_whose_target_hangs(self):
        self.target.process.pause()
        self.addCleanup(self.target.process.resume)
        self.assertEqual(self.source.call("CLUSTER", "CANCELSLOTMIGRATIONS"), "OK")
        self.assertEqual(await_move(self.source)["state"], "cancelled")
        self.target.process.resume()
        await_move(self.target)
        check_slot(self, self.cluster.nodes, self.slot, self.keys)

    def test_a_move_whose_target_dies_fails_without_help(self):
        self.target.kill()
        self.assertEqual(await_move(self.source)["state"], "failed")
        self.assertEqual(self.cluster.owners()[self.slot], self.source.port)
        self.assertEqual(self.source.call("CLUSTER", "COUNTKEYSINSLOT", self.slot), KEYS)


@slotmesh_only("its command line")
class InterruptedReshardTest(FreshClusterTest):
    options = {"enable-debug-command": "yes"}

    def start_reshard(self):
        """Returns the tool once it has moved two slots, and hangs in the move of two more."""
        *sources, self.asked = self.cluster.nodes
        chosen = ",".join(str(slot) for node in sources for slot in self.cluster.slots_of(node)[:2])
        for node in sources:
            node.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
        # A background job ignores SIGINT, and the tool would inherit that.
        self.addCleanup(signal.signal, signal.SIGINT, signal.signal(signal.SIGINT, signal.SIG_DFL))
        tool = RunningCopy(self.settings, self.folder, "reshard", "--slot-range", chosen, "--yes",
                           "--to", self.asked.address, "--node", self.asked.address)
        self.addCleanup(tool.stop)
        first = wait_until(lambda: next(filter(migrations, sources), None), 30, "a move runs")
        first.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 0)
        self.stuck = next(node for node in sources if node is not first)
        tool.await_text("2/4 slots")
        wait_until(lambda: migrations(self.stuck), 30, "the second move runs")
        return tool

    def test_ctrl_c_says_that_the_running_move_is_cancelled(self):
        tool = self.start_reshard()
        tool.expect_exit(-signal.SIGINT)
        os.kill(tool.pid, signal.SIGINT)
        wait_until(lambda: tool.exit_code() == -signal.SIGINT, 30, "the signal has ended the tool")
        self.assertIn("A running move is cancelled", tool.log())
        self.assertNotEqual(await_move(self.stuck)["state"], "success")

    def test_the_tool_counts_the_moved_slots_when_its_member_dies(self):
        tool = self.start_reshard()
        self.asked.kill()
        wait_until(lambda: tool.exit_code() == 3, 30, "the tool has failed")
        self.assertIn("2 slots had moved", tool.log())


def interrupt_move(source, target, slot, keys, step):
    """Runs the steps of a key-by-key move up to and including `step`."""
    migrate = ("MIGRATE", target.host, target.port, "", 0, 5000)
    steps = {
        "importing": (target, "CLUSTER", "SETSLOT", slot, "IMPORTING", source.node_id()),
        "migrating": (source, "CLUSTER", "SETSLOT", slot, "MIGRATING", target.node_id()),
        "some_keys": (source, *migrate, "KEYS", *keys[:5]),
        "all_keys": (source, *migrate, "KEYS", *keys[5:]),
    }
    for name, (node, *command) in steps.items():
        assert node.call(*command) == "OK"
        if name == step:
            return


@expand_cases
class InterruptedMoveTest(ClusterTest):
    # The fourth node has no vote in the ledger.
    primaries = 4

    def begin(self, step):
        self.source, self.target = self.cluster.nodes[0], self.cluster.nodes[3]
        self.slot = self.cluster.slots_of(self.source)[-1]
        self.source.call("FLUSHALL")
        self.keys = fill(self.source, self.slot)
        interrupt_move(self.source, self.target, self.slot, self.keys, step)

    def check_fix(self):
        fix(self.cluster.nodes[1])
        check_slot(self, self.cluster.nodes, self.slot, self.keys)

    @cases("importing", "migrating", "some_keys", "all_keys")
    def test_fix_closes_the_slot_after(self, step):
        self.begin(step)
        self.check_fix()

    def test_fix_closes_a_slot_that_only_the_source_has_open(self):
        self.begin("migrating")
        self.target.call("CLUSTER", "SETSLOT", self.slot, "STABLE")
        self.check_fix()


class InterruptedByFailoverTest(FreshClusterTest):
    replicas = 1

    @slotmesh_only("the ledger remembers open slots")
    def test_fix_finishes_a_move_whose_source_and_target_failed_over(self):
        owners = self.cluster.owners()
        source, target = (self.cluster.node_of(owners[slot]) for slot in (0, 16383))
        successors = [wait_until(lambda one=node: self.cluster.replica_of(one), 30, "a replica")
                      for node in (source, target)]
        keys = fill(source, 0)
        interrupt_move(source, target, 0, keys, "some_keys")
        for node, count in zip(successors, (KEYS - 5, 5), strict=True):
            wait_until(lambda one=node, n=count: one.call("CLUSTER", "COUNTKEYSINSLOT", 0) == n, 30,
                       f"{node} has the keys")
        source.kill()
        target.kill()
        alive = [node for node in self.cluster.nodes if node.is_running()]
        for node in successors:
            wait_until(lambda one=node: one.call("ROLE")[0] == b"master", 30, f"{node} took over")
        self.cluster.wait_healthy(nodes=alive)
        fix(alive[0])
        check_slot(self, alive, 0, keys)


if __name__ == "__main__":
    unittest.main()
