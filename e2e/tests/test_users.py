"""Users and their rules with a real process: files, restarts, clients that log in by name."""

import os
import socket
import unittest

import redis

from harness.node import Node
from harness.resp import RespError
from harness.suite import E2eTest, slotmesh_only
from harness.waits import wait_until


class UsersTest(E2eTest):
    def setUp(self):
        super().setUp()
        self.node = Node(self.settings, self.folder, {}, cluster=False)
        self.addCleanup(self.node.release)

    def start(self, **options):
        for name, value in options.items():
            self.node.options[name.replace("_", "-")] = value
        self.node.start()

    def client(self, name, password):
        """redis-py, logged in by HELLO or AUTH as it does it."""
        client = redis.Redis(port=self.node.port, username=name, password=password)
        self.addCleanup(client.close)
        return client

    def users_file(self, text):
        os.makedirs(self.node.folder, exist_ok=True)
        path = os.path.join(self.node.folder, "users.acl")
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
        return path

    @slotmesh_only("Redis 7.0 has no such limit")
    def test_replies_cannot_pile_up_before_login(self):
        self.start()
        with self.node.connect() as admin:
            admin.call("CONFIG", "SET", "requirepass", "secret")
            with socket.create_connection((self.node.host, self.node.port), 60) as stranger:
                with self.assertRaises(ConnectionError):
                    for _ in range(1000):
                        stranger.sendall(b"GET k\r\n" * 10_000)
            self.assertIn(b"client_output_buffer_limit_disconnections:1\r\n", admin.call("INFO"))

    @slotmesh_only("Valkey 9.1 introduced rules for databases")
    def test_database_rules_from_a_file_hold_in_scripts(self):
        self.start(aclfile=self.users_file("user default on nopass ~* &* alldbs +@all\n"
                                           "user ann on >secret ~* db=0,2 +@all\n"))
        ann = self.client("ann", "secret")
        self.assertEqual(ann.eval("return redis.call('SELECT', 2)", 0), b"OK")
        self.assertIsNone(ann.eval("return redis.acl_check_cmd('SELECT', 1)", 0))
        with self.assertRaisesRegex(redis.ResponseError, "No permissions to access database"):
            ann.eval("return redis.call('SELECT', 1)", 0)
        self.assertEqual(self.node.info("stats")["acl_access_denied_db"], "1")
        entry = ann.acl_log()[0]
        self.assertEqual((entry["reason"], entry["object"]), ("database", "1"))

    @slotmesh_only("Redis 7.0 does not count what it refuses")
    def test_a_client_logs_in_by_name_and_may_do_what_its_rules_say(self):
        self.start()
        rules = ("on", ">secret", "~orders:*", "+@read", "+set", "+acl|whoami")
        self.node.call("ACL", "SETUSER", "alice", *rules)
        alice = self.client("alice", "secret")
        self.assertEqual(alice.acl_whoami(), "alice")
        alice.set("orders:1", "x")
        self.assertEqual(alice.get("orders:1"), b"x")
        with self.assertRaises(redis.exceptions.NoPermissionError):
            alice.get("other")
        with self.assertRaises(redis.exceptions.NoPermissionError):
            alice.delete("orders:1")
        # The class of this error depends on the version of redis-py.
        refused = (redis.exceptions.ResponseError, redis.exceptions.AuthenticationError)
        with self.assertRaisesRegex(refused, "invalid username-password pair"):
            self.client("alice", "wrong").ping()
        self.assertEqual(self.node.connect().try_call("AUTH", "alice", "wrong").code, "WRONGPASS")
        denied = self.node.info("stats")
        self.assertEqual(denied["acl_access_denied_auth"], "2")
        self.assertEqual(denied["acl_access_denied_key"], "1")
        line = self.node.call("CLIENT", "LIST").decode()
        self.assertIn(" user=alice ", line)

    @slotmesh_only("Redis checks the first destination and writes to the last")
    def test_rules_hold_for_the_destination_that_is_written(self):
        self.start()
        self.node.call("ACL", "SETUSER", "alice", "on", ">secret", "~a*", "+@all")
        self.node.call("GEOADD", "a:places", "13.361389", "38.115556", "Palermo")
        self.node.call("SET", "b", "kept")
        alice = self.client("alice", "secret")
        search = ("GEORADIUS", "a:places", "13", "38", "100", "km", "STORE", "a:found")
        parsing = {"store": "a:found", "store_dist": None}  # redis-py's own.
        self.assertEqual(alice.execute_command(*search, **parsing), 1)
        with self.assertRaises(redis.exceptions.NoPermissionError):
            alice.execute_command(*search, "STORE", "b", **parsing)
        self.assertEqual(self.node.call("GET", "b"), b"kept")

    def test_connections_of_removed_users_are_closed(self):
        self.start()
        self.node.call("ACL", "SETUSER", "bob", "on", "nopass", "+@all", "~*", "&*")
        with self.node.connect() as bob, self.node.connect() as other:
            bob.call("AUTH", "bob", "any")
            self.assertEqual(self.node.call("ACL", "DELUSER", "bob"), 1)
            with self.assertRaises((OSError, EOFError)):
                bob.call("PING")
            self.assertEqual(other.call("PING"), "PONG")

    def test_requirepass_is_the_default_users_password(self):
        self.start(requirepass="pw")
        with self.node.connect() as connection:
            self.assertTrue(str(connection.try_call("GET", "a")).startswith("NOAUTH"))
            self.assertEqual(connection.call("AUTH", "default", "pw"), "OK")
            self.assertIsNone(connection.call("GET", "a"))

    def test_the_file_is_written_and_read_whole(self):
        path = self.users_file("user default on nopass ~* &* +@all\n")
        self.start(aclfile=path)
        self.node.call("ACL", "SETUSER", "eve", "on", ">x", "~a*", "+get", "(+set ~b*)")
        self.assertEqual(self.node.call("ACL", "SAVE"), "OK")
        before = self.node.call("ACL", "LIST")
        self.node.stop()
        self.node.start()
        self.assertEqual(self.node.call("ACL", "LIST"), before)
        with open(path, "a", encoding="utf-8") as file:
            file.write("user mallory on +nosuch\nuser eve off\n")
        with self.node.connect() as connection:
            error = connection.try_call("ACL", "LOAD")
        self.assertIsInstance(error, RespError)
        self.assertIn(":3: Error in applying operation '+nosuch'", str(error))
        self.assertIn("Duplicate user 'eve' found on line 4", str(error))
        self.assertEqual(self.node.call("ACL", "LIST"), before)

    def test_a_wrong_file_keeps_the_server_from_starting(self):
        path = self.users_file("user default on nopass ~* &* +@all\nuser a on +nosuch\n")
        self.node.options["aclfile"] = path
        self.assertFalse(self.node.try_start())

    @slotmesh_only("Redis 7.0 writes rules in another order")
    def test_config_rewrite_keeps_users(self):
        os.makedirs(self.node.folder, exist_ok=True)
        config = os.path.join(self.node.folder, "server.conf")
        with open(config, "w", encoding="utf-8") as file:
            file.write("# first\nuser alice on nopass ~a +get\ntimeout 0\n")
        words = self.node.command()
        self.node.command = lambda: [words[0], config] + words[1:]
        self.start()
        self.node.call("ACL", "SETUSER", "alice", "+set")
        self.node.call("ACL", "SETUSER", "carol", "on", ">pw", "&news")
        before = self.node.call("ACL", "LIST")
        self.assertEqual(self.node.call("CONFIG", "REWRITE"), "OK")
        with open(config, encoding="utf-8") as file:
            lines = [line.split() for line in file]
        self.assertEqual([line[1] for line in lines if line[:1] == ["user"]], ["alice", "carol"])
        self.node.stop()
        self.node.start()
        self.assertEqual(self.node.call("ACL", "LIST"), before)

    def test_subscribers_go_when_their_channels_are_taken_away(self):
        self.start()
        self.node.call("ACL", "SETUSER", "dan", "on", "nopass", "+subscribe", "&a", "&b")
        with self.node.connect() as dan:
            dan.call("AUTH", "dan", "any")
            dan.send("SUBSCRIBE", "a")
            dan.read()
            self.node.call("ACL", "SETUSER", "dan", "resetchannels", "&b")
            wait_until(lambda: b"user=dan" not in self.node.call("CLIENT", "LIST"), 5, "dan goes")


if __name__ == "__main__":
    unittest.main()
