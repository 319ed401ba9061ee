"""The base class of the tests of placement: nodes on machines, under synced writes.

A machine is a letter. A shard is written as the machines of its members, the primary's first.
"""

import collections
import itertools
import threading
from collections.abc import Sequence
from typing import Any

from harness.cluster import Cluster
from harness.node import HostNode, Node
from harness.on_call import Finding, Operator
from harness.process import attempt, check_exit, json_in
from harness.resp import RespError
from harness.settings import Settings
from harness.slots import SLOT_COUNT, tag_of_each_slot
from harness.suite import E2eTest
from harness.waits import PATIENCE, retry_unless, wait_until

SECONDS = 30
_LISTS = 32
OPTIONS = {"appendonly": "yes", "write-safety": "synced", "min-in-sync": 1,
           "enable-debug-command": "yes"}


class MachineNode(HostNode):
    """With `own_address`, only cluster-machine tells its machine. Otherwise its address does."""

    def __init__(self, settings: Settings, folder: str, machine: str, own_address: str) -> None:
        super().__init__(settings, folder, own_address or f"127.0.0.{ord(machine)}", OPTIONS)
        self.machine = machine
        if own_address:
            self.options["cluster-machine"] = machine

    def __repr__(self) -> str:
        return f"{self.machine}:{self.port}"


Shards = list[list[MachineNode]]


def machines_of(shards: Shards) -> list[str]:
    return sorted("".join(node.machine for node in shard) for shard in shards)


