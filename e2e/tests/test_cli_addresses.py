"""The addresses in --node: lists for users with few rights, forwarded ports and load balancers."""

import json
import pathlib

from harness.balancer import Balancer
from harness.node import Node
from harness.ports import lease_port
from harness.process import attempt
from harness.suite import ClusterTest, slotmesh_only
from harness.waits import wait_until
from harness.wire_log import WireLog

EXIT_NOT_LET_IN = 4
BUS_OFFSET = 10000


@slotmesh_only("its command line")
class NodeOptionTest(ClusterTest):
    primaries = 2

    def tool(self, *words: object, code: int = 0) -> str:
        actual, output = attempt(self.settings.cli_binary, *words)
        self.assertEqual(actual, code, output)
        return output

    def dead_port(self) -> int:
        lease = lease_port()
        self.addCleanup(lease.release)
        return lease.port

    def list_for(self, user: str, rights: str) -> list[str]:
        """The options of a new user, with a dead address before those of the members."""
        self.cluster.slotmesh("users", "set", user, "on", ">pw", *rights.split())
        addresses = [f"127.0.0.1:{self.dead_port()}", *(one.address for one in self.cluster.nodes)]
        return ["--node", ",".join(addresses), "--user", user, "--password", "pw"]

    def forward(self, node: Node) -> str:
        balancer = Balancer([node.port], WireLog(set()))
        self.addCleanup(balancer.close)
        return f"127.0.0.1:{balancer.port}"

    def assert_calls_each_member_once(self, *access: str) -> None:
        output = self.tool("call", "--all", *access, "-o", "json", "CLUSTER", "MYID")
        self.assertCountEqual([one["reply"] for one in json.loads(output)["replies"]],
                              [node.node_id() for node in self.cluster.nodes])

    def test_a_backup_needs_only_its_own_right(self) -> None:
        access = self.list_for("backup", "+serverbackup")
        self.tool("backup", "now", "--to", self.path("backups"), *access)
        for node in self.cluster.nodes:
            self.assertNotIn("backup", str(node.call("ACL", "LOG")))

    def test_copies_need_no_right_to_list_the_members(self) -> None:
        access = self.list_for("copier", "~* &* +@all -cluster|nodes")
        other = Node(self.settings, self.folder, cluster=False)
        self.addCleanup(other.release)
        other.start()
        other.call("SET", "k", "v")
        self.tool("import", other.address, "--once", *access)
        self.tool("backup", "now", "--to", self.path("copies"), *access)
        self.flush()
        other.call("FLUSHALL")
        self.tool("restore", self.path("copies"), "--yes", *access)
        self.tool("export", other.address, "--once", *access)
        self.tool("compare", other.address, *access)
        self.assertEqual(other.call("GET", "k"), b"v")

    def test_a_given_bus_needs_no_right(self) -> None:
        secret = pathlib.Path(self.path("secret"))
        secret.write_text("0123456789abcdef")
        node = Node(self.settings, self.folder, {"cluster-secret": secret.read_text()})
        self.addCleanup(node.release)
        node.start()
        node.call("ACL", "SETUSER", "nobody", "on", ">pw")
        self.tool("nodes", "--node", f"{node.address},127.0.0.1:{self.dead_port()}",
                  "--bus", f"{node.host}:{node.port + BUS_OFFSET}", "--secret-file", secret,
                  "--user", "nobody", "--password", "pw")

    def test_a_missing_right_is_named_with_its_remedy(self) -> None:
        output = self.tool("backup", "now", "--to", self.path("refused"),
                           *self.list_for("idle", "+ping"), code=EXIT_NOT_LET_IN)
        self.assertRegex(output, "(?s)NOPERM.*serverbackup.*Grant that right")
        self.assertNotIn("--password-file", output)

    def test_call_all_reaches_the_named_member_through_its_forwarded_port(self) -> None:
        first = self.cluster.nodes[0]

        def announce(port: int) -> None:
            first.call("CONFIG", "SET", "cluster-announce-port", port)
            wait_until(lambda: all((port or first.port) in self.cluster.owners(node).values()
                                   for node in self.cluster.nodes), 30, "all know the port")

        self.addCleanup(announce, 0)
        announce(self.dead_port())
        self.assert_calls_each_member_once("--node", self.forward(first))

    def test_call_all_notices_that_the_address_leads_to_another_member(self) -> None:
        first, second = self.cluster.nodes
        self.assert_calls_each_member_once("--node", self.forward(second),
                                           "--bus", f"{first.host}:{first.port + BUS_OFFSET}")
