"""The base class of the tests on Kubernetes. Its tests share one control plane.

They also share the cluster of the plain manifests, as long as each of them passes and leaves it
with six pods. After a failure, the next test installs it again.
"""

import contextlib
import json
from collections.abc import Iterator
from pathlib import Path

from harness import dist
from harness.settings import ROOT, Settings
from harness.suite import E2eTest
from harness.waits import node_timeout, wait_until
from kube import page
from kube.api import Object
from kube.cluster import Cluster
from kube.deployment import Deployment

SIZE = 6
PODS = [f"slotmesh-{number}" for number in range(SIZE)]
NODE_TIMEOUT = node_timeout(3000)  # The default, unless the machine is overloaded.
_CONFIG = "/api/v1/namespaces/default/configmaps/slotmesh"


class KubernetesSuite(E2eTest):
    settings: Settings
    folder: str
    cluster: Cluster
    image: str  # The archive's path.
    _healthy: Deployment | None = None

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.cluster = Cluster(Path(cls.folder), cls.enterClassContext(contextlib.ExitStack()))
        dist.package(cls.settings, cls.folder, "image")
        cls.image = dist.find(cls.folder, dist.IMAGE)
        cls.cluster.load_image(cls.image)
        Path(cls.folder, "admin").symlink_to(Path(ROOT, "admin"))
        cls.cluster.shell("kubectl label namespace default "
                          "pod-security.kubernetes.io/enforce=restricted")

    def setUp(self) -> None:
        self.kubelet, self.shared = self.cluster.kubelet, self.cluster.shared
        self.shared.incidents.clear()

    def tearDown(self) -> None:
        self.shared.held.clear()
        self.shared.before_sigterm = lambda name, address: None
        self.kubelet.power_on(sorted(self.shared.dark))
        self.assertEqual(self.shared.tasks.failures, [])
        self.assertEqual(self.shared.incidents, [])

    def follow_page(self, heading: str, block: int = 0, **variables: str) -> str:
        return self.cluster.shell(page.blocks()[heading][block], True, **variables)

    def follow_helm_page(self, namespace: str, heading: str, block: int = 0) -> str:
        """Runs a block in another namespace than the page's. This cluster cannot delete one."""
        return self.cluster.shell(page.blocks()[heading][block].replace("shop", namespace))

    def write_values(self, *headings: str, **more: Object) -> None:
        """Writes the page's file of values from the examples under `headings`, and from `more`."""
        examples = [page.values(heading) for heading in headings]
        values: Object = {"config": {"cluster-node-timeout": NODE_TIMEOUT}}
        for part in (*examples, more):
            values = {**values, **part, "config": {**values["config"], **part.get("config", {})}}
        Path(self.folder, "my-values.yaml").write_text(json.dumps(values))

    def configure(self, *lines: str) -> str:
        """Appends directives to the ConfigMap. Returns its earlier text."""
        text = self.cluster.api.get(_CONFIG)["data"]["slotmesh.conf"]
        self.restore_configuration(text + "".join(f"{line}\n" for line in lines))
        return text

    def restore_configuration(self, text: str) -> None:
        self.cluster.api.patch(_CONFIG, {"data": {"slotmesh.conf": text}})

    def clear(self) -> None:
        """Removes whatever earlier tests have installed, without waiting for stop hooks."""
        type(self)._healthy = None
        if self.cluster.api.items("/api/v1/secrets"):
            self.cluster.shell(
                "kubectl delete statefulsets --all --all-namespaces --cascade=orphan\n"
                "kubectl delete controllerrevisions,secrets --all --all-namespaces\n"
                "kubectl delete --ignore-not-found -f admin/kubernetes/slotmesh.yaml\n"
                "kubectl delete pods --all --all-namespaces --force\n"
                "kubectl delete pvc --all --all-namespaces\n"
                "kubectl uncordon -l kubernetes.io/hostname")

    def install_held(self) -> Deployment:
        """Installs the plain manifests. No pod starts before it is taken from `shared.held`."""
        self.clear()
        self.shared.held.update(PODS)
        self.follow_page("Installing")
        self.configure(f"cluster-node-timeout {NODE_TIMEOUT}")
        wait_until(lambda: len(self.kubelet.pods()) == SIZE, 20, "the pods are scheduled")
        return Deployment(self.cluster, "slotmesh", "default", shard_size=2)

    def take_installation(self) -> Deployment:
        """A settled cluster, which the next test gets only after keep()."""
        deployment, type(self)._healthy = self._healthy, None
        if deployment is None:
            deployment = self.install_held()
            self.shared.held.clear()
            deployment.settle(SIZE)
        return deployment

    def keep(self, deployment: Deployment) -> None:
        type(self)._healthy = deployment

    @contextlib.contextmanager
    def scenario(self, planned: bool) -> Iterator[Deployment]:
        """A settled cluster under traffic. It must settle again after the block."""
        deployment = self.take_installation()
        with deployment.under_traffic(planned):
            yield deployment
            deployment.settle(SIZE)
        self.keep(deployment)
