"""Users that hold for the whole cluster: `slotmesh users`, and cluster-wide-changes."""

import concurrent.futures
import hashlib
import os
import stat
from pathlib import Path

import redis

from harness import network
from harness.on_call import page
from harness.process import run
from harness.resp import Connection, RespError
from harness.shared_config import SECONDS, SharedConfigTest
from harness.suite import sanitized, slotmesh_only
from harness.waits import SLOWNESS, node_timeout, wait_until

APP = ("app", "on", ">app-password", "~*", "+@all", "-@admin")


@slotmesh_only("other servers share no users")
class SharedUsersTest(SharedConfigTest):
    def test_a_user_reaches_replicas_a_node_that_was_down_and_a_joiner(self):
        *others, away = self.form(4, replicas=1)
        away.kill()
        self.assertEqual(self.json("users", "set", *APP)["pending"], [away.address])
        for node in others:
            self.assertTrue(self.log_in(node, "app", "app-password"), node)
        joiner = self.make_node()
        for node in (away, joiner):
            node.start()
        self.tool("add-node", joiner.address)
        self.tool("reshard", "--to", joiner.address, "--slots", 10, "--yes")
        self.assertTrue(self.log_in(joiner, "app", "app-password"))
        wait_until(lambda: self.log_in(away, "app", "app-password"), SECONDS, "it has the user")

    def test_a_fresh_replica_has_the_shared_passwords_when_add_node_returns(self):
        first, *_ = self.form()
        self.tool("config", "set", "requirepass", "shared")
        self.password = "shared"
        for options in ((), ("--replica-of", first.address)):
            joiner = self.make_node()
            joiner.start()
            self.assertNotIn("warning", self.tool("add-node", joiner.address, *options))
            with Connection(joiner.port) as anonymous:
                self.assertRaisesRegex(RespError, "NOAUTH", anonymous.call, "PING")

    def test_clearing_leaves_no_member_without_a_password(self):
        *_, forgotten = self.form()
        self.tool("config", "set", "requirepass", "shared")
        self.password = "shared"
        for node in self.nodes:
            if node is forgotten:
                self.assertIn(f"the files of {forgotten.address} set no password",
                              self.tool("check", code=None))
                output = self.tool("config", "clear", "--yes", code=1)
                self.assertIn(f"without a password on {forgotten.address}\n", output)
            node.options["requirepass"] = self.password
            node.stop()
            node.start()
            self.await_findings(set())
        self.tool("config", "clear", "--yes")

    def test_deleting_or_disabling_a_user_closes_its_connections_everywhere(self):
        nodes = self.form()
        for revoke in (("set", "app", "off"), ("delete", "app")):
            self.tool("users", "set", *APP)
            connections = [self.log_in(node, "app", "app-password") for node in nodes]
            relayed = nodes[1].connect_single()
            self.addCleanup(relayed.close)
            relayed.call("AUTH", "app", "app-password")
            relayed.call("SET", "key", "value")
            self.assertIn("on all nodes", self.tool("users", *revoke))
            for connection in (*connections, relayed):
                self.assertRaises(OSError, connection.call, "PING")
            self.assertFalse(any(self.log_in(node, "app", "app-password") for node in nodes))

    def test_a_restart_without_a_majority_opens_no_port_without_the_password(self):
        first, *others = self.form()
        self.tool("users", "set", *APP)
        self.tool("config", "set", "requirepass", "--value-file", self.write("new", "shared\n"))
        self.password = "shared"
        for node in self.nodes:
            node.kill()
        first.start()
        for port in (first.port, first.single_port):
            with Connection(port) as anonymous:
                self.assertEqual(anonymous.try_call("PING").code, "NOAUTH")
        self.assertTrue(self.log_in(first, "app", "app-password"))
        self.assertIn("majority", self.tool("users", "delete", "app", code=3))
        for node in others:
            node.start()
        self.await_findings(set())
        self.assertTrue(self.log_in(first, "app", "app-password"))

    def test_a_node_fetches_a_lost_file_and_a_recovery_keeps_the_users(self):
        first, *others = self.form()
        self.tool("users", "set", *APP)
        first.stop()
        os.remove(os.path.join(first.folder, "nodes.conf.shared"))
        first.start()
        wait_until(lambda: self.log_in(first, "app", "app-password"), SECONDS, "it has the user")
        self.await_findings(set())
        for node in others:
            node.kill()
        wait_until(lambda: self.tool("recover-quorum", "--yes"), SECONDS, "the recovery succeeds")
        self.assertEqual(len(self.json("users", "set", "app", ">second")["pending"]), 2)
        self.assertTrue(self.log_in(first, "app", "app-password"))

    def test_the_nodes_own_files_neither_receive_nor_override_a_shared_user(self):
        own = self.write("users.acl", "user old on >old-password +ping\n")
        first, second, _ = self.form(options={"aclfile": own})
        self.tool("users", "set", *APP)
        self.tool("users", "delete", "old")
        for words in (("SETUSER", "app", "off"), ("DELUSER", "app"), ("SETUSER", "old", "on")):
            with self.assertRaisesRegex(RespError, "slotmesh users"):
                first.call("ACL", *words)
        first.call("ACL", "SAVE")
        self.assertNotIn("user app", Path(own).read_text())
        first.call("ACL", "LOAD")
        second.stop()
        second.start()
        for node in (first, second):
            self.assertEqual(node.call("ACL", "USERS"), [b"app", b"default"])
        self.await_findings(set())
        self.tool("users", "reset", "old")
        self.assertTrue(self.log_in(first, "old", "old-password"))

    def test_ten_thousand_users_are_imported_from_a_file_that_windows_saved(self):
        first, _, third = self.form()
        # A node waits only 30 s for a change, which a busy machine exceeds with sanitizers.
        count = 2_000 if sanitized() else 10_000
        lines = (f"user u{i} on >password{i} ~u{i}:* +@read +@write\r\n" for i in range(count))
        self.tool("users", "import", self.write("users.acl", "\ufeff" + "".join(lines)),
                  "--timeout", 10 * SLOWNESS)
        stored = Path(third.folder, "nodes.conf.shared")
        self.tool("users", "set", "u1", "off")  # The file is compacted once after the import.
        before = stored.stat().st_size
        self.tool("users", "set", "u2", "off")
        self.assertLess(abs(stored.stat().st_size - before), 1000)
        third.stop()
        third.start()
        self.assertTrue(self.log_in(third, f"u{count - 1}", f"password{count - 1}"))
        self.assertFalse(self.log_in(third, "u2", "password2"))
        self.assertEqual(len(self.json("users", "list", node=first)["users"]), count + 1)

    def test_no_log_page_or_readable_file_has_a_password_or_its_hash(self):
        nodes = self.form(options={"loglevel": "debug", "commandlog-execution-slower-than": 0})
        secret = "tell-nobody-about-this"
        file = self.write("password", secret + "\r\n")
        shown = [
            run([self.settings.cli_binary, "--node", nodes[0].address, "users", "set", "asked",
                 "on", "--ask-password"], stdin=secret + "\n"),
            self.tool("users", "set", "app", "on", "--new-password-file", file),
            self.tool("config", "set", "cluster-wide-changes", "yes"),
            nodes[1].call("ACL", "SETUSER", "third", ">" + secret),
            self.tool("config", "set", "requirepass", "--value-file", file),
        ]
        self.password = secret
        self.assertTrue(all(self.log_in(nodes[2], user, secret) for user in ("asked", "app")))
        shown += [self.tool(*words.split()) for words in
                  ("users list", "config get *", "config diff", "check", "status -o json")]
        paths = ("/api/cluster", "/api/events", "/metrics")
        shown += [page(node, path)[1] for node in nodes for path in paths]
        shown.append(repr(nodes[1].call("SLOWLOG", "GET", -1)))
        files = [path for node in nodes for path in Path(node.folder).rglob("*") if path.is_file()]
        shown += [path.read_text("latin-1") for path in files if path.stat().st_mode & stat.S_IROTH]
        digest = hashlib.sha256(secret.encode())
        for text in (secret, digest.hexdigest(), digest.digest().decode("latin-1")):
            self.assertEqual([one for one in shown if text in one], [])

    def test_the_secret_lets_an_operator_back_in(self):
        self.password = "forgotten"
        secret = "the-secret-of-this-cluster"
        first, *_ = self.form(options={"requirepass": self.password, "cluster-secret": secret})
        self.password = ""
        self.tool("--bus", f"{first.host}:{first.port + 10000}", "--secret-file",
                  self.write("secret", secret), "users", "set", *APP)
        self.assertTrue(self.log_in(first, "app", "app-password"))


