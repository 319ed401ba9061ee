"""Follows "Undoing a FLUSHALL" in docs/operating/backups.md."""

import os
import re
from pathlib import Path

from harness.node import Node
from harness.process import run
from harness.settings import ROOT
from harness.suite import FreshClusterTest, slotmesh_only
from harness.waits import wait_until

LIBRARY = "#!lua name=app\nredis.register_function('version', function() return '%s' end)"


@slotmesh_only("its manual")
class UndoFlushTest(FreshClusterTest):
    replicas = 1
    options = {"appendonly": "yes"}

    def follow_page(self, block, folder, **variables):
        page = Path(ROOT, "docs/operating/backups.md").read_text("utf-8")
        scripts = re.findall(r"```sh\n(.*?)```", page.partition("## Undoing")[2], re.DOTALL)
        tools = os.path.dirname(os.path.abspath(self.settings.cli_binary))
        variables.update(PATH=f"{tools}:{os.defpath}", SLOTMESH_NODE=self.cluster.nodes[0].address)
        words = [f"{name}={value}" for name, value in variables.items()]
        run(["env", *words, "bash", "-eo", "pipefail", "-c", scripts[block]], folder=folder)

    def send(self, commands):
        return run(["redis-cli", "-c", "-p", self.cluster.nodes[0].port], stdin=commands)

    def test_the_keys_return_and_later_ones_stay(self):
        primaries = [self.cluster.node_of(port) for port in set(self.cluster.owners().values())]
        self.send("".join(f"SET old:{i} {i} EX 1000\n" for i in range(200)))
        self.cluster.reshard(primaries[0], primaries[1], 1000)
        primaries[0].call("FUNCTION", "LOAD", LIBRARY % "old")
        self.cluster.slotmesh("call", "--primaries", "flushall")
        primaries[0].call("FUNCTION", "LOAD", "REPLACE", LIBRARY % "new")
        self.send("SET later kept\n")
        self.follow_page(0, self.folder)
        for primary in primaries:
            work = Path(self.path(f"work-{primary.port}"))
            work.mkdir()
            self.follow_page(1, work, DIR=primary.folder)
            copy = Node(self.settings, work, {"dir": work / "undo", **self.options}, cluster=False)
            self.addCleanup(copy.release)
            copy.start()
            self.follow_page(2, work, PORT=copy.port)
        self.assertEqual(sum(primary.call("DBSIZE") for primary in primaries), 201)
        self.assertRegex(self.send("GET old:7\nTTL old:7\n"), r"(?ms)^7$.*^\d{3,4}$")
        self.assertEqual(primaries[0].call("FCALL", "version", 0), b"new")
        wait_until(lambda: sum(node.call("DBSIZE") for node in self.cluster.nodes) == 2 * 201, 20,
                   "the replicas have the keys")
