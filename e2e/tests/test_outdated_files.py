"""Files of nodes that contradict the cluster's users, passwords or secret."""

import os
import threading
from pathlib import Path

from harness.node import Node
from harness.shared_config import SharedConfigTest
from harness.suite import slotmesh_only

OLD_SECRET, NEW_SECRET = "o" * 32, "n" * 32


@slotmesh_only("other servers share no users")
class OutdatedFilesTest(SharedConfigTest):
    def make_node_with_file(self, path: str) -> Node:
        node = self.make_node()
        program, *options = node.command()
        node.command = lambda: [program, path, *options]
        return node

    def origin_of(self, name: str) -> str:
        return self.json("config", "get", name)["settings"][0]["origin"]

    def test_an_included_pipe_is_read_once(self) -> None:
        pipe = Path(self.folder, "pipe")
        os.mkfifo(pipe)
        threading.Thread(target=pipe.write_text, args=("timeout 77\n",), daemon=True).start()
        self.make_node_with_file(self.write("piped.conf", f"include {pipe}\n"))
        self.form(1)
        self.tool("users", "set", "app", "off")
        self.assertEqual(self.values("timeout"), ["77"])

    def test_a_retired_masterauth_is_named(self) -> None:
        self.form(1, options={"masteruser": "replica", "masterauth": "old"})
        self.tool("users", "set", "replica", "on", ">old", ">new", "+psync", "+replconf", "+ping")
        self.tool("config", "set", "masterauth", "new")
        self.tool("users", "set", "replica", "<old")
        self.await_findings({"retired-secret"})

    def test_an_edit_of_a_hidden_user_is_named(self) -> None:
        (node,) = self.form(1, options={"aclfile": self.write("acl", "user app on >old +ping\n")})
        self.assertIn("no longer count for the user 'app'",
                      self.tool("users", "set", "app", ">new"))
        self.write("acl", "user app on >new +ping\n")
        self.assertEqual(node.call("ACL", "LOAD"), "OK")
        self.assertNotIn("no longer count", self.tool("users", "set", "app", "<old"))
        self.tool("config", "diff")
        for text in ("", "user app off >new +ping\n"):
            self.write("acl", text)
            self.assertIn("does not count for 'app'", node.call("ACL", "LOAD"))
        self.await_findings({"hidden-user-differs"})
        self.assertIn("the user 'app' of its files", self.tool("config", "diff", code=1))
        node.stop()
        node.start()
        self.await_findings({"hidden-user-differs"})
        self.assertIn("the user 'app' of its files", node.process.log())
        self.assertNotIn("is disabled", node.process.log())
        self.tool("users", "set", "app", "off")
        self.await_findings(set())

    def test_a_retired_secret_or_password_is_reported_until_the_files_are_mended(self) -> None:
        def write_files(secret: str, password: str) -> str:
            common = self.write("common.conf", f"cluster-secret {secret}\nrequirepass {password}\n")
            return self.write("node.conf", f"include {common}\n")

        self.password = "old"
        self.make_node_with_file(write_files(OLD_SECRET, "old"))
        self.form(1)
        self.assertEqual(self.origin_of("cluster-secret"), "file")
        self.tool("secret", "rotate", "--new-secret-file", self.write("secret", NEW_SECRET))
        self.await_findings({"retired-secret"})
        self.assertIn("the cluster-secret of its files", self.tool("config", "diff", code=1))
        write_files(NEW_SECRET, "old")
        self.await_findings(set())
        self.assertEqual(self.origin_of("cluster-secret"), "cluster")

        self.tool("users", "set", "default", "resetpass", ">new")
        self.password = "new"
        self.await_findings({"retired-secret"})
        joiner = self.make_node_with_file(write_files(OLD_SECRET, "old"))
        joiner.start()
        self.assertIn("another secret", self.tool("add-node", joiner.address, code=4))
        write_files(NEW_SECRET, "new")
        self.await_findings(set())
        self.assertEqual(self.origin_of("requirepass"), "cluster")

    def test_create_and_add_node_name_a_wrong_secret(self) -> None:
        first, wrong, without = (self.make_node({"cluster-secret": secret})
                                 for secret in (NEW_SECRET, OLD_SECRET, ""))
        for node in self.nodes:
            node.start()
        for pair in ((first, wrong), (without, wrong)):
            output = self.tool("create", *(node.address for node in pair), code=4)
            self.assertRegex(output, f"{wrong.address}.* another secret")
        self.tool("create", first.address)
        for node in (wrong, without):
            self.assertIn("another secret", self.tool("add-node", node.address, code=4))
