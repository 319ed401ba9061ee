"""The base class of the tests of shared users, settings, modules and secrets."""

import os
from typing import Any

from harness.cluster import Cluster
from harness.node import Node
from harness.process import attempt, check_exit, json_in, result_in
from harness.resp import Connection, RespError
from harness.single_port import Options, SinglePortNode
from harness.suite import E2eTest
from harness.waits import PATIENCE, SLOWNESS, node_timeout, retry_unless, wait_until

SECONDS = 20


class SharedConfigTest(E2eTest):
    """Each test forms its own cluster. The tool and all nodes' connections use `password`."""

    def setUp(self) -> None:
        self.home = self.path(self._testMethodName)
        self.nodes: list[Node] = []
        self.password = ""
        self.tool_options: list[str] = []

    def make_node(self, options: Options | None = None) -> Node:
        """Returns a node that is not started yet."""
        common: Options = {"cluster-node-timeout": node_timeout(1000), "appendonly": "yes"}
        return self.adopt(SinglePortNode(self.settings, self.home, {**common, **(options or {})}))

    def adopt(self, node: Node) -> Node:
        """Makes the node one of `nodes`, whose connections log in."""
        plain = node.connect

        def connect(*arguments: Any, **named: Any) -> Connection:
            connection: Connection = plain(*arguments, **named)
            if self.password:
                connection.try_call("AUTH", self.password)
            return connection

        node.connect = connect  # type: ignore[method-assign]
        self.addCleanup(node.release)
        self.nodes.append(node)
        return node

    def form(self, size: int = 3, replicas: int = 0, options: Options | None = None) -> list[Node]:
        """Uses the nodes made so far first. The primaries are the first of the result."""
        while len(self.nodes) < size:
            self.make_node(options)
        self.cluster = Cluster.of(self.settings, self.nodes)
        self.cluster.start()
        self.tool("create", *(node.address for node in self.nodes), "--replicas", replicas)
        self.cluster.wait_healthy()
        self.await_findings(set())
        return sorted(self.nodes, key=lambda node: node.info("replication")["role"])

    def tool(self, *words: object, node: Node | None = None, code: int | None = 0) -> str:
        """Runs `slotmesh` against `node` or the first running one. None accepts any exit code."""
        asked = node or next(one for one in self.nodes if one.is_running())
        variables = {"SLOTMESH_NODE": asked.address, "SLOTMESH_PASSWORD": self.password}
        got, output = attempt(self.settings.cli_binary, *self.tool_options, *words,
                              timeout=SECONDS * PATIENCE, environment={**os.environ, **variables})
        if code is not None:
            check_exit(words, got, output, code)
        return output

    def json(self, *words: object, node: Node | None = None, code: int | None = 0) -> Any:
        return json_in(self.tool("-o", "json", *words, node=node, code=code))

    def all_findings(self, node: Node | None = None) -> Any:
        """The findings of `check`, including its notes."""
        return result_in(self.tool("-o", "json", "check", node=node, code=None))["findings"]

    def await_findings(self, states: set[str], node: Node | None = None) -> None:
        """Waits until `check` reports exactly these errors and warnings."""

        def shown() -> bool:
            findings = self.all_findings(node)
            serious = {one["state"] for one in findings if one["severity"] in ("error", "warning")}
            retry_unless(serious == states, findings)
            return True

        wait_until(shown, SECONDS, f"check reports {states or 'nothing'}", pause=0.1)

    def write(self, name: str, text: str) -> str:
        """Writes a file of the test, and returns its path."""
        os.makedirs(self.home, exist_ok=True)
        with open(os.path.join(self.home, name), "w", encoding="utf-8", newline="") as file:
            file.write(text)
        return file.name

    def log_in(self, node: Node, user: str, password: str) -> Connection | None:
        """A connection of that user, which stays open until the test ends. None if refused."""
        connection = Connection(node.port, node.host, SECONDS * SLOWNESS)
        self.addCleanup(connection.close)
        refused = isinstance(connection.try_call("AUTH", user, password), RespError)
        return None if refused else connection

    def values(self, name: str) -> list[str]:
        """The setting's value on each running node."""
        running = (node for node in self.nodes if node.is_running())
        return [node.call("CONFIG", "GET", name)[1].decode() for node in running]
