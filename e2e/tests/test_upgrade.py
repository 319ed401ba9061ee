"""A cluster of the last release is upgraded node by node, and keeps serving while it is mixed."""

import itertools
import os
import shutil
import threading
import time
import unittest

from harness.clients import Traffic
from harness.cluster import Cluster
from harness.console_data import api, steps_by_node
from harness.node import Node, PasswordNode
from harness.process import attempt, json_in, run
from harness.resp import RespError
from harness.settings import from_environment
from harness.single_port import SinglePortCluster, SinglePortNode
from harness.slots import tag_of_each_slot
from harness.suite import E2eTest, slotmesh_only
from harness.waits import wait_until

SECONDS = 30
OPTIONS = {"appendonly": "yes", "write-safety": "synced", "min-in-sync": 1}
LIBRARY = """#!lua name={0}
redis.register_function('{0}', function(keys) return redis.call('INCR', keys[1]) end)"""
EXIT_NOT_LET_IN = 4


def predates_0_2(node: Node) -> bool:
    return node.info("server")["slotmesh_version"] == "0.1.0"


class FunctionCaller(threading.Thread):
    """Counts in a whole database with FCALL, through the single port of each node in turn."""

    def __init__(self, nodes: list[SinglePortNode], database: int) -> None:
        super().__init__(daemon=True)
        self.nodes, self.database = nodes, database
        self.count = 0
        self.wrong: list[str] = []
        self.ending = threading.Event()

    def run(self) -> None:
        unanswered = 0  # Calls since the last reply that may have counted.
        for node in itertools.cycle(self.nodes):
            if self.ending.wait(0.02):
                return
            try:
                reply = node.call_single("FCALL", "first", 1, "n", database=self.database)
            except ConnectionRefusedError:
                continue
            except (OSError, RespError) as error:
                unanswered += 1
                if isinstance(error, RespError) and error.code != "LOADING":
                    self.wrong.append(f"{node}: {error}")
                continue
            if not self.count < reply <= self.count + unanswered + 1:
                self.wrong.append(f"{node}: {reply} after {self.count}")
            self.count, unanswered = reply, 0

    def await_each_node(self) -> None:
        goal = self.count + len(self.nodes)
        wait_until(lambda: self.wrong or self.count > goal, SECONDS, f"{self.database} counts")
        assert not self.wrong, f"database {self.database}: {self.wrong[:5]}"


