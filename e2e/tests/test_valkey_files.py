"""Configuration and ACL files as Valkey 9.1 and editors write them. Valkey generates its files."""

import dataclasses
import os
import pathlib
import unittest

from harness.resp import RespError
from harness.suite import E2eTest, cases, expand_cases, slotmesh_only
from harness.valkey import FileNode, as_valkey, needs_valkey

# Each server of a test has its own.
OWN = {b"port", b"dir"}
USERS = {
    "default": "on nopass ~* &* +@all",
    "tenant": "on >secret ~* db=0,1 +@all -@dangerous",
    "nowhere": "on nopass resetdbs +ping",
    "mixed": "on nopass %R~a* &news db=2 +get +select|2 (alldbs ~shared +get) (db=3 ~* +set)",
    "mover": "on nopass +psync +replconf +cluster|syncslots",
    "limited": "on nopass +@all -cluster|syncslots",
}


def settings_of(node, *names):
    with node.connect(protocol=3) as connection:
        return connection.call("CONFIG", "GET", *names)


def users_of(node):
    with node.connect(protocol=3) as connection:
        return {name: connection.call("ACL", "GETUSER", name) for name in USERS}


class FilesTest(E2eTest):
    def start(self, content=b"", options=None, valkey=False, cluster=False):
        # The run's --io-threads would override the file's value.
        ours = dataclasses.replace(self.settings, io_threads=1)
        settings = as_valkey(ours) if valkey else ours
        node = FileNode(settings, self.folder, content, options, cluster)
        self.addCleanup(node.release)
        node.start()
        return node

    def acl_file(self, content):
        path = pathlib.Path(self.path(f"{self._testMethodName}.acl"))
        path.write_bytes(content)
        return path


@slotmesh_only("it has a peer of its own")
@needs_valkey
@expand_cases
class ValkeyFilesTest(FilesTest):
    def valkey_with_users(self, options, cluster=False):
        valkey = self.start(options=options, valkey=True, cluster=cluster)
        for name, rules in USERS.items():
            valkey.call("ACL", "SETUSER", name, *rules.split())
        return valkey

    def assert_same_settings(self, node, valkey):
        listed = settings_of(valkey, "*")
        wanted = {name: value for name, value in listed.items() if name not in OWN}
        self.assertGreater(len(wanted), 200)
        self.assertEqual(settings_of(node, *wanted), wanted)

    def test_the_file_of_config_rewrite_loads_with_its_users(self):
        valkey = self.valkey_with_users({"maxmemory": "3gb", "notify-keyspace-events": "KEA"})
        valkey.call("CONFIG", "REWRITE")
        node = self.start(valkey.file_content())
        changed = ("maxmemory", "notify-keyspace-events")
        self.assertEqual(settings_of(node, *changed), settings_of(valkey, *changed))
        self.assertEqual(users_of(node), users_of(valkey))

    @cases("alone", "cluster")
    def test_a_file_with_every_directive_loads_and_survives_a_rewrite(self, mode):
        cluster = mode == "cluster"
        valkey = self.valkey_with_users({"enable-debug-command": "yes"}, cluster)
        valkey.call("DEBUG", "CONFIG-REWRITE-FORCE-ALL")  # Also writes the hidden directives.
        node = self.start(valkey.file_content(), cluster=cluster)
        self.assert_same_settings(node, valkey)
        node.call("CONFIG", "REWRITE")
        node.stop()
        node.start()
        self.assert_same_settings(node, valkey)
        self.assertEqual(users_of(node), users_of(valkey))

    def test_every_name_and_alias_that_config_get_lists_loads(self):
        valkey = self.start(valkey=True)
        listed = settings_of(valkey, "*")
        # Valkey does not accept an empty value for these in a file, either.
        del listed[b"replicaof"], listed[b"slaveof"]
        node = self.start(b"".join(b'%s "%s"\n' % pair for pair in listed.items()))
        self.assert_same_settings(node, valkey)

    def test_each_server_loads_the_acl_file_that_the_other_saved(self):
        path = self.acl_file(b"")
        valkey = self.valkey_with_users({"aclfile": path})
        valkey.call("ACL", "SAVE")
        saved = valkey.call("ACL", "LIST")
        node = self.start(options={"aclfile": path})
        self.assertEqual(users_of(node), users_of(valkey))
        path.unlink()
        node.call("ACL", "SAVE")
        valkey.call("ACL", "LOAD")
        self.assertEqual(valkey.call("ACL", "LIST"), saved)


@slotmesh_only("Redis ignores such settings without a message")
@expand_cases
class NothingIsIgnoredSilentlyTest(FilesTest):
    LINE_ENDS = {"cr": (b"\r", b"\r"), "crlf": (b"\r\n", b"\r\n"), "cr_and_lf": (b"\r", b"\n")}

    @cases(*LINE_ENDS)
    def test_files_are_read_as_lines_that_end_with(self, kind):
        end, last = self.LINE_ENDS[kind]
        path = self.acl_file(end.join([b"# users", b"user default on >secret +@all"]) + last)
        node = self.start(end.join([b"# note", b"aclfile " + bytes(path), b"timeout 77"]) + last)
        with node.connect() as connection:
            self.assertEqual(connection.try_call("DBSIZE").code, "NOAUTH")
            connection.call("AUTH", "secret")
            self.assertEqual(connection.call("CONFIG", "GET", "timeout"), [b"timeout", b"77"])

    def test_an_acl_file_that_cancels_requirepass_is_logged(self):
        warning = "'requirepass' has no effect"
        path = self.acl_file(b"user ann on >secret\n")
        node = self.start(options={"aclfile": path, "requirepass": "secret"})
        self.assertEqual(node.process.log().count(warning), 1)
        with node.connect() as connection:
            connection.call("ACL", "LOAD")
            self.assertEqual(node.process.log().count(warning), 2)
            path.write_bytes(b"user default on >secret +@all\n")
            connection.call("ACL", "LOAD")
            self.assertEqual(node.process.log().count(warning), 2)

    def test_a_folder_is_not_an_empty_acl_file(self):
        """Docker makes a folder where the file of a bind mount is missing."""
        folder = self.path("mounted.acl")
        os.mkdir(folder)
        node = FileNode(self.settings, self.folder, b"", {"aclfile": folder})
        self.addCleanup(node.release)
        self.assertFalse(node.try_start())
        self.assertIn("mounted.acl': Is a directory", node.process.log())

    def test_a_directive_without_effect_is_logged_at_start_and_at_config_set(self):
        node = self.start(b"rdma-port 1\n")
        self.assertIn("'rdma-port' has no effect", node.process.log())
        node.call("CONFIG", "SET", "cluster-link-sendbuf-limit", "1mb")
        self.assertIn("'cluster-link-sendbuf-limit' has no effect", node.process.log())

    def test_a_rule_on_an_unknown_subcommand_is_still_refused(self):
        with self.assertRaisesRegex(RespError, "Unknown command"):
            self.start().call("ACL", "SETUSER", "ann", "-cluster|syncslot")


if __name__ == "__main__":
    unittest.main()
