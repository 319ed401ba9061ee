"""Nodes that have left their cluster, are cut off from it, or lack its latest users."""

import shutil
from pathlib import Path

from harness import network
from harness.node import Node
from harness.on_call import page
from harness.resp import Connection, RespError
from harness.shared_config import SECONDS, SharedConfigTest
from harness.single_port import SinglePortNode
from harness.suite import slotmesh_only
from harness.waits import SLOWNESS, node_timeout, text_if_present, wait_until

SECRET = "the-secret-of-this-cluster"
RIGHTS = ("on", ">password", "~*", "+@all")
SINGLE_PORT = 6400  # In a network namespace.
BUS_OFFSET = 10000


def restart_empty(node: Node) -> None:
    node.stop()
    shutil.rmtree(node.folder)
    node.start()


class StaleNodeTest(SharedConfigTest):
    def connect(self, port: int, user: str = "", host: str = Node.host) -> Connection:
        connection = Connection(port, host, SECONDS * SLOWNESS)
        self.addCleanup(connection.close)
        if user:
            connection.call("AUTH", user, "password")
        return connection

    def assert_closed(self, connection: Connection) -> None:
        with self.assertRaises(OSError) as raised:
            connection.read()
        self.assertNotIsInstance(raised.exception, TimeoutError)


@slotmesh_only("other servers have no single port")
class SinglePortOutsideClusterTest(StaleNodeTest):
    def assert_refuses(self, node: SinglePortNode) -> None:
        for request in ("GET k", "SET k v", "DBSIZE", "PING", "SUBSCRIBE news", "MULTI",
                        "SENTINEL GET-MASTER-ADDR-BY-NAME any"):
            connection = self.connect(node.single_port)
            self.assertRaisesRegex(RespError, "^CLUSTERDOWN", connection.call, *request.split())
            self.assert_closed(connection)

    def test_a_node_serves_only_while_it_is_a_member(self) -> None:
        first, *_ = self.form()
        first.call_single("SET", "k", "v")
        node = self.make_node()
        node.start()
        self.assert_refuses(node)
        self.assertIn("is the single port", self.tool("status", "--node", node.single_port, code=1))
        for leave in (lambda: self.tool("remove-node", node.address),
                      lambda: node.call("CLUSTER", "RESET", "HARD"), lambda: restart_empty(node)):
            self.tool("add-node", node.address)
            idle, subscriber, waiter = (self.connect(node.single_port) for _ in range(3))
            self.assertEqual(idle.call("GET", "k"), b"v")
            subscriber.call("SUBSCRIBE", "+switch-master")
            waiter.send("BLPOP", "list", 0)
            leave()
            for connection in (idle, subscriber, waiter):
                self.assert_closed(connection)
            self.assert_refuses(node)