@slotmesh_only("its releases")
@unittest.skipUnless(
    from_environment().old_node_binary,
    "it needs the programs of an earlier release, which ./test --stage upgrade builds",
)
class UpgradeTest(E2eTest):
    def install(self, node: Node, program: str) -> None:
        """Replaces the node's program file as a package manager does, also while it runs."""
        os.makedirs(node.folder, exist_ok=True)
        node.node_binary = os.path.join(node.folder, "slotmesh-node")
        shutil.copy(program, node.node_binary + ".new")
        os.replace(node.node_binary + ".new", node.node_binary)

    def start_released(self, cluster: Cluster, *options: object) -> None:
        """Forms the cluster with the release's own tool, if that is beside its server."""
        self.cluster = cluster
        self.addCleanup(cluster.close)
        for node in cluster.nodes:
            self.install(node, self.settings.old_node_binary)
        cluster.start()
        tool = os.path.join(os.path.dirname(self.settings.old_node_binary), "slotmesh")
        tool = tool if os.path.exists(tool) else self.settings.cli_binary
        run([tool, "create", *(node.address for node in cluster.nodes), *options])
        cluster.wait_healthy()

    def restart(self, node: Node, program: str) -> None:
        node.stop()
        self.install(node, program)
        node.start()
        self.cluster.wait_healthy()

    def test_the_bus_stays_closed_to_callers_without_the_password(self) -> None:
        cluster = Cluster(self.settings, self.path("password"), 3, {"appendonly": "yes"},
                          lambda _, *of_node: PasswordNode(*of_node))
        self.start_released(cluster, "--password", PasswordNode.password)
        words = ["redis-cli", "-c", "-a", PasswordNode.password, "-p", cluster.nodes[0].port]
        run(words, stdin="".join(f"SET key:{i} {i}\n" for i in range(100)))

        def closed() -> bool:
            buses = (f"{node.host}:{node.port + 10000}" for node in cluster.nodes)
            codes = {attempt(self.settings.cli_binary, "status", "--bus", bus)[0] for bus in buses}
            return codes == {EXIT_NOT_LET_IN}

        wait_until(closed, SECONDS, "the members have agreed on a secret", pause=0.5)
        for node in cluster.nodes:
            self.restart(node, self.settings.node_binary)
            self.assertTrue(closed())
            self.assertEqual(sum(each.call("DBSIZE") for each in cluster.nodes), 100)

    def test_new_index_options_are_accepted_exactly_when_every_member_knows_them(self) -> None:
        cluster = Cluster(self.settings, self.path("options"), 3, {"appendonly": "yes"})
        self.start_released(cluster)
        new, second, last = cluster.nodes
        create = ("FT.CREATE", "index", "FILTER", "@kind == 'a'", "SCHEMA", "kind", "TAG")
        with last.connect() as client:
            if client.try_call(*create) == "OK":
                self.skipTest("the release has these options")
        for node in (new, second):
            self.restart(node, self.settings.node_binary)
        self.assertRaisesRegex(RespError, "older version of slotmesh", new.call, *create)
        self.restart(last, self.settings.node_binary)
        wait_until(lambda: new.call(*create), SECONDS, "the index is accepted")

    def test_json_is_written_exactly_while_every_member_knows_it(self) -> None:
        cluster = Cluster(self.settings, self.path("types"), 3, {"appendonly": "yes"})
        self.start_released(cluster)
        new, second, last = cluster.nodes
        if last.call("COMMAND", "INFO", "json.set") != [None]:
            self.skipTest("the release has JSON")
        old_shares = bool(last.call("CONFIG", "GET", "cluster-wide-changes"))
        key = tag_of_each_slot()[cluster.slots_of(new)[0]]
        write = ("JSON.SET", key, "$", 1)
        create = ("FT.CREATE", "index", "SCHEMA", "kind", "TAG")

        def refuses(*words: object) -> bool:
            with new.connect() as client:
                return "older version of slotmesh" in str(client.try_call(*words))

        for node in (new, second):
            self.restart(node, self.settings.node_binary)
        self.assertTrue(refuses(*write))
        self.assertTrue(refuses(*create))
        self.assertTrue(refuses("EVAL", "return redis.call('BF.ADD', KEYS[1], 1)", 1, key))
        self.restart(last, self.settings.node_binary)
        wait_until(lambda: new.call(*write), SECONDS, "the write is accepted")
        wait_until(lambda: new.call(*create), SECONDS, "the leader has noticed the upgrade too")
        if not old_shares:  # The manual's steps down to a release that cannot read this ledger.
            new.call("FT.DROPINDEX", "index")
            cluster.slotmesh("config", "clear", "--yes")
        self.restart(last, self.settings.old_node_binary)
        wait_until(lambda: refuses(*write), SECONDS, "the write is refused again")
        if old_shares:
            new.call("FT.DROPINDEX", "index")
        self.assertTrue(refuses("RESTORE", key, 0, new.call("DUMP", key), "REPLACE"))
        self.assertEqual(new.call("JSON.GET", key), b"1")
        new.call("CONFIG", "SET", "cluster-require-full-coverage", "no")
        last.kill()
        wait_until(lambda: b",fail " in new.call("CLUSTER", "NODES"), SECONDS, "it counts as dead")
        wait_until(lambda: refuses(*write), SECONDS, "the dead member still counts")

    def test_time_series_are_written_and_queried_once_every_member_knows_them(self) -> None:
        cluster = Cluster(self.settings, self.path("series"), 3, {"appendonly": "yes"})
        self.start_released(cluster)
        new, second, last = cluster.nodes
        if last.call("COMMAND", "INFO", "ts.add") != [None]:
            self.skipTest("the release has time series")
        key = tag_of_each_slot()[cluster.slots_of(new)[0]]
        write = ("TS.ADD", key, 1, 1, "LABELS", "a", "b")
        query = ("TS.QUERYINDEX", "a=b")
        for node in (new, second):
            self.restart(node, self.settings.node_binary)
        for request in (write, query):
            self.assertRaisesRegex(RespError, "older version of slotmesh", new.call, *request)
        self.restart(last, self.settings.node_binary)
        wait_until(lambda: new.call(*write), SECONDS, "the write is accepted")
        self.assertEqual(wait_until(lambda: last.call(*query), SECONDS, "the query is accepted"),
                         [key.encode()])

    def test_both_releases_read_each_others_load_reports(self) -> None:
        cluster = Cluster(self.settings, self.path("load"), 3, {"appendonly": "yes"})
        self.start_released(cluster)
        new, old, _ = cluster.nodes
        self.restart(new, self.settings.node_binary)
        run(["redis-cli", "-c", "-p", new.port],
            stdin="".join(f"SET key:{i} {i}\n" for i in range(100)))
        if old.call("COMMAND", "INFO", "serverload") == [None]:
            self.assertEqual(api(new, "history")["answered"], [new.node_id()])
            return
        old_tool = os.path.join(os.path.dirname(self.settings.old_node_binary), "slotmesh")
        for tool in filter(os.path.exists, (old_tool, self.settings.cli_binary)):
            words = [tool, "--node", new.address, "-o", "json"]
            for question in ("top --count 1", "load", "clients", "keys --hot"):
                self.assertEqual(json_in(run([*words, *question.split()]))["missing"], [])
            prefixes = json_in(run([*words, "keys", "--by-prefix"]))["prefixes"]
            self.assertEqual([one["keys"] for one in prefixes], [100])
        for node in (old, new):
            wait_until(lambda node=node: any(step["keys"] == 100
                                             for step in api(node, "history")["steps"][-1:]),
                       SECONDS, f"the charts of {node} cover all members", pause=0.5)
        steps = steps_by_node(api(new, "history"))
        self.assertEqual(steps[old.node_id()][-1]["evictions_per_second"],
                         None if predates_0_2(old) else 0)
        self.assertEqual(steps[new.node_id()][-1]["evictions_per_second"], 0)

    def test_a_member_never_acts_on_a_dry_run_or_on_slots_that_it_does_not_read(self) -> None:
        cluster = Cluster(self.settings, self.path("dry"), 3, {"appendonly": "yes"})
        self.start_released(cluster)
        new, old, _ = cluster.nodes
        self.restart(new, self.settings.node_binary)
        owners = cluster.owners()
        for words in (f"drain {new.port} --dry-run", f"remove-node {new.port} --dry-run",
                      f"reshard --to {new.port} --slot-range 5 --yes"):
            code, output = attempt(self.settings.cli_binary, "--node", old.address, *words.split())
            self.assertRegex(output, "older release" if code else "would move|nothing to move")
        self.assertIn("would move 5 slots", cluster.slotmesh(
            "reshard", "--to", new.port, "--slots", 5, "--dry-run", node=old))
        self.assertIn("would move", cluster.slotmesh("drain", old.port, "--dry-run", node=new))
        self.assertEqual(cluster.owners(), owners)

    def test_the_votes_follow_cluster_machine_only_after_the_last_upgrade(self) -> None:
        """Leaders of two releases would otherwise undo each other's choice of voters."""
        cluster = Cluster(self.settings, self.path("votes"), 3, {"appendonly": "yes"})
        self.start_released(cluster)
        if not predates_0_2(cluster.nodes[0]):
            self.skipTest("the release already chooses voters by cluster-machine")
        primaries = set(cluster.nodes)
        for _ in range(3):
            cluster.nodes.append(node := Node(self.settings, self.path("votes")))
            self.install(node, self.settings.old_node_binary)
            node.start()
            node.call("CLUSTER", "MEET", cluster.nodes[0].host, cluster.nodes[0].port)
        cluster.wait_healthy()

        def voters() -> set[Node]:
            rows = json_in(cluster.slotmesh("nodes", "-o", "json"))["nodes"]
            return {cluster.node_of(row["port"]) for row in rows if row["voter"]}

        def await_five(of_primaries: int) -> set[Node]:
            return wait_until(
                lambda: len(now := voters()) == 5 and len(now & primaries) == of_primaries and now,
                SECONDS, f"five members vote, {of_primaries} of them primaries", pause=0.2)

        for node, machine in zip(cluster.nodes, "aaabbc", strict=True):
            node.options["cluster-machine"] = machine
        # The member without a vote stays old, so that a new one leads.
        before = await_five(3)
        [last] = set(cluster.nodes) - before
        for node in before:
            self.restart(node, self.settings.node_binary)
        mixed = await_five(3)  # A slow restart may have cost a member without slots its vote.
        end = time.monotonic() + 4 * int(last.options["cluster-node-timeout"]) / 1000
        while time.monotonic() < end:
            self.assertEqual(voters(), mixed)
            time.sleep(0.2)
        for words in (("rebalance", "--roles"), ("add-node", last.address, "--replicas", 1)):
            self.assertIn("older release",
                          attempt(self.settings.cli_binary, "--node", last.address, *words)[1])
        self.restart(last, self.settings.node_binary)
        await_five(2)

    def test_users_are_shared_exactly_when_every_member_knows_how(self) -> None:
        cluster = Cluster(self.settings, self.path("shared"), 3, {"appendonly": "yes"})
        self.start_released(cluster)
        for node in cluster.nodes[:2]:
            self.restart(node, self.settings.node_binary)
        if cluster.nodes[-1].call("CONFIG", "GET", "cluster-wide-changes"):
            self.assert_shares_while_mixed(cluster)
        else:
            self.assert_shares_only_after_the_upgrade(cluster)

    def assert_shares_while_mixed(self, cluster: Cluster) -> None:
        """The last node is old, and speaks protocol 5 or later."""
        first, _, last = cluster.nodes
        users = {b"default"}

        def share_through(node: Node) -> None:
            name = f"app{len(users)}"
            users.add(name.encode())
            wait_until(lambda: cluster.slotmesh("users", "set", name, "on", node=node), SECONDS,
                       f"{node} accepts the change")
            wait_until(lambda: all(set(one.call("ACL", "USERS")) == users for one in cluster.nodes),
                       SECONDS, f"all nodes have {users}")

        share_through(first)
        share_through(last)
        for program in (self.settings.node_binary, self.settings.old_node_binary):
            self.restart(last, program)
            share_through(last)

    def assert_shares_only_after_the_upgrade(self, cluster: Cluster) -> None:
        """The last node is old, and speaks a protocol below 5."""
        old, new = self.settings.old_node_binary, self.settings.node_binary
        first, _, last = cluster.nodes
        change = ("users", "set", "app", "on")
        for node in (first, last):
            code, output = attempt(self.settings.cli_binary, "--node", node.address, *change)
            self.assertEqual(code, 1, output)
            self.assertIn("Upgrade all members first", output)
        first.call("CONFIG", "SET", "cluster-wide-changes", "yes")
        self.assertRaisesRegex(RespError, "older version", first.call, "ACL", "SETUSER", "app")
        first.call("CONFIG", "SET", "cluster-wide-changes", "no")
        self.assertEqual(first.call("ACL", "USERS"), [b"default"])
        self.restart(last, new)
        wait_until(lambda: cluster.slotmesh(*change), SECONDS, "all members speak the protocol")
        self.assertEqual(last.call("ACL", "USERS"), [b"app", b"default"])
        # The way back is as docs/operating/upgrades.md says.
        cluster.slotmesh("config", "clear", "--yes")
        self.restart(last, old)

    def test_the_nodes_go_back_to_0_2_after_their_roles_are_deleted(self) -> None:
        cluster = Cluster(self.settings, self.path("roles"), 3, {"appendonly": "yes"})
        self.start_released(cluster)
        if predates_0_2(cluster.nodes[0]):
            self.skipTest("the release is older than 0.2.0")
        for node in cluster.nodes:
            self.restart(node, self.settings.node_binary)
        wait_until(lambda: cluster.slotmesh("users", "set", "--role", "reader", "~*", "+get"),
                   SECONDS, "all members know roles")
        cluster.slotmesh("users", "set", "app", "on", "nopass", "role=reader")
        # The way back is as docs/operating/upgrades.md says.
        cluster.slotmesh("users", "set", "app", "resetroles", "~*", "+get")
        cluster.slotmesh("users", "delete", "--role", "reader", "--yes")
        for node in cluster.nodes:
            self.restart(node, self.settings.old_node_binary)
        wait_until(lambda: cluster.slotmesh("users", "set", "later", "on"), SECONDS, "a change")
        for node in cluster.nodes:
            wait_until(lambda node=node: b"later" in node.call("ACL", "USERS"), SECONDS, "a user")
            self.assertEqual(node.call("ACL", "USERS"), [b"app", b"default", b"later"])
            self.assertEqual(node.call("ACL", "DRYRUN", "app", "GET", "key"), "OK")
        wait_until(lambda: cluster.slotmesh("check"), SECONDS, "the cluster has no error")

    def test_clients_lose_nothing_while_nodes_go_forward_and_one_goes_back(self) -> None:
        old, new = self.settings.old_node_binary, self.settings.node_binary
        cluster = SinglePortCluster(self.settings, self.path("traffic"), 6, OPTIONS)
        self.start_released(cluster, "--replicas", 1)
        first, second, third = cluster.primaries()
        replicas = [cluster.await_replica(node) for node in (first, second, third)]
        self.libraries: list[str] = []
        self.load_library("first", first)
        cluster.create_database(0, first)
        cluster.create_database(1, second, "--maxmemory", "64mb")
        self.callers = [FunctionCaller(cluster.nodes, database) for database in (0, 1)]
        for caller in self.callers:
            caller.start()
            self.addCleanup(caller.ending.set)
        traffics = [Traffic(library, first.port) for library in ("ioredis", "redis_py")]
        for traffic in traffics:
            self.addCleanup(traffic.kill)

        # A new primary gets an old replica, and an old primary a new replica.
        for node in (replicas[0], replicas[1]):
            self.replace_program(node, new)
        self.hand_over(first)
        self.work_across(replicas[0], second, "early")
        # The ledger's leader is now a new node, unless it is `third`.
        for node in (first, second, replicas[2]):
            self.replace_program(node, new)
        self.work_across(cluster.owner_of(0), third, "late")
        # `third` is still old, so the cluster has used no new feature.
        self.replace_program(replicas[0], old)
        self.hand_over(first)
        self.assert_serving()

        for node in (replicas[0], third):
            self.install(node, new)
        self.assertIn("All 6 nodes were restarted", cluster.slotmesh("rolling-restart"))
        self.assert_serving()
        wait_until(lambda: {n.cluster_info()["cluster_health"] for n in cluster.nodes} == {"ok"},
                   SECONDS, "no member reports a problem, such as mixed versions")
        limits = {row["number"]: row["maxmemory"] for row in cluster.databases()}
        self.assertEqual(limits, {0: 0, 1: 64 << 20})
        for traffic in traffics:
            report = traffic.stop()
            self.assertEqual((report["errors"], report["wrong"]), ([], []), traffic.library)
            self.assertGreater(report["writes"], 100)

    def load_library(self, name: str, node: Node) -> None:
        node.call("FUNCTION", "LOAD", LIBRARY.format(name))
        self.libraries.append(name)
        self.await_libraries()

    def await_libraries(self) -> None:
        def everywhere() -> bool:
            listed = (node.call("FUNCTION", "LIST") for node in self.cluster.nodes)
            names = [sorted(library[1].decode() for library in some) for some in listed]
            return names == [sorted(self.libraries)] * len(names)

        wait_until(everywhere, SECONDS, f"all nodes have {self.libraries}")

    def hand_over(self, primary: SinglePortNode) -> None:
        self.cluster.slotmesh("failover", self.cluster.await_replica(primary).address)
        wait_until(lambda: not primary.is_primary(), SECONDS, f"{primary} is a replica")

    def replace_program(self, node: SinglePortNode, program: str) -> None:
        if node.is_primary():
            self.hand_over(node)
        self.restart(node, program)
        self.assert_serving()

    def work_across(self, new: SinglePortNode, old: SinglePortNode, name: str) -> None:
        """Moves slots and a database in both directions, and loads a library through each node."""
        for source, target in ((new, old), (old, new)):
            self.cluster.reshard(source, target, 200)
            self.cluster.move_database(0, target)
            self.load_library(f"{name}_{source.port}", source)
            self.assert_serving()

    def assert_serving(self) -> None:
        for primary in self.cluster.primaries():
            self.cluster.await_replica(primary)
        self.await_libraries()
        for caller in self.callers:
            caller.await_each_node()
        # The new tool finds no error in a mixed cluster, whichever member it asks.
        for node in self.cluster.nodes:
            wait_until(lambda node=node: self.cluster.slotmesh("check", node=node), SECONDS,
                       f"check on {node} passes", pause=0.2)


if __name__ == "__main__":
    unittest.main()
