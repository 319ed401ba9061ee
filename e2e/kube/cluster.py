"""A Kubernetes cluster of nine nodes in three zones, in a network that has no route out.

Real: etcd, API server, controllers, scheduler, kubectl, Helm, and the image of ./package.
Played: the kubelets, the storage provisioner and the cluster's DNS. There is no kube-proxy, so
clients read a service's ready endpoints instead of using its address.
"""

import contextlib
import os
import re
import shutil
from collections.abc import Iterator
from pathlib import Path

from harness import EMPTY_ENV, network, roots
from harness.process import run
from harness.waits import wait_until
from kube import dns, image, kubelet_port, programs
from kube.api import name_of
from kube.control_plane import ControlPlane
from kube.kubelet import Kubelet
from kube.pod import add_ipv6
from kube.shared import Shared
from kube.storage import Storage
from kube.tasks import Tasks


class Cluster:
    """Moves this process into the cluster's network for good. `stack` ends all that it starts."""

    def __init__(self, folder: Path, stack: contextlib.ExitStack) -> None:
        self._folder = folder
        roots.require(dns.DNSMASQ)
        self._tools = [programs.folder(programs.CLIENT), programs.folder(programs.HELM)]
        network.join()
        # A bridge without a link address of its own changes it when a pod's port is removed.
        run(["/usr/sbin/ip", "link", "set", "switch", "address", "02:00:00:00:00:01"])
        self._plane = ControlPlane(folder / "control-plane", stack)
        self.api, tasks = self._plane.api, Tasks()
        sandbox = stack.enter_context(contextlib.closing(roots.Sandbox("/", 'exec sh -c "$1"')))
        (folder / "pods").mkdir()
        self.shared = Shared(self.api, tasks, sandbox, folder / "pods")
        dns.Dns(self.api, tasks, folder / "dns", stack)
        Storage(self.api, tasks, folder / "volumes")
        self.kubelet = stack.enter_context(contextlib.closing(Kubelet(self.shared)))
        kubelet_port.serve(self.kubelet, self._plane, tasks, stack)

    def load_image(self, archive: str, *tags: str) -> None:
        """Makes an image available on all nodes, under `tags` or else under its own."""
        unpacked = image.unpack(archive, self._folder / f"image-{len(self.shared.images)}")
        self.shared.images.update(dict.fromkeys(tags or unpacked.tags, unpacked))

    def add_files(self, tag: str, files: dict[str, str]) -> None:
        """Copies files of this machine into a loaded image. The keys are the paths in the image."""
        for target, source in files.items():
            path = self.shared.images[tag].root / target.lstrip("/")
            path.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(source, path)

    def add_program(self, tag: str, program: str) -> None:
        """Copies a program of this machine into a loaded image, with its shared libraries."""
        libraries = re.findall(r"=> (/\S+)", run(["ldd", program]))
        self.add_files(tag, {path: path for path in (program, *libraries)})

    @contextlib.contextmanager
    def dual_stack(self) -> Iterator[None]:
        """The pods that start within the block have an IPv6 address before their IPv4 address."""
        add_ipv6(1, "switch")
        self.shared.dual_stack = True
        try:
            yield
        finally:
            self.shared.dual_stack = False

    def shell(self, script: str, check: bool = True, **variables: str) -> str:
        """Runs a script whose kubectl and Helm use this cluster. Returns both of its outputs."""
        variables.update(PATH=":".join([*self._tools, os.defpath]), HOME=str(self._folder),
                         KUBECONFIG=str(self._plane.kubeconfig))
        settings = [f"{name}={value}" for name, value in variables.items()]
        return run([*EMPTY_ENV, *settings, "bash", "-eo", "pipefail", "-c", script],
                   timeout=60, check=check, stdin="", folder=self._folder)

    def endpoints(self, service: str, namespace: str) -> list[tuple[str, int]]:
        """The addresses to which kube-proxy would send the connections to a service."""
        slices = self.api.items(f"/apis/discovery.k8s.io/v1/namespaces/{namespace}/endpointslices"
                                f"?labelSelector=kubernetes.io/service-name={service}")
        return [(one["addresses"][0], part["ports"][0]["port"])
                for part in slices for one in dns.ready_endpoints(part)]

    def define_kind(self, group: str, kind: str) -> None:
        """Adds a custom resource that accepts any content, in place of an operator's own."""
        plural = f"{kind.lower()}s"
        path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
        if f"{plural}.{group}" in map(name_of, self.api.items(path)):
            return
        schema = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
        self.api.create(path, {
            "metadata": {"name": f"{plural}.{group}"},
            "spec": {"group": group, "scope": "Namespaced",
                     "names": {"kind": kind, "plural": plural},
                     "versions": [{"name": "v1", "served": True, "storage": True,
                                   "schema": {"openAPIV3Schema": schema}}]},
        })
        wait_until(lambda: self.shell(f"kubectl get {plural}"), 20, f"kubectl knows {kind}")
