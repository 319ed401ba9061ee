"""One slotmesh cluster on the test's Kubernetes, and the conditions that tests wait for."""

import base64
import collections
import contextlib
from collections.abc import Iterator
from typing import Any

from harness.process import CommandFailed, result_in
from harness.resp import Connection
from harness.waits import PATIENCE, SLOWNESS, retry_unless, wait_until
from kube.api import Object
from kube.client import Client
from kube.cluster import Cluster
from kube.kubelet import zone_of
from kube.login import Login
from kube.pod import Pod
from kube.probes import READINESS
from kube.traffic import Traffic

_PORT = 6379
_TIMEOUT_SECONDS = 10 * PATIENCE


def pod_name(member: Object) -> str:
    return member["hostname"].partition(".")[0]


def _require(condition: object, complaint: object) -> None:
    if not condition:
        raise AssertionError(complaint)


class Deployment:
    """REQUIRES: the release's Secret exists. A member is a node of `slotmesh status -o json`."""

    def __init__(self, cluster: Cluster, name: str, namespace: str, shard_size: int) -> None:
        self._cluster, self._shard_size = cluster, shard_size
        self.name, self.namespace = name, namespace
        secret = cluster.api.get(f"/api/v1/namespaces/{namespace}/secrets/{name}")
        self.password = base64.b64decode(secret["data"]["password"]).decode()
        self.login = Login(self.password, self._resolve)
        self._traffic = Traffic(cluster.shared.tasks)
        self._log_id = ""  # Of the first cluster that settled.

    def pods(self) -> dict[str, Pod]:
        return {name: pod for name, pod in self._cluster.kubelet.pods().items()
                if pod.item["metadata"]["namespace"] == self.namespace}

    def _resolve(self, host: str) -> tuple[str, str]:
        """Stands in for the cluster's DNS. An IP address counts as an endpoint of the service."""
        name, _, domain = host.partition(".")
        if domain != f"{self.name}-members.{self.namespace}.svc":
            return host, f"{self.name}.{self.namespace}.svc"
        pod = self.pods().get(name)
        if not (address := pod and pod.address):
            raise ConnectionError(f"{host} has no address")
        return address, host

    def connect(self, address: str, port: int = _PORT) -> Connection:
        return self.login.connect((address, port), _TIMEOUT_SECONDS)

    def call(self, address: str, *words: object) -> Any:
        with self.connect(address) as connection:
            return connection.call(*words)

    def slotmesh(self, pod: Pod, subcommand: str) -> Object:
        """Runs the command line in a pod. This costs less CPU than `kubectl exec`."""
        assert pod.container
        try:
            output, _ = pod.container.spawn(["slotmesh", subcommand, "-o", "json"]).communicate()
        except ProcessLookupError as error:
            raise CommandFailed(error) from error
        return result_in(output.decode())

    def client(self, timeout: float = _TIMEOUT_SECONDS) -> Client:
        return Client(lambda: self._cluster.endpoints(self.name, self.namespace), self.login,
                      timeout)

    def await_writes(self) -> None:
        self._traffic.await_writes()

    @contextlib.contextmanager
    def under_traffic(self, planned: bool) -> Iterator[None]:
        """Fails if an acknowledged write is lost, or if a planned step causes an error.

        REQUIRES: the cluster has settled when the block ends.
        """
        # After an unplanned loss, only a timeout ends the wait for a silent pod.
        timeout = _TIMEOUT_SECONDS if planned else SLOWNESS
        with self._traffic.running(lambda: self.client(timeout)):
            yield
        errors, missed = self._traffic.errors, self._traffic.missed
        _require(not missed, f"reads missed acknowledged writes: {missed[:10]}")
        _require(not (planned and errors), f"clients got {len(errors)} errors: {errors[:10]}")
        lost = self._traffic.lost(self.client())
        _require(not lost, f"acknowledged writes are lost: {lost}")

    def settle(self, size: int) -> dict[str, Object]:
        """Waits until `size` pods are one healthy cluster. Returns its members by pod name."""
        status = wait_until(lambda: self._settled(size), 30, f"{size} pods have settled", pause=0.2)
        self._log_id = self._log_id or status["log"]
        _require(status["log"] == self._log_id, "the pods have formed a second cluster")
        return {pod_name(member): member for member in status["nodes"]}

    def _settled(self, size: int) -> Object:
        """The cluster's status. Raises NotYet with the first reason why it has not settled."""
        pods = self.pods()
        retry_unless(set(pods) == {f"{self.name}-{n}" for n in range(size)}, sorted(pods))
        serving = {host for host, _ in self._cluster.endpoints(self.name, self.namespace)}
        for name, pod in pods.items():
            retry_unless(pod.address in serving, f"{name} is not an endpoint of the service")
            retry_unless(pod.probes and pod.probes.passes(READINESS), f"{name} is not ready")
        status = self.slotmesh(pods[f"{self.name}-0"], "status")
        self._check_members(status["nodes"], pods)
        self._check_shards(status["nodes"])
        for name, pod in pods.items():
            findings = self.slotmesh(pod, "check")["findings"]
            retry_unless(not findings, f"{name} finds {findings}")
        return status

    def _check_members(self, members: list[Object], pods: dict[str, Pod]) -> None:
        found = sorted((pod_name(m), m["host"], m["zone"], m["health"]) for m in members)
        due = sorted((name, pod.address, zone_of(pod.node), "online") for name, pod in pods.items())
        retry_unless(found == due, f"the members are {found}, not {due}")
        votes = collections.Counter(member["zone"] for member in members if member["voter"])
        retry_unless(2 * max(votes.values(), default=0) < votes.total(),
                     f"one zone has a majority: {votes}")

    def _check_shards(self, members: list[Object]) -> None:
        zones = collections.defaultdict(list)
        for member in members:
            zones[member["shard"]].append(member["zone"])
        slots = [member["slot_count"] for member in members if member["role"] == "primary"]
        retry_unless(len(slots) == len(members) // self._shard_size, f"primaries' slots: {slots}")
        retry_unless(max(slots) < 1.1 * min(slots), f"the slots are uneven: {slots}")
        retry_unless(all(len(set(shard)) >= self._shard_size for shard in zones.values()),
                     f"a shard lacks a copy in another zone: {list(zones.values())}")
