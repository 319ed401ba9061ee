"""Clusters of slotmesh, Valkey and Redis with the same shape, for benchmarks that compare them."""

import argparse
import contextlib
import ctypes
import dataclasses
import os
import tempfile
import time
from collections.abc import Iterator, Mapping, Sequence

from harness import conda
from harness.cluster import FORM_SECONDS, Cluster
from harness.node import Node
from harness.settings import REDIS_PACKAGE, VALKEY_PACKAGE, Settings
from harness.slots import SLOT_COUNT
from harness.waits import wait_until

OURS = "slotmesh"
BASELINE = "baseline"
VALKEY = "Valkey"
REDIS = "Redis"
_PACKAGES = {VALKEY: VALKEY_PACKAGE, REDIS: REDIS_PACKAGE}
_LIBC = ctypes.CDLL("libc.so.6")


def peer_binary(package: str) -> str:
    """The server of a conda-forge package. Installs the package if it is missing."""
    programs = conda.install(package)
    if programs is None:
        raise SystemExit(f"this benchmark needs {package} from conda-forge")
    return os.path.join(programs, package.partition("=")[0])


def peer_binaries() -> dict[str, str]:
    return {name: peer_binary(package) for name, package in _PACKAGES.items()}


def contenders(
    settings: Settings, with_peers: bool, baseline: str | None = None
) -> dict[str, Settings]:
    """The settings that start each server, by its name. slotmesh is the first.

    `baseline` is another slotmesh-node, which replaces the peers.
    """
    if baseline:
        other = dataclasses.replace(settings, node_binary=os.path.realpath(baseline))
        return {OURS: settings, BASELINE: other}
    peers = {name: dataclasses.replace(settings, kind="redis", redis_binary=binary)
             for name, binary in (peer_binaries() if with_peers else {}).items()}
    return {OURS: settings, **peers}


def loading(modules: Sequence[str], folder: str) -> dict[str, object]:
    """The options of a node that loads these files. Options cannot repeat `loadmodule` itself."""
    if not modules:
        return {}
    with tempfile.NamedTemporaryFile("w", suffix=".conf", dir=folder, delete=False) as file:
        file.writelines(f'loadmodule "{os.path.abspath(path)}"\n' for path in modules)
    return {"include": file.name}


def module_options(options: argparse.Namespace, server: str, folder: str) -> dict[str, object]:
    """The options that load the modules which the command line gives for this server."""
    modules = {REDIS: options.redis_module, VALKEY: options.valkey_module}
    return loading(modules.get(server, ()), folder)


def pinned(core: int) -> list[str]:
    """The launcher of a program that runs only on this core."""
    return ["taskset", "-c", str(core)]


class MeasuredNode(Node):
    """A cluster node with the default node timeout. `launcher` precedes its command line."""

    def __init__(
        self,
        settings: Settings,
        folder: str,
        options: Mapping[str, object],
        launcher: Sequence[str],
    ) -> None:
        super().__init__(settings, folder, options)
        del self.options["cluster-node-timeout"]
        self._launcher = launcher

    def command(self) -> list[str]:
        return [*self._launcher, *super().command()]


def cpu_seconds(*nodes: Node) -> float:
    """User and system time of the nodes' threads, including threads that have ended.

    The kernel adds a running thread's time only at the next tick, so let the nodes fall idle first.
    """
    total = 0.0
    for node in nodes:
        clock = ctypes.c_int()
        if error := _LIBC.clock_getcpuclockid(node.process.pid, ctypes.byref(clock)):
            raise OSError(error, f"{node} has no CPU clock")
        total += time.clock_gettime(clock.value)
    return total


def _form_peers(cluster: Cluster, primaries: int) -> None:
    """Forms the cluster by commands, because redis-cli refuses fewer than three primaries."""
    nodes = cluster.nodes
    for index, node in enumerate(nodes[:primaries]):
        first, end = (SLOT_COUNT * part // primaries for part in (index, index + 1))
        node.call("CLUSTER", "SET-CONFIG-EPOCH", index + 1)
        node.call("CLUSTER", "ADDSLOTSRANGE", first, end - 1)
    for index, node in enumerate(nodes):
        for other in nodes[:index]:
            node.call("CLUSTER", "MEET", other.host, other.port)
    cluster.wait_healthy()
    for index, node in enumerate(nodes[primaries:]):
        node.call("CLUSTER", "REPLICATE", nodes[index % primaries].node_id())


@contextlib.contextmanager
def formed(
    settings: Settings,
    folder: str,
    primaries: int,
    replicas: int = 0,
    launcher: Sequence[str] = (),
    options: Mapping[str, object] | None = None,
) -> Iterator[Cluster]:
    """A healthy cluster with `replicas` for each primary."""
    own_folder = tempfile.mkdtemp(dir=folder)
    nodes: list[Node] = [MeasuredNode(settings, own_folder, options or {}, launcher)
                         for _ in range(primaries * (1 + replicas))]
    cluster = Cluster.of(settings, nodes)

    def linked() -> bool:
        links = [node.info("replication").get("master_link_status") for node in nodes]
        known = {node.call("CLUSTER", "NODES").count(b"slave") for node in nodes}
        return {links.count("up"), *known} == {primaries * replicas}

    try:
        cluster.start()
        if settings.kind == "redis":
            _form_peers(cluster, primaries)
        else:
            cluster.form(replicas)
        wait_until(linked, FORM_SECONDS, "all replicas are linked and known to all nodes")
        yield cluster
    finally:
        cluster.close()
