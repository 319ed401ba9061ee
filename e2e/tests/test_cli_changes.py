"""Named slots, questions on a terminal, the owner of a database, and what `users` says."""

import contextlib
import os
import pty
import re

from harness.process import complete, run
from harness.shared_config import SECONDS, SharedConfigTest
from harness.slots import hash_slot
from harness.suite import slotmesh_only
from harness.waits import PATIENCE


@slotmesh_only("its command line")
class ChangingCommandsTest(SharedConfigTest):
    def answer(self, typed: str, *words: object, in_script: bool = False) -> tuple[int, str]:
        """Runs the tool on a terminal. Its output must fit into the terminal's buffer."""
        keyboard, terminal = pty.openpty()
        self.addCleanup(os.close, keyboard)
        os.write(keyboard, f"{typed}\n".encode())
        done = complete([self.settings.cli_binary, "--node", self.nodes[0].address, *words],
                        stdin=terminal, stdout=terminal, stderr=terminal,
                        process_group=None if in_script else 0, timeout=SECONDS * PATIENCE)
        os.close(terminal)
        shown = b""
        with contextlib.suppress(OSError):  # A closed terminal ends with EIO.
            while chunk := os.read(keyboard, 4096):
                shown += chunk
        return done.returncode, shown.decode()

    def test_reshard_moves_named_slots_and_other_moves_ask_on_a_terminal(self) -> None:
        first, second = self.form(2)
        first.call("SET", "b", "v" * 200_000)
        first.call("SET", "c", "v" * 100_000)
        (advice,) = re.findall(r"slotmesh (reshard .*)", self.tool("load", "--by", "memory"))
        self.tool(*advice.split(), "--yes")
        named = ("reshard", "--to", second.port, "--slot-range", "1-3,7,16000", "--yes")
        self.assertEqual([self.json(*named)["moved_slots"] for _ in range(2)], [4, 0])
        self.cluster.wait_healthy()
        self.assertEqual(set(self.cluster.slots_of(second)),
                         {1, 2, 3, 7, hash_slot("b"), *range(8192, 16384)})
        self.assertEqual(second.call("STRLEN", "b"), 200_000)
        for wrong in ("16384", "5-1", "", "x"):
            self.tool("reshard", "--to", first.port, "--slot-range", wrong, "--yes", code=2)
        self.tool(*named, "--slots", 1, code=2)

        owners = self.cluster.owners()
        rebalance = ("rebalance", "--threshold", 0)
        for words in (("drain", second.port), ("remove-node", second.port), rebalance):
            code, shown = self.answer("n", *words)
            self.assertRegex(shown, r"(?s)would move .*\? \[y/N\]")
            self.assertEqual((code, self.cluster.owners()), (1, owners))
        self.assertIn("moved 5 slots", self.answer("y", *rebalance)[1])
        self.tool("reshard", "--to", second.port, "--slots", 9, "--yes")
        self.assertIn("moved", self.answer("n", *rebalance, "--yes")[1])
        self.assertIn("owns no slots", self.answer("n", "drain", second.port, in_script=True)[1])

    def test_a_login_is_never_taken_as_the_owner_of_a_database(self) -> None:
        self.form(1)
        self.tool("users", "set", "app", "on", ">of-app", "~*", "&*", "+@all")
        login = ("--user", "app", "--password", "of-app")
        self.assertIn("--owner app", self.tool("database", "create", 1, *login, code=2))
        self.tool("database", "create", 2, "--user", "shop")
        self.tool("config", "set", "requirepass", "of-default")
        self.password = "of-default"
        self.tool("database", "create", 3, "--owner", "shop", *login)
        self.assertIn("counts as --owner", self.tool("database", "create", 4, "--user", "app"))
        self.tool("database", "delete", 4, *login, "--yes", code=2)
        rows = self.json("database", "list")["databases"]
        self.assertEqual({row["number"]: row["user"] for row in rows},
                         {2: "shop", 3: "shop", 4: "app"})

    def test_users_set_shows_its_result_and_warns_of_mistakes(self) -> None:
        self.form(1)
        created = self.tool("users", "set", "worker1", "on", ">hidden", "~job:*")
        self.assertRegex(created, r"is created.*\nRules: on .*~job:\* .*\(1 password\)")
        self.assertNotRegex(created, "warning|hidden|#")
        self.assertRegex(self.tool("users", "set", "worker1", "+get"), r"changed.*\n.*~job.*\+get")
        self.assertNotIn("warning", self.tool("users", "set", "worker2", "off"))
        for option in ("--dry-run", "--yes"):
            self.assertRegex(self.tool("users", "set", "wroker1", "+set", option),
                             r"(?s)disabled.*Did you mean worker1\?")
        self.tool("users", "set", "app", "on")
        self.assertIn("Did you mean app?", self.tool("users", "set", "ap", "on"))
        result = self.json("users", "set", "worker1", "off")
        self.assertEqual((result["created"], result["rules"][:3]), (False, "off"))

    def test_users_import_reads_what_the_tools_print_for_acl_list(self) -> None:
        (node,) = self.form(1)
        for i in range(10):
            node.call("ACL", "SETUSER", f"u{i}", "on", ">p", '~"ä\\*', "(+get ~other)")
        wanted = node.call("ACL", "LIST")
        listings = [self.tool("call", node.address, "acl", "list")]
        listings += [run(["redis-cli", "-p", node.port, form, "acl", "list"])
                     for form in ("--raw", "--no-raw")]
        for listing in listings:
            self.tool("users", "set", "u9", "reset")
            self.tool("users", "import", self.write("listing.txt", listing))
            self.assertEqual(node.call("ACL", "LIST"), wanted, listing)