@slotmesh_only("other servers share no users")
class RevokedUserTest(StaleNodeTest):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        network.join()

    def form_with_relaying_node(self, options: dict[str, object]) -> list[Node]:
        """The first node owns the database, and is the only voter."""
        for number in (2, 3):
            self.adopt(network.NetworkNode(self.settings, self.home, network.Host(number), {
                "cluster-voters": 1, "single-port": SINGLE_PORT, **options})).start()
        owner, relaying = self.nodes
        self.tool("create", owner.address)
        self.single(owner).call("SET", "n", 0)
        self.tool("add-node", relaying.address)
        return self.nodes

    def single(self, node: Node, user: str = "") -> Connection:
        return self.connect(SINGLE_PORT, user, node.host)

    def pass_bus(self, possible: bool) -> None:
        for one, other in (self.nodes, reversed(self.nodes)):
            one.at.admit(other.at, one.port + BUS_OFFSET, possible)
            one.at.admit_replies(other.at, other.port + BUS_OFFSET, possible)

    def test_a_node_that_is_cut_off_relays_nothing_until_it_is_back(self) -> None:
        owner, cut = self.form_with_relaying_node({"cluster-node-timeout": node_timeout(1000)})
        writer = self.single(cut)
        self.assertEqual(writer.call("INCR", "n"), 1)
        self.pass_bus(False)
        wait_until(lambda: isinstance(writer.try_call("SENTINEL", "CKQUORUM", "any"), RespError),
                   SECONDS, "it has no majority")
        writer.send("INCR", "n")
        self.assertRaisesRegex(RespError, "not answer", self.single(cut).call, "SLOWLOG", "GET")
        self.assertEqual(self.single(owner).call("GET", "n"), b"1")
        self.pass_bus(True)
        self.assertEqual(writer.read(), 2)

    def test_the_owner_applies_changes_that_the_clients_node_has_missed(self) -> None:
        users = self.write("users.acl", f"user deleted {' '.join(RIGHTS)}\n")
        _, cut = self.form_with_relaying_node({"aclfile": users, "cluster-node-timeout": 60_000})
        for name in ("disabled", "reader"):
            self.tool("users", "set", name, *RIGHTS)
        waiters = [self.single(cut, name) for name in ("deleted", "disabled")]
        for waiter in waiters:
            waiter.send("BLPOP", "list", 0)
        reader = self.single(cut, "reader")
        self.assertEqual(reader.call("INCR", "n"), 1)
        self.pass_bus(False)
        self.tool("users", "delete", "deleted")
        self.tool("users", "import", self.write(
            "changes.acl", "user disabled off\nuser reader on >password ~* +get +eval\n"))
        self.assertRaisesRegex(RespError, "NOPERM", reader.call, "INCR", "n")
        self.assertRaises(RespError, reader.call, "EVAL", "redis.call('INCR', 'n')", 0)
        for waiter in waiters:
            self.assert_closed(waiter)
        for name in ("deleted", "disabled"):
            late = self.single(cut, name)
            late.send("INCR", "n")
            self.assert_closed(late)
        self.assertEqual(reader.call("GET", "n"), b"1")

    def test_a_restarted_node_names_no_key_before_it_has_the_latest_change(self) -> None:
        *others, away = self.form()
        self.tool("users", "set", "eve", *RIGHTS)
        away.call("SET", "a", "value")  # The key is in the last third of the slots.
        away.stop()
        wait_until(lambda: self.tool("users", "delete", "eve"), SECONDS, "the majority decides")
        for node in others:
            node.kill()
        away.start()
        eve = self.connect(away.port, "eve")
        for request in (("KEYS", "*"), ("SCAN", 0), ("RANDOMKEY",), ("CLUSTERSCAN", 0),
                        ("CLUSTER", "GETKEYSINSLOT", eve.call("CLUSTER", "KEYSLOT", "a"), 1),
                        ("EVAL", "return redis.call('KEYS', '*')", 0), ("SERVERLOAD", "KEYS", ""),
                        ("SERVERBACKUP", "SNAPSHOT", "", "", 0)):
            self.assertRaisesRegex(RespError, "cluster is down", eve.call, *request)
        self.assertEqual(away.call("DBSIZE"), 1)
        for node in others:
            node.start()
        self.assert_closed(eve)
        self.cluster.wait_healthy()
        self.assertEqual(away.call("KEYS", "*"), [b"a"])