@slotmesh_only("other servers share no users")
class ClusterWideChangesTest(SharedConfigTest):
    def test_without_the_directive_a_command_changes_one_node(self):
        first, second, _ = self.form()
        first.call("ACL", "SETUSER", *APP)
        first.call("CONFIG", "SET", "timeout", 77)
        self.assertEqual(second.call("ACL", "USERS"), [b"default"])
        self.assertEqual(sorted(self.values("timeout")), ["0", "0", "77"])
        self.assertEqual(list(Path(self.home).rglob("nodes.conf.shared")), [])

    def test_any_node_and_the_single_port_change_the_cluster(self):
        first, second, replica, away = self.form(4, 1, {"cluster-wide-changes": "yes"})
        replica.call("ACL", "SETUSER", *APP)
        self.assertTrue(all(self.log_in(node, "app", "app-password") for node in self.nodes))
        away.kill()
        self.assertEqual(second.call_single("ACL", "DELUSER", "app", "nobody"), 1)
        first.call_single("CONFIG", "SET", "timeout", 77)
        away.start()
        wait_until(lambda: self.values("timeout") == 4 * ["77"], SECONDS, "all have the value")
        self.assertEqual(away.call("ACL", "USERS"), [b"default"])
        first.call("CONFIG", "SET", "availability-zone", "here")
        self.assertEqual(self.values("availability-zone").count("here"), 1)
        with self.assertRaisesRegex(RespError, "last administrator"):
            first.call("ACL", "SETUSER", "default", "-@admin")

    def test_a_client_that_revokes_its_own_user_gets_the_reply_and_nothing_more(self):
        first, *_ = self.form(options={"cluster-wide-changes": "yes"})
        for words, reply in ((("SETUSER", "own", "off"), "OK"), (("DELUSER", "own"), 1)):
            first.call("ACL", "SETUSER", "own", "on", ">password", "+@all")
            connection = self.log_in(first, "own", "password")
            connection.send("ACL", *words)
            connection.send("PING")
            self.assertEqual(connection.read(), reply)
            self.assertRaises(OSError, connection.read)

    def test_a_client_that_asks_every_node_makes_one_change(self):
        first, *_ = self.form(options={"cluster-wide-changes": "yes"})
        with redis.RedisCluster(first.host, first.port) as client:
            client.execute_command("ACL SETUSER", "app", "on", "(+get ~a)", target_nodes="all")
        for node in self.nodes:
            self.assertEqual(node.call("ACL", "LIST")[0].count(b"("), 1)

    def test_a_transaction_changes_the_cluster_unless_it_uses_keys(self):
        first, *_ = self.form(options={"cluster-wide-changes": "yes"})
        with first.connect() as connection:
            change = ("CONFIG", "SET", "timeout", 77)
            replies = connection.pipeline([("MULTI",), ("GET", "b"), change, ("EXEC",)])
            self.assertIsInstance(replies[-1][1], RespError)
            self.assertEqual(self.values("timeout"), 3 * ["0"])
            replies = connection.pipeline([("MULTI",), change, ("PING",), ("EXEC",)])
            self.assertEqual(replies[-1], ["OK", "PONG"])
            self.assertEqual(self.values("timeout"), 3 * ["77"])

    def test_changes_at_all_nodes_at_once_all_count_in_one_order(self):
        nodes = self.form(options={"cluster-wide-changes": "yes"})

        def add_patterns(node):
            for number in range(10):
                node.call("ACL", "SETUSER", "app", f"~{node.port}:{number}")

        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(add_patterns, nodes))
        (rules,) = {node.call("ACL", "LIST")[0] for node in nodes}
        self.assertEqual(rules.count(b"~"), 30)


