"""Copies, primaries and votes are spread over machines, so that the loss of one stops nothing."""

import re

from harness import roots
from harness.placement import OPTIONS, SECONDS, PlacementTest, machines_of
from harness.ports import SINGLE_PORT_OFFSET
from harness.recording import value
from harness.resp import Connection
from harness.slot_moves import await_move, begin_move
from harness.suite import cases, expand_cases, slotmesh_only
from harness.waits import retry_unless, wait_until
from harness.watched import ToolProcess
from tests.test_declared import Pod

ROLES = ("rebalance", "--roles")
UNEVEN = ("ab", "ac", "bc")
TOGETHER = ("aa", "bc", "cb")


def steps_in(output):
    """The changes of roles that a run has announced, in the words of a dry run."""
    output = re.sub(r"(\S+) takes over from", r"promote \1 in place of", output)
    return re.findall(r"(?:make|promote) 127.*", output.replace("making", "make"))


class RolesTest(PlacementTest):
    def rehearse_and_run(self, *words):
        before = self.settled()
        planned = steps_in("\n".join(self.json(*words, "--dry-run")["steps"]))
        self.assertEqual(self.settled(), before)
        self.assertTrue(planned)
        self.assertEqual(steps_in(self.tool(*words)), planned)

    def refuses(self, reason, *words):
        before = self.shards(), self.cluster.owners()
        for option in ("--dry-run", "--yes"):
            self.assertIn(reason, self.tool(*words, option, code=1))
        self.assertEqual((self.shards(), self.cluster.owners()), before)

    def advice(self, state):
        return wait_until(lambda: self.findings().get(state), SECONDS, f"check shows {state}")

    def delay_copies(self, seconds):
        for node in self.running():
            node.call("CONFIG", "SET", "repl-diskless-sync-delay", seconds)

    def in_background(self, asked, *words, log="tool.log"):
        tool = ToolProcess([self.settings.cli_binary, "--node", asked.address, *words],
                           self.home, log)
        tool.start()
        self.addCleanup(tool.stop)
        return tool


@slotmesh_only("its placement")
class NamedMachinesTest(RolesTest):
    def test_create_separates_the_copies(self):
        self.tool("create", *self.start("abcabc"), "--replicas", 1)
        self.start_writes()
        self.assert_well_placed(3)
        self.assertIn("no role needs to change", self.tool(*ROLES))

    def test_the_votes_leave_a_machine_that_has_all_primaries(self):
        self.arrange("ab", "ac", "ab")
        self.lose_in_turn("a")

    def test_a_new_shard_on_one_machine_gets_slots_only_after_its_separation(self):
        self.arrange("ab", "bc", "ca", free="d")
        new = self.nodes[-1]
        self.tool("add-node", *self.start("d"), "--replica-of", new.address)
        self.settled()
        owners = self.cluster.owners()
        self.assertIn("rebalance --roles", self.tool("rebalance", "--yes"))
        self.assertEqual(self.cluster.owners(), owners)
        for slots in (("--slots", 1), ("--slot-range", "0-2")):
            self.refuses("rebalance --roles", "reshard", "--to", new.address, *slots)
        self.rehearse_and_run(*ROLES)
        self.tool("rebalance", "--yes")
        self.assert_well_placed(4)


