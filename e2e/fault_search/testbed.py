"""The cluster of one run: a host for each node, a writer for each shard, and an operator."""

import contextlib
import datetime
import itertools
import os
import time
from typing import Any

from harness import network
from harness.cluster import Cluster
from harness.disks import FaultyDisk, small_disk
from harness.on_call import Operator
from harness.process import result_in
from harness.settings import Settings
from harness.slots import hash_slot
from harness.tls import Certificates
from harness.waits import SLOWNESS, retry_unless, wait_until

from fault_search.scenario import Member, Mishap, Scenario
from fault_search.writer import Writer

NODE_TIMEOUT: float = SLOWNESS  # In seconds.
_SETTLE_SECONDS = 10
_TLS_PORT = 7000
_BUS_OFFSET = 10000
_SMALL_DISK_BYTES = 8 << 20


def keys_on(node: network.NetworkNode, timeout: float = 60) -> set[str]:
    """The keys in the node's memory, whatever its role."""
    with node.connect(timeout) as connection:
        return {key.decode() for key in connection.call("KEYS", "*")}


class Testbed:
    """`stack` ends all processes. REQUIRES: this process has called network.join()."""

    def __init__(
        self, settings: Settings, folder: str, scenario: Scenario, stack: contextlib.ExitStack
    ) -> None:
        self.settings, self.folder, self.stack = settings, folder, stack
        self.members: dict[Member, network.NetworkNode] = {}
        self.writers: list[Writer] = []
        self.disks: dict[network.NetworkNode, FaultyDisk] = {}
        self._numbers = itertools.count(2)
        hosts = [self.new_host() for _ in range(2 * scenario.shards)]
        self._addresses = [host.address for host in hosts]
        options: dict[str, object] = {
            "cluster-node-timeout": int(1000 * NODE_TIMEOUT),
            "busy-reply-threshold": int(1000 * NODE_TIMEOUT),
            "write-safety": "synced" if scenario.synced else "async",
            "min-in-sync": 1,  # A shard of two nodes accepts writes while one is down.
        }
        if scenario.appendfsync:
            options |= {"appendonly": "yes", "appendfsync": scenario.appendfsync}
        else:
            options |= {"appendonly": "no", "save": ""}
        tool_options = []
        if scenario.struck_by(Mishap.WRONG_CERTIFICATE):
            files = self.issue_certificates("authority")
            options |= {**files.options(), "tls-cluster": "yes", "tls-port": _TLS_PORT}
            tool_options = ["--tls-cert", files.certificate, "--tls-key", files.key]
            tool_options += ["--tls-ca", files.ca]
        self.operator = Operator(settings, folder, tool_options)
        self.nodes = [network.NetworkNode(settings, folder, host, options) for host in hosts]
        for node in self.nodes:
            stack.callback(node.release)
            # Any node may become a victim, because members get their names only in form().
            if scenario.struck_by(Mishap.SLOW_DISK, Mishap.HANGING_DISK):
                self.disks[node] = FaultyDisk(f"{node.folder}.disk", node)
            if scenario.struck_by(Mishap.FULL_DISK):
                node.options["dir"] = f"{node.folder}/small"  # The log stays on the large disk.
                stack.enter_context(small_disk(node.options["dir"], _SMALL_DISK_BYTES))

    def new_host(self) -> network.Host:
        return network.Host(next(self._numbers))

    def issue_certificates(self, authority: str) -> Certificates:
        return Certificates(os.path.join(self.folder, authority), self._addresses, days=365)

    def note(self, text: str) -> None:
        """Adds a line to the run's diary, with the wall clock's time as in the nodes' logs."""
        now = datetime.datetime.now().time().isoformat("milliseconds")
        with open(os.path.join(self.folder, "diary"), "a", encoding="utf-8") as diary:
            diary.write(f"{now} {text}\n")

    def form(self) -> None:
        """Returns when the cluster is healthy, its members have names, and its writers write."""
        cluster = Cluster.of(self.settings, self.nodes)
        cluster.start()
        self.operator.type_command(
            f"slotmesh create {' '.join(node.address for node in self.nodes)} --replicas 1"
        )
        status = wait_until(self._settled_status, _SETTLE_SECONDS, "the cluster is formed", 0.2)
        self._name_members(status)
        owners = cluster.owners()
        for shard in range(len(self.nodes) // 2):
            port = self.members[f"p{shard}"].port
            tag = next(str(n) for n in itertools.count() if owners[hash_slot(str(n))] == port)
            self.writers.append(Writer(tag, [node.address for node in self.nodes], NODE_TIMEOUT))
            self.writers[-1].start()
            self.stack.callback(self.writers[-1].stop)
        self.await_replicated()

    def _settled_status(self) -> dict[str, Any] | None:
        for node in self.nodes:
            about = node.cluster_info()
            retry_unless(about["cluster_health"] == "ok", (node, about["cluster_findings"]))
            retry_unless(node.info("replication").get("master_link_status", "up") == "up", node)
        status = self.status(self.nodes[0])
        voters = sum(row["voter"] for row in status["nodes"])
        return status if status["leader"] and voters >= 5 else None

    def _name_members(self, status: dict[str, Any]) -> None:
        by_address = {row["address"]: row for row in status["nodes"]}
        rows = [by_address[node.address] for node in self.nodes]
        leading = [row["shard"] for row in rows if row["id"] == status["leader"]]
        shards = list(dict.fromkeys(leading + [row["shard"] for row in rows]))
        for node, row in zip(self.nodes, rows, strict=True):
            name = f"{row['role'][0]}{shards.index(row['shard'])}"
            self.members[name] = node
            role = "leader" if row["id"] == status["leader"] else "voter" * row["voter"]
            self.note(f"{name} is {node.address} {row['id']} {role}")

    def await_replicated(self) -> float:
        """Waits for new writes to all shards. Returns a time up to which both copies have all."""
        begin = time.monotonic()
        wait_until(lambda: self.all_served_since(begin), _SETTLE_SECONDS, "all shards take writes")
        now = time.monotonic()

        def replicated() -> bool:
            held = [keys_on(node) for node in self.nodes]
            written = [writer.history.keys_until(now) for writer in self.writers]
            return all(sum(keys <= on_node for on_node in held) == 2 for keys in written)

        wait_until(replicated, _SETTLE_SECONDS, "the replicas have all writes", 0.1)
        return now

    def all_served_since(self, begin: float) -> bool:
        return not any(w.history.is_silent(begin, time.monotonic()) for w in self.writers)

    def status(self, node: network.NetworkNode) -> dict[str, Any]:
        command = f"slotmesh status --node {node.address} -o json"
        return dict(result_in(self.operator.try_command(command)[1]))

    def running(self) -> dict[Member, network.NetworkNode]:
        return {name: node for name, node in self.members.items() if node.is_running()}

    def name_of(self, address: str) -> str:
        names = (name for name, node in self.members.items() if node.address == address)
        return next(names, address)

    @staticmethod
    def bus_port(node: network.NetworkNode) -> int:
        return int(node.options.get("tls-port", node.port)) + _BUS_OFFSET
