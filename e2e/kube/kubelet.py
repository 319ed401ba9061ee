"""Plays the kubelets of all nodes: registers the nodes, and runs each pod that is bound to one."""

import threading

from harness.network import SWITCH
from harness.waits import wait_until
from kube.api import Object
from kube.pod import Pod
from kube.shared import Shared
from kube.storage import ZONE_LABEL

PORT = 10250
ZONES = ("east", "north", "west")
_NODES_PER_ZONE = 3


def nodes_in(zone: str) -> list[str]:
    return [f"{zone}-{number}" for number in range(1, _NODES_PER_ZONE + 1)]


def zone_of(node: str) -> str:
    return node.partition("-")[0]


def _ready_condition(status: str) -> list[Object]:
    return [{"type": "Ready", "status": status}]


class Kubelet:
    def __init__(self, shared: Shared) -> None:
        self._shared = shared
        self._lock = threading.Lock()
        self._pods: dict[str, Pod] = {}  # By uid. Guarded by the lock.
        self._threads: list[threading.Thread] = []  # Guarded by the lock.
        self._closed = False  # Guarded by the lock.
        for zone in ZONES:
            for node in nodes_in(zone):
                self._register(node)
        shared.tasks.watch(shared.api, "/api/v1/pods", self._on_pod)

    def _register(self, node: str) -> None:
        size = {"cpu": "64", "memory": "256Gi", "pods": "110"}
        labels = {"kubernetes.io/hostname": node, "kubernetes.io/os": "linux",
                  ZONE_LABEL: zone_of(node)}
        self._shared.api.create("/api/v1/nodes", {
            "metadata": {"name": node, "labels": labels},
            "status": {"capacity": size, "allocatable": size,
                       "conditions": _ready_condition("True"),
                       "addresses": [{"type": "InternalIP", "address": SWITCH}],
                       "daemonEndpoints": {"kubeletEndpoint": {"Port": PORT}}},
        })

    def _on_pod(self, kind: str, item: Object) -> None:
        uid = item["metadata"]["uid"]
        with self._lock:
            if uid in self._pods:
                self._pods[uid].item = item
                if kind == "DELETED":
                    self._pods.pop(uid).removed = True
            elif kind != "DELETED" and "nodeName" in item["spec"] and not self._closed:
                self._pods[uid] = Pod(self._shared, item)
                self._threads.append(self._shared.tasks.start(self._pods[uid].run))

    def pods(self) -> dict[str, Pod]:
        """The pods that exist and have a node, by name."""
        with self._lock:
            return {pod.name: pod for pod in self._pods.values()}

    def label_zones(self, labelled: bool) -> None:
        """Adds or removes the zone label of all nodes."""
        for zone in ZONES:
            labels = {ZONE_LABEL: zone if labelled else None}
            for node in nodes_in(zone):
                self._shared.api.patch(f"/api/v1/nodes/{node}", {"metadata": {"labels": labels}})

    def power_off(self, nodes: list[str]) -> None:
        """The nodes' pods fall silent. Their objects and volumes remain."""
        self._shared.dark.update(nodes)
        self._set_reachable(nodes, False)
        wait_until(lambda: not any(pod.address for pod in self.pods().values()
                                   if pod.node in nodes), 10, "the pods have vanished")

    def power_on(self, nodes: list[str]) -> None:
        """The nodes' pods start again at new addresses."""
        self._set_reachable(nodes, True)
        self._shared.dark.difference_update(nodes)

    def _set_reachable(self, nodes: list[str], reachable: bool) -> None:
        """Stands in for the node lifecycle controller."""
        taint = {"key": "node.kubernetes.io/unreachable", "effect": "NoSchedule"}
        status = {"conditions": _ready_condition("True" if reachable else "Unknown")}
        for node in nodes:
            path = f"/api/v1/nodes/{node}"
            self._shared.api.patch(path, {"spec": {"taints": [] if reachable else [taint]}})
            self._shared.api.patch(f"{path}/status", {"status": status})

    def close(self) -> None:
        """Kills all pods."""
        with self._lock:
            self._closed = True
            for pod in self._pods.values():
                pod.removed = True
        for thread in self._threads:
            thread.join()
