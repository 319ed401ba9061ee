"""The base class of the outage tests: a cluster with data, and ways to make each state happen."""

import functools
import os
import re
import shutil
import stat
from typing import Any

from harness.cluster import Cluster
from harness.node import HostNode, Node
from harness.on_call import Operator
from harness.ports import lease_port
from harness.shifted_clock import ShiftedClock
from harness.slot_moves import begin_move
from harness.slots import hash_slot
from harness.suite import E2eTest
from harness.tls import DAY, issue_certificate
from harness.waits import node_timeout, wait_until

KEYS = [f"key:{number}" for number in range(60)]
PERSISTENT = {"appendonly": "yes", "appendfsync": "always"}
YEAR = 365 * DAY


class OutageTest(E2eTest):
    """Each test forms its own cluster, in which every key of KEYS has its own name as its value."""

    def setUp(self) -> None:
        self.home = os.path.join(self.folder, self._testMethodName)
        self.operator = Operator(self.settings, self.home)
        self.nodes: list[HostNode] = []

    def make_node(self, **options: Any) -> HostNode:
        """Returns a node that is not started yet."""
        common = {"cluster-node-timeout": node_timeout(1000), "enable-debug-command": "yes"}
        node = HostNode(self.settings, self.home, "127.0.0.1", {**common, **options})
        self.addCleanup(node.release)
        self.nodes.append(node)
        return node

    def form(self, replicas: int = 0, **options: Any) -> list[HostNode]:
        """Forms three shards, using the nodes made so far first. Returns the primaries."""
        while len(self.nodes) < 3 * (1 + replicas):
            self.make_node(**options)
        self.options = options
        self.cluster = Cluster.of(self.settings, self.nodes)
        self.cluster.start()
        self.cluster.form(replicas)
        self.operator.await_healthy(self.running())
        owners = self.cluster.owners()
        self.holder = {key: self.cluster.node_of(owners[hash_slot(key)]) for key in KEYS}
        for key, node in self.holder.items():
            with node.connect() as connection:
                connection.call("SET", key, key)
                assert connection.call("WAIT", replicas, 0) == replicas
        return [node for node in self.nodes if node.port in owners.values()]

    def running(self) -> list[Node]:
        return [node for node in self.nodes if node.is_running()]

    def assert_healthy(self, lost: tuple[Node, ...] = ()) -> None:
        """Every shard takes writes, and only the keys first written to `lost` are missing."""
        nodes = self.running()
        self.operator.await_healthy(nodes)
        self.cluster.wait_healthy(nodes=nodes)
        owners = self.cluster.owners(nodes[0])
        for key in KEYS:
            owner = next(node for node in nodes if node.port == owners[hash_slot(key)])
            expected = None if self.holder[key] in lost else key.encode()
            self.assertEqual(owner.call("GET", key), expected, key)
            wait_until(functools.partial(owner.call, "SET", key, key), 5, f"{owner} takes a write")

    def add_advised_replica(self, asked: Node, new: Node | None = None) -> None:
        """Follows the one advice with a placeholder: NEW stands for an empty node."""
        advice = self.operator.await_state(asked, "shard-without-copy", first=True)["advice"]
        if new is None:
            new = self.make_node(**self.options)
            new.start()
        self.operator.type_command(advice[advice.index("slotmesh") :].replace("NEW", new.address))

    def key_of(self, node: Node) -> str:
        return next(key for key in KEYS if self.holder[key] is node)

    def lose_data_files(self, node: Node) -> None:
        """Restarts the node without its append-only files."""
        node.kill()
        shutil.rmtree(os.path.join(node.folder, "appendonlydir"))
        node.start()

    def break_saving(self, node: Node) -> None:
        """A folder takes the name of the RDB file, so that a save cannot replace it."""
        node.call("CONFIG", "SET", "save", "3600 1")
        os.mkdir(os.path.join(node.folder, "dump.rdb"))
        node.call("BGSAVE")

    def repair_saving(self, node: Node) -> None:
        os.rmdir(os.path.join(node.folder, "dump.rdb"))

    def fill_memory(self, node: Node) -> None:
        node.call("SET", "{" + self.key_of(node) + "}:ballast", "x" * 4_000_000)
        node.call("CONFIG", "SET", "maxmemory", "2mb")

    def stall_move(self, source: Node, target: Node) -> None:
        source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
        begin_move(hash_slot(self.key_of(source)), source, target)

    def run_another_version(self, node: Node) -> None:
        """Restarts the node from a copy of the program that has another version stamp.

        The copy is then replaced by the original, so the node's next restart ends the mix.
        """
        with open(self.settings.node_binary, "rb") as file:
            original = file.read()
        node.node_binary = os.path.join(self.operator.folder, "slotmesh-node")
        _write_program(node.node_binary, re.sub(rb"(?<=@\(#\)slotmesh )\d", b"9", original))
        node.stop()
        node.start()
        _write_program(node.node_binary, original)

    def open_tls_port(self, node: Node, seconds_left: int) -> int:
        """Gives the node a TLS port with a certificate that expires soon. Returns the port."""
        lease = lease_port()
        self.addCleanup(lease.release)
        settings: dict[str, object] = {"tls-port": lease.port, "tls-auth-clients": "no"}
        settings.update(self.issue_certificate(seconds_left))
        node.call("CONFIG", "SET", *(word for pair in settings.items() for word in pair))
        return lease.port

    def issue_certificate(self, seconds_left: int) -> dict[str, str]:
        """Replaces the files that open_tls_port() uses."""
        return issue_certificate(os.path.join(self.home, "node"), seconds_left)

    def make_node_with_own_clock(self) -> HostNode:
        """Its wall clock is self.clock. A mock of `ssh` stands in for its machine's time daemon."""
        self.clock = ShiftedClock(self.home)
        node = self.make_node()
        node.environment = self.clock.environment
        asked = f'[ "$*" = "-- {node.host} sudo chronyc makestep" ]'
        reset = f'dd if=/dev/zero of="{self.clock.file}" bs=8 count=1 conv=notrunc'
        script = f"#!/bin/sh\n{asked} && {reset}\n"
        _write_program(os.path.join(self.operator.folder, "ssh"), script.encode())
        return node


def _write_program(path: str, content: bytes) -> None:
    """Replaces the file as a package manager does, which works while the old program runs."""
    with open(path + ".new", "wb") as file:
        file.write(content)
    os.chmod(path + ".new", stat.S_IRWXU)
    os.replace(path + ".new", path)
