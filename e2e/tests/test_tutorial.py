"""The commands of docs/start.md print what the page shows.

The test replaces the page's ports and folder with its own.
"""

import contextlib
import os
import re
import signal
import unittest
from pathlib import Path

from harness.ports import lease_ports
from harness.process import attempt
from harness.settings import ROOT
from harness.suite import E2eTest, slotmesh_only
from harness.waits import PATIENCE, Timeout, wait_until

PAGE = Path(ROOT, "docs/start.md")
FOLDER = "/tmp/tour"
FIRST_PORT = 7100
NODES = 7
# A client port of the page, perhaps plus a multiple of 10000.
PORT = re.compile(rf"\b([123]?)({'|'.join(str(FIRST_PORT + i) for i in range(NODES))})\b")
# A command continues after a backslash and within double quotes. Its output follows.
STEP = re.compile(r'^\$ ((?:"[^"]*"|\\\n|.)*)\n((?:(?!\$ ).*\n)*)', re.MULTILINE)
PLAN = re.compile(r"(^127\.0\.0\.1:\d+  .*\n)+", re.MULTILINE)
# A reader is slower than the cluster, so the test repeats these until their output is right.
REPEATED = ("slotmesh check", "redis-cli ")
# These change the shell's state, which later commands need.
LASTING = re.compile(r"\b(?:cd|export) \S+")
# redis-cli prints its replies differently in a pipe.
AS_IN_A_TERMINAL = 'redis-cli() { command redis-cli --no-raw "$@"; }'


def comparable(output):
    """`output` without what differs between runs."""
    # The page shows only the last line of progress. Its rates depend on the machine.
    output = re.sub(r"^ +\d+%.*\n", "", output, flags=re.MULTILINE)
    output = re.sub(r"^(100%  \S+ slots) .*", r"\1", output, flags=re.MULTILINE)
    output = re.sub(r"Since [\d-]{10} [\d:]{8} UTC", "Since TIME", output)
    # The rows of a plan are in the order of random ids.
    return PLAN.sub(lambda rows: "".join(sorted(rows[0].splitlines(True))), output)


@slotmesh_only("its own tutorial")
class TutorialTest(E2eTest):
    def setUp(self):
        leases = lease_ports(NODES)
        for lease in leases:
            self.addCleanup(lease.release)
        self.first_port = leases[0].port
        self.tour = Path(self.folder, "tour").resolve()
        programs = Path(self.folder, "bin")
        programs.mkdir()
        (programs / "slotmesh").symlink_to(os.path.abspath(self.settings.cli_binary))
        (programs / "slotmesh-node").symlink_to(os.path.abspath(self.settings.node_binary))
        self.environment = {
            "PATH": f"{programs}:{os.environ['PATH']}",
            "HOME": self.folder,
            "SOURCES": ROOT,
            "SLOTMESH_NODE": f"127.0.0.1:{self.first_port}",
        }
        self.prelude = [AS_IN_A_TERMINAL, f"cd {self.folder}"]
        self.addCleanup(self.stop_nodes)

    def stop_nodes(self):
        """Ends the daemons that a failed run leaves."""
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            os.kill(int((self.tour / "extra/node.pid").read_text()), signal.SIGKILL)
        attempt(self.settings.cli_binary, "dev", "down", "--dir", self.tour / "data")

    def localised(self, text):
        def own_port(match):
            return f"{match[1]}{int(match[2]) - FIRST_PORT + self.first_port}"

        return PORT.sub(own_port, text).replace(FOLDER, str(self.tour))

    def output_of(self, command):
        script = "\n".join([*self.prelude, command])
        _, output = attempt("bash", "-c", script, timeout=20 * PATIENCE,
                            environment=self.environment)
        return comparable(output)

    def assert_prints(self, command, expected):
        outputs = []

        def matches():
            outputs.append(self.output_of(command))
            return outputs[-1] == expected

        if command.startswith(REPEATED):
            with contextlib.suppress(Timeout):
                wait_until(matches, 8, command, pause=0.2)
        else:
            matches()
        self.assertEqual(outputs[-1], expected, command)

    def test_each_command_prints_what_the_page_shows(self):
        page = self.localised(PAGE.read_text("utf-8"))
        blocks = re.findall(r"^```\w*\n(.*?)^```", page, re.MULTILINE | re.DOTALL)
        self.assertTrue(blocks)
        for block in blocks:
            self.assertTrue(block.startswith("$ "), block)
            for command, shown in STEP.findall(block):
                self.assert_prints(command, comparable(shown))
                self.prelude += LASTING.findall(command)


if __name__ == "__main__":
    unittest.main()