@slotmesh_only("other servers share no users")
class OnlySharedPasswordTest(StaleNodeTest):
    def share_password(self) -> None:
        self.tool("config", "set", "requirepass", "shared")
        self.password = "shared"

    def await_lock(self, node: SinglePortNode) -> None:
        wait_until(lambda: page(node, "/metrics")[0] == 401, SECONDS, "the pages need a login")
        for port in (node.port, node.single_port):
            self.assertRaisesRegex(RespError, "NOAUTH", self.connect(port).call,
                                   "CONFIG", "GET", "cluster-secret")
        self.assertEqual(page(node, "/livez")[0], 200)

    def rejoin_after_losing_the_directory(self, options: dict[str, object]) -> None:
        self.form(options=options)
        self.share_password()
        node = self.make_node(options)
        node.start()
        early = self.connect(node.port)
        early.call("PING")
        self.tool("add-node", node.address)
        self.assert_closed(early)
        former = node.node_id()
        restart_empty(node)
        self.await_lock(node)
        wait_until(lambda: self.tool("remove-node", former), SECONDS, "the member is removed")
        self.tool("add-node", node.address)
        self.assertTrue(self.log_in(node, "default", "shared"))
        self.assertEqual(page(node, "/metrics")[0], 200)

    def test_an_emptied_member_locks_with_a_configured_secret(self) -> None:
        self.rejoin_after_losing_the_directory({"cluster-secret": SECRET})

    def test_an_emptied_member_locks_with_an_agreed_secret(self) -> None:
        self.rejoin_after_losing_the_directory({})

    def miss_the_first_password(self) -> Node:
        """Returns a running member that lacks the agreed secret, and has the key `a`."""
        *others, away = self.form()
        away.call("SET", "a", "kept")
        away.stop()
        wait_until(lambda: self.tool("config", "set", "timeout", 77), SECONDS, "a leader decides")
        self.share_password()
        secrets = [Path(node.folder, "nodes.conf.secret") for node in others]
        wait_until(lambda: all("required yes" in text_if_present(file) for file in secrets),
                   SECONDS, "the others require a secret")
        away.start()
        wait_until(lambda: "first password" in self.tool("check", code=1), SECONDS,
                   "check names the cause", pause=0.2)
        return away

    def await_return(self, node: Node) -> None:
        client = wait_until(lambda: self.log_in(node, "default", "shared"), SECONDS,
                            "it has the password")
        wait_until(lambda: client.call("GET", "a") == b"kept", SECONDS, "it serves its key")

    def test_cluster_meet_brings_back_a_member_that_missed_the_first_password(self) -> None:
        away = self.miss_the_first_password()
        self.nodes[0].call("CLUSTER", "MEET", away.host, away.port)
        self.await_return(away)

    def test_add_node_brings_back_a_member_that_missed_the_first_password(self) -> None:
        away = self.miss_the_first_password()
        self.assertNotIn("owns no slots", self.tool("add-node", away.address))
        self.await_return(away)

    def test_an_older_copy_of_the_shared_file_admits_nobody(self) -> None:
        first, *others = self.form()
        self.tool("config", "set", "timeout", 77)
        stored = Path(first.folder, "nodes.conf.shared")
        older = stored.read_bytes()
        self.share_password()
        for node in self.nodes:
            node.stop()
        stored.write_bytes(older)
        first.start()
        self.await_lock(first)
        for node in others:
            node.start()
        wait_until(lambda: self.log_in(first, "default", "shared"), SECONDS, "it has the password")

    def test_a_login_ends_when_the_node_learns_the_password_that_it_missed(self) -> None:
        *others, away = self.form(options={"cluster-secret": SECRET})
        away.stop()
        wait_until(lambda: self.tool("config", "set", "timeout", 77), SECONDS, "a leader decides")
        self.share_password()
        for node in others:
            node.kill()
        away.start()
        early = self.connect(away.port)
        early.call("PING")
        for node in others:
            node.start()
        self.assert_closed(early)

    def test_a_node_that_waits_for_a_declared_cluster_learns_it_from_a_seed(self) -> None:
        seed, *others = self.form(options={"cluster-secret": SECRET})
        self.share_password()
        for node in others:
            node.kill()
        wait_until(lambda: seed.cluster_info()["cluster_state"] == "fail", SECONDS, "it is alone")
        waiting = self.make_node({"cluster-secret": SECRET, "cluster-primaries": 3,
                                  "cluster-seeds": seed.address,
                                  "cluster-announce-hostname": "localhost"})
        waiting.start()
        self.await_lock(waiting)

    def test_a_node_whose_files_admit_nobody_joins_if_it_is_empty(self) -> None:
        (first,) = self.form(1, options={"cluster-secret": SECRET})
        self.share_password()
        node = self.make_node({"cluster-secret": SECRET})
        node.start()
        self.tool("create", node.address)
        node.options["aclfile"] = self.write("users.acl", "user default off\n")
        node.stop()
        node.start()
        self.assertIn("is not empty", self.tool("add-node", node.address, code=1))
        restart_empty(node)
        self.assertFalse(self.log_in(node, "default", "shared"))
        self.tool("add-node", node.address, "--replica-of", first.address)
        self.assertTrue(self.log_in(node, "default", "shared"))
        self.assertNotIn("its files", self.tool("config", "diff"))