@slotmesh_only("its placement")
class RebalanceRolesTest(RolesTest):
    def test_copies_together_ends_by_its_advice_and_a_whole_database_follows(self):
        self.arrange(*TOGETHER, free="b")
        first, free = self.nodes[0], self.nodes[-1]
        free.stop()
        port = free.options["single-port"] = free.port + SINGLE_PORT_OFFSET
        free.start()
        self.settled()
        self.tool("database", "create", 0, "--on", first.address)

        def call(*command):
            with Connection(port, free.host) as client:
                return client.call(*command)

        wait_until(lambda: call("MSET", "a", 1, "b", 2), SECONDS, "the database takes a write")
        finding = self.operator.follow(first, "copies-together")
        self.assertIn("share one machine", finding["text"])
        self.assertNotIn("--allow-fewer-copies", finding["command"])
        self.assert_well_placed(3)
        self.lose_in_turn("a")
        self.assertEqual(call("MGET", "a", "b"), [b"1", b"2"])

    def test_an_exchange_without_a_free_node_needs_consent(self):
        self.arrange(*TOGETHER)
        self.refuses("--allow-fewer-copies", *ROLES)
        finding = self.operator.follow(self.nodes[0], "copies-together")
        self.assertIn("--allow-fewer-copies", finding["command"])
        self.assert_well_placed(3)

    def test_primaries_uneven_ends_by_its_advice_with_a_chain_of_hand_overs(self):
        self.arrange("ab", "ad", "bc", "dc")  # No shard has copies on both a and c.
        finding = self.advice("primaries-uneven")
        self.assertEqual(finding["severity"], "info")
        self.operator.type_command(finding["command"])
        self.assert_well_placed(4)

    def test_a_rolling_restart_names_the_command_only_if_the_primaries_end_uneven(self):
        self.arrange(*UNEVEN)
        output = self.tool("rolling-restart", "--yes")
        self.assertLess(len({shard[0].machine for shard in self.settled()}), 3)
        self.assertIn("rebalance --roles", output)
        self.rehearse_and_run(*ROLES)
        self.assert_well_placed(3)
        self.assertNotIn("--roles", self.tool("rolling-restart", "--yes"))
        self.assert_well_placed(3)

    def test_a_shard_that_has_lost_its_replica_is_named_and_dissolved(self):
        self.arrange("ab", "ac", "bc")
        for node in self.nodes[4:]:
            self.tool("remove-node", node.address)
        self.tool(*re.search(r"slotmesh (drain \S+)", self.tool(*ROLES))[1].split())
        wait_until(lambda: len(self.shards()) == 2, SECONDS, "the drained primary is a replica")
        self.assertNotIn("warning", self.tool(*ROLES, "--allow-fewer-copies"))
        self.assert_apart(self.shards())

    def test_the_rights_to_replicate_and_to_fail_over_are_needed_and_suffice(self):
        self.arrange("aa", "ab", "bc", free="c")
        user = ("users", "set", "placer", "reset", "on", ">pw", "+info", "+cluster|nodes")
        login = ("--user", "placer", "--password", "pw")
        rights = ("+cluster|replicate", "+cluster|failover")
        before = self.shards()
        for held, lacked in (rights, rights[::-1]):
            self.tool(*user, held, "+cluster|migrateslots")
            self.assertIn(lacked, self.tool(*ROLES, *login, code=4))
        self.assertEqual(self.shards(), before)
        self.tool(*user, *rights)
        self.tool(*ROLES, *login)
        self.assert_well_placed(3)


@slotmesh_only("its placement")
class GrowthTest(RolesTest):
    def assert_survives_each_machine(self, shards):
        self.assertEqual([len(shard) for shard in self.settled()], [2] * shards)
        self.assert_well_placed(shards)
        self.lose_in_turn("dabc")
        self.advice("primaries-uneven")  # The last machine has returned with only replicas.
        self.rehearse_and_run(*ROLES)
        self.assert_well_placed(shards)

    def test_add_node_spreads_the_shards_of_a_fourth_machine(self):
        self.named = False
        self.tool("create", *self.start("aaaabbbbcccc"), "--replicas", 1)
        self.start_writes()
        self.assert_well_placed(6)
        self.rehearse_and_run("add-node", *self.start("dddd"), "--replicas", 1)
        self.tool("rebalance", "--yes")
        self.assert_survives_each_machine(8)

    def test_a_declared_cluster_separates_a_new_shard_before_it_gets_slots(self):
        roots.require()
        for ordinal, machine in enumerate("aabbccdd"):
            pod = Pod(self.settings, self.home, ordinal, {
                **OPTIONS, "cluster-machine": machine, "availability-zone": "",
                "cluster-primaries": 3, "cluster-replicas": 1, "cluster-auto-rebalance": "yes"})
            pod.machine = machine
            self.nodes.append(pod)
        old, new = self.nodes[:6], self.nodes[6:]
        for node in self.nodes:
            node.options["cluster-seeds"] = " ".join(seed.address for seed in old)
        for node in old:
            node.start()
        wait_until(lambda: [len(shard) for shard in self.shards(with_slots=True)] == [2] * 3,
                   SECONDS, "the cluster has formed")
        self.start_writes()
        self.assert_well_placed(3)
        for node in new:
            node.start()
        seen = []

        def grown():
            seen.append(self.shards(with_slots=True))
            return len(seen[-1]) == 4 and all(
                len(self.cluster.slots_of(shard[0])) > 4000 for shard in seen[-1])

        wait_until(grown, 2 * SECONDS, "four shards have their slots")
        for shards in seen:
            self.assert_apart(shards)
        self.assert_survives_each_machine(4)