@slotmesh_only("other servers share no users")
class RevokedInPartitionTest(SharedConfigTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        network.join()

    def test_a_node_that_is_cut_off_is_named_takes_no_write_and_then_closes_the_connection(self):
        for number in range(2, 5):
            self.adopt(network.NetworkNode(self.settings, self.home, network.Host(number),
                                           {"cluster-node-timeout": node_timeout(1000)}))
        self.tool_options = ["--secret-file", self.write("secret", "of-this-test")]
        *others, cut = self.form()
        self.assertIn("has no TLS", self.tool("users", "set", *APP))
        connection = self.log_in(cut, "app", "app-password")
        connection.call("SET", "a", "before")  # The key is in the last third of the slots.
        cut.hear(others, False)
        cut.tell(others, False)
        wait_until(lambda: isinstance(connection.try_call("SET", "a", "late"), RespError), SECONDS,
                   "its lease has ended")
        reply = wait_until(lambda: self.json("users", "delete", "app", node=others[0]), SECONDS,
                           "the majority decides")
        self.assertEqual(reply["pending"], [cut.address])
        self.assertFalse(self.log_in(others[1], "app", "app-password"))
        cut.hear(others)
        cut.tell(others)

        def is_closed():
            try:
                self.assertIsInstance(connection.try_call("SET", "a", "revoked"), RespError)
            except OSError:
                return True
            return False

        wait_until(is_closed, SECONDS, "the connection is closed")
        self.cluster.wait_healthy()
        self.assertNotEqual(cut.call("GET", "a"), b"revoked")