class Appender(threading.Thread):
    """Appends unique numbers to lists that are spread evenly over the slots."""

    def __init__(self, nodes: Sequence[Node]) -> None:
        super().__init__(daemon=True)
        self._nodes = nodes
        keys = tag_of_each_slot()[:: SLOT_COUNT // _LISTS]
        self._acknowledged: dict[str, list[int]] = {key: [] for key in keys}
        self._ending = threading.Event()

    def _call(self, *command: object) -> Any:
        try:
            return next(filter(Node.is_running, self._nodes)).call(*command)
        except RespError as error:
            if error.code != "MOVED":
                raise
            return {one.address: one for one in self._nodes}[str(error).split()[-1]].call(*command)

    def run(self) -> None:
        for number, key in enumerate(itertools.cycle(self._acknowledged)):
            if self._ending.wait(0.02):
                return
            try:
                self._call("RPUSH", key, number)
            except (OSError, RespError):
                continue
            self._acknowledged[key].append(number)

    def stop(self) -> None:
        self._ending.set()
        self.join()

    def check(self) -> None:
        """Waits for a further write to each list, and fails if an acknowledged one is missing."""
        counts = {key: len(numbers) for key, numbers in self._acknowledged.items()}
        wait_until(lambda: all(len(self._acknowledged[key]) > counts[key] for key in counts),
                   SECONDS, "each list takes a write")
        for key, numbers in self._acknowledged.items():
            expected = set(numbers)
            [stored] = wait_until(lambda key=key: [self._call("LRANGE", key, 0, -1)], SECONDS,
                                  f"{key} is served")
            lost = expected - set(map(int, stored))
            assert not lost, f"the list {key} has lost {sorted(lost)}"


class PlacementTest(E2eTest):
    """Each test builds its own cluster."""

    named = True  # Each node has an address of its own and a cluster-machine, as in a container.

    def setUp(self) -> None:
        self.home = self.path(self._testMethodName)
        self.operator = Operator(self.settings, self.home)
        self.nodes: list[MachineNode] = []
        self.cluster = Cluster.of(self.settings, self.nodes)
        self.addCleanup(self.cluster.close)

    def start(self, machines: str) -> list[str]:
        """Starts a node for each letter, and returns their addresses."""
        for machine in machines:
            address = f"127.0.1.{len(self.nodes) + 1}" if self.named else ""
            self.nodes.append(MachineNode(self.settings, self.home, machine, address))
            self.nodes[-1].start()
        return [node.address for node in self.nodes[-len(machines):]]

    def running(self) -> list[MachineNode]:
        return [node for node in self.nodes if node.is_running()]

    def tool(self, *words: object, code: int = 0) -> str:
        found, output = attempt(self.settings.cli_binary, "--node", self.running()[0].address,
                                *words, timeout=2 * SECONDS * PATIENCE)
        check_exit(words, found, output, code)
        return output

    def json(self, *words: object, code: int = 0) -> Any:
        return json_in(self.tool("-o", "json", *words, code=code))

    def arrange(self, *shards: str, free: str = "") -> None:
        """Forms exactly these shards, and starts the writes. The first nodes are the primaries."""
        primaries = self.start("".join(shard[0] for shard in shards))
        self.tool("create", *primaries)
        for primary, shard in zip(primaries, shards, strict=True):
            self.tool("add-node", *self.start(shard[1]), "--replica-of", primary)
        if free:
            self.tool("add-node", *self.start(free))
        self.start_writes()

    def start_writes(self) -> None:
        self.settled()
        self.writes = Appender(self.nodes)
        self.writes.start()
        self.addCleanup(self.writes.stop)
        self.writes.check()

    def shards(self, with_slots: bool = False, asked: Node | None = None) -> Shards:
        """The members of each shard, the primary first."""
        text = (asked or self.running()[0]).call("CLUSTER", "NODES").decode()
        rows = sorted(line.split() for line in text.splitlines())
        by_address = {node.address: node for node in self.nodes}
        retry_unless(all(row[1].partition("@")[0] in by_address for row in rows), text)
        return [[by_address[row[1].partition("@")[0]]
                 for row in (primary, *(one for one in rows if one[3] == primary[0]))]
                for primary in rows if primary[3] == "-" and (primary[8:] or not with_slots)]

    def settled(self) -> Shards:
        """Waits until all members agree on the shards and have their data. Returns the shards."""

        def agreed() -> Shards:
            shards = self.shards()
            for node in itertools.chain(*shards):
                retry_unless(self.shards(asked=node) == shards, node)
                retry_unless(node.cluster_info()["cluster_state"] == "ok", node)
                retry_unless(node.info("replication").get("master_link_status", "up") == "up", node)
            for shard in self.shards(with_slots=True):
                copies = shard[0].info("replication").get("in_sync_copies")
                retry_unless(copies == str(len(shard)), shard)
            states = {one["state"] for one in self.operator.findings(self.nodes[0])}
            retry_unless(states <= {"copies-together"}, states)
            return shards

        found: Shards = wait_until(agreed, SECONDS, "the roles have settled", pause=0.2)
        return found

    def findings(self) -> dict[str, Finding]:
        """The findings of `check` by state, including its notes."""
        return {one["state"]: one for one in self.json("check")["findings"]}

    def assert_apart(self, shards: Shards) -> None:
        self.assertTrue(all(len(set(shard)) > 1 for shard in machines_of(shards)), shards)

    def assert_well_placed(self, count: int) -> None:
        """There are so many shards with slots, each on two machines, and the primaries are even."""
        self.settled()
        shards = self.shards(with_slots=True)
        self.assertEqual(len(shards), count, shards)
        self.assert_apart(shards)
        primaries = [sum(shard[0].machine == node.machine for shard in shards)
                     for node in self.nodes]
        self.assertLessEqual(max(primaries) - min(primaries), 1, shards)
        self.assertFalse({"copies-together", "primaries-uneven"} & set(self.findings()))
        self.writes.check()

    def await_spread_votes(self) -> None:
        def spread() -> bool:
            votes = collections.Counter(self.cluster.node_of(row["port"]).machine
                                        for row in self.json("nodes")["nodes"] if row["voter"])
            retry_unless(votes.total() % 2 == 1 and 2 * max(votes.values()) < votes.total(), votes)
            return True

        wait_until(spread, SECONDS, "no machine has a majority of the votes", pause=0.2)

    def lose_in_turn(self, machines: str) -> None:
        """Kills the nodes of each machine. The others must serve all slots and all writes."""
        for machine in machines:
            self.await_spread_votes()
            lost = [node for node in self.nodes if node.machine == machine]
            for node in lost:
                node.kill()
            wait_until(lambda: all(shard[0].is_running() for shard in self.shards(with_slots=True)),
                       SECONDS, f"each shard has a primary without machine {machine}")
            self.cluster.wait_healthy(nodes=self.running())
            self.writes.check()
            for node in lost:
                node.start()
            self.settled()