@slotmesh_only("its placement")
@expand_cases
class InterruptedRolesTest(RolesTest):
    def leader(self):
        members = [node for shard in self.shards() for node in shard]
        return wait_until(lambda: [n for n in members if value(n, "slotmesh_ledger_leader")],
                          SECONDS, "the ledger has a leader")[0]

    def interrupt(self, victim, words, log):
        """Kills the tool, or the leader that serves it, once a step has taken effect.

        Meanwhile no copy can complete. Returns False if the command has ended by itself.
        """
        leader = self.leader()
        self.delay_copies(3600)
        tool = self.in_background(leader, *words, log=log)

        def has_stepped():
            steps = steps_in(tool.log())
            retry_unless(steps, "the tool has printed no step")
            member, *primary = re.findall(r"127\S+", steps[0].split(" in place")[0])
            return [shard[0].address for shard in self.shards()
                    for node in shard if node.address == member] == (primary or [member])

        wait_until(lambda: not tool.is_running() or has_stepped(), SECONDS, "a step is done")
        interrupted = tool.is_running()
        if not interrupted:
            self.assertEqual(tool.exit_code(), 0, tool.log())
        elif victim == "tool":
            tool.kill()
        else:
            leader.kill()
            tool.wait(SECONDS)
            leader.start()
        for shard in self.shards(with_slots=True):
            self.assertGreater(len(shard), 1)
        self.delay_copies(0)
        self.settled()
        self.writes.check()
        return interrupted

    def interrupt_each_step(self, victim, *words):
        steps = steps_in("\n".join(self.json(*words, "--dry-run")["steps"]))
        self.assertGreater(len(steps), 1)
        self.assertTrue(self.interrupt(victim, words, "0.log"))
        for number in range(1, len(steps)):
            self.interrupt(victim, words, f"{number}.log")
        self.tool(*words)

    @cases("tool", "leader")
    def test_a_repeated_rebalance_completes_after_kills_of_the(self, victim):
        self.arrange("aa", "bb", "cc", free="a")
        self.interrupt_each_step(victim, *ROLES)
        self.assert_well_placed(3)

    @cases("tool", "leader")
    def test_a_repeated_add_node_completes_after_kills_of_the(self, victim):
        self.arrange("ab", "bc", "ca")
        self.interrupt_each_step(victim, "add-node", *self.start("dd"), "--replicas", 1)
        shards = self.settled()
        self.assertEqual([len(shard) for shard in shards], [2] * 4)
        self.assert_apart(shards)
        self.writes.check()


@slotmesh_only("its placement")
class WaitingRolesTest(RolesTest):
    def test_a_replica_stays_until_its_successor_has_the_data(self):
        self.arrange("ab", "bc", "ca")
        before = self.shards()
        new = self.start("dd")
        self.delay_copies(3600)
        tool = self.in_background(self.nodes[0], "add-node", *new, "--replicas", 1)
        wait_until(lambda: "is taking its copy" in tool.log(), SECONDS, "the tool waits")
        self.assertEqual([[node for node in shard if node.machine != "d"]
                          for shard in self.shards(with_slots=True)], before)
        self.delay_copies(0)
        self.assertEqual(tool.wait(SECONDS), 0, tool.log())
        self.assert_apart(self.settled())

    def test_no_role_changes_while_a_member_is_down(self):
        self.arrange(*UNEVEN)
        down = self.nodes[-1]
        down.kill()
        self.operator.await_state(self.nodes[0], "node-down")
        self.refuses(f"{down.address} does not answer", *ROLES)
        self.refuses(f"{down.address} does not answer", "add-node", *self.start("dd"),
                     "--replicas", 1)
        down.start()
        self.settled()  # At first, the asked member may still have the killed process's report.
        # Unlike a real run, a dry run does not wait until gossip reports the replica's copy.
        wait_until(lambda: steps_in("\n".join(self.json(*ROLES, "--dry-run")["steps"])), SECONDS,
                   "the asked member knows of the copy", pause=0.2)
        self.rehearse_and_run(*ROLES)

    def test_roles_change_only_after_a_move_of_slots(self):
        self.arrange(*UNEVEN)
        source, target = self.nodes[:2]
        source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
        begin_move(self.cluster.slots_of(source)[0], source, target)
        tool = self.in_background(source, *ROLES)
        wait_until(lambda: "slots are moving" in tool.log(), SECONDS, "the tool names the move")
        self.assertEqual(machines_of(self.shards()), list(UNEVEN))
        tool.stop()  # It would abort soon, because the move counts as stalled.
        source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 0)
        self.assertEqual(await_move(source)["state"], "success")
        self.settled()
        self.tool(*ROLES)
        self.assert_well_placed(3)


@slotmesh_only("its placement")
class HandOverTargetTest(PlacementTest):
    def setUp(self):
        super().setUp()
        addresses = self.start("abc")
        for node in self.nodes:  # All replicas seem to have one address, as behind NAT.
            node.call("CONFIG", "SET", "replica-announce-ip", "127.0.0.1",
                      "replica-announce-port", self.nodes[0].port)
        self.tool("create", *addresses, "--replicas", 2)

    def test_the_replica_that_asks_takes_over(self):
        for number in (2, 1, 0, 1, 2, 0):
            self.settled()
            self.tool("failover", self.nodes[number].address, "--promote")

    def test_a_shutdown_prefers_a_replica_that_is_no_standby(self):
        primary, other, standby = self.nodes
        standby.call("CONFIG", "SET", "cluster-replica-no-failover", "yes")
        for _ in range(2):  # In the second round, the standby has the older link.
            self.settled()
            primary.call("CONFIG", "SET", "shutdown-on-sigterm", "failover")
            primary.stop()
            primary.start()
            self.assertIs(self.settled()[0][0], other)
            primary, other = other, primary
