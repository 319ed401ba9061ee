"""The kubelet's work for one pod: network, init containers, probes, restarts and termination.

The order of the steps follows the page "Pod Lifecycle" of Kubernetes' documentation. The pod has
one container, which restarts without a growing delay.
"""

import contextlib
import signal
import time
from collections.abc import Callable, Iterator, Sequence

from harness.network import Host
from harness.process import run
from kube import probes
from kube.api import Object, name_of
from kube.container import Container
from kube.launch import Resolver
from kube.pod_status import PodStatus
from kube.shared import Shared

_POLL_SECONDS = 0.05
_RESTART_SECONDS = 1
_GRACE_SECONDS_MIN = 2


def add_ipv6(number: int, device: str, enter: Sequence[str] = ()) -> str:
    """Gives a device the IPv6 address of the network's `number`th host, and returns it."""
    address = f"fd00::{number}"
    run([*enter, "/usr/sbin/ip", "address", "replace", f"{address}/64", "dev", device, "nodad"])
    return address


class _Vanished(Exception):
    """The machine has lost power, or the pod's object has been removed by force."""


class Pod:
    """run() does the work on one thread. Other threads set `item` and `removed`."""

    def __init__(self, shared: Shared, item: Object) -> None:
        self._shared = shared
        self.item = item  # The newest version of the pod's object.
        self.removed = False  # The object no longer exists.
        self.name, self.node = name_of(item), item["spec"]["nodeName"]
        (self._spec,) = item["spec"]["containers"]
        self.folder = shared.folder / f"{self.name}-{item['metadata']['uid'][:8]}"
        self.folder.mkdir()
        self.log = self.folder / self._spec["name"] / "log"
        self.hook_log = self.folder / "stop-hook.log"
        self._status = PodStatus(shared.api, item)
        self.addresses: list[str] = []  # Empty while the pod has no network.
        self.container: Container | None = None
        self.probes: probes.Probes | None = None

    @property
    def address(self) -> str:
        """The pod's first address. Empty while the pod has no network."""
        return next(iter(self.addresses), "")

    def run(self) -> None:
        """Returns when the pod has been deleted."""
        while not self.removed:
            if self.node in self._shared.dark:
                time.sleep(_POLL_SECONDS)
            elif self._deleting():
                self._status.remove()
                return
            elif self.name in self._shared.held:
                time.sleep(_POLL_SECONDS)
            else:
                with contextlib.suppress(_Vanished), self._network() as host:
                    self._run_containers(host)

    def _deleting(self) -> bool:
        return "deletionTimestamp" in self.item["metadata"]

    def _wait(self, condition: Callable[[], object], seconds: float = float("inf")) -> bool:
        """False if `seconds` pass first."""
        deadline = time.monotonic() + seconds
        while not (self.removed or self.node in self._shared.dark):
            if condition():
                return True
            if time.monotonic() > deadline:
                return False
            time.sleep(_POLL_SECONDS)
        raise _Vanished

    def _incident(self, text: str) -> None:
        self._shared.incidents.append(f"{self.folder.name}: {text}")

    @contextlib.contextmanager
    def _network(self) -> Iterator[Host]:
        number = self._shared.host_numbers.popleft()
        host = Host(number)
        first = [add_ipv6(number, "eth0", host.enter)] if self._shared.dual_stack else []
        self.addresses = [*first, host.address]
        try:
            yield host
        finally:
            # The link goes first, so that the peers of a vanished pod receive no reset.
            host.close()
            if self.container:
                self.container.kill()
            self._shared.host_numbers.append(number)
            # For a dark machine, this stands in for the node lifecycle controller.
            self._status.report(self.addresses, ready=False)
            self.addresses = []

    def _start(self, spec: Object, host: Host) -> Container:
        resolver = Resolver(self._shared.api, self.item, self.address, self.folder)
        launch = resolver.launch(spec, self._shared.images[spec["image"]])
        self.container = Container(launch, self._shared.sandbox, host, self.folder / spec["name"])
        return self.container

    def _run_containers(self, host: Host) -> None:
        for spec in self.item["spec"].get("initContainers", []):
            while not self._deleting() and not self._initialize(self._start(spec, host)):
                self._wait(self._deleting, _RESTART_SECONDS)
        while not self._deleting():
            self._supervise(self._start(self._spec, host))
            self._wait(self._deleting, _RESTART_SECONDS)

    def _initialize(self, container: Container) -> bool:
        self._wait(lambda: container.exit_code() is not None)
        if container.exit_code() != 0:
            self._incident(f"an init container exited with {container.exit_code()}")
        return container.exit_code() == 0

    def _supervise(self, container: Container) -> None:
        """Returns when the container has ended."""
        verdicts = self.probes = probes.Probes(self._spec, self.address)
        verdicts.start(self._shared.tasks)

        def must_end() -> bool:
            self._status.report(self.addresses, verdicts.ready)
            return self._deleting() or verdicts.dead or container.exit_code() is not None

        try:
            self._wait(must_end)
        finally:
            verdicts.stop()
        if container.exit_code() is not None:
            self._incident(f"the container exited with {container.exit_code()}")
        elif self._deleting():
            self._terminate(container, self.item["metadata"]["deletionGracePeriodSeconds"])
        else:
            self._incident("the liveness probe failed")
            self._terminate(container, self._spec["livenessProbe"]["terminationGracePeriodSeconds"])
        self._status.report(self.addresses, ready=False)

    def _terminate(self, container: Container, grace_seconds: int) -> None:
        deadline = time.monotonic() + grace_seconds
        if grace_seconds > 0:
            self._run_stop_hook(container, grace_seconds)
            self._shared.before_sigterm(self.name, self.address)
        container.signal(signal.SIGTERM)
        left = max(deadline - time.monotonic(), _GRACE_SECONDS_MIN)
        self._wait(lambda: container.exit_code() is not None, left)
        if (code := container.kill()) != 0 and grace_seconds > 0:
            self._incident(f"the container exited with {code} after SIGTERM")

    def _run_stop_hook(self, container: Container, seconds: int) -> None:
        with open(self.hook_log, "ab") as log:
            hook = container.spawn(self._spec["lifecycle"]["preStop"]["exec"]["command"], log)
        self._wait(lambda: hook.poll() is not None, seconds)
        if hook.poll() != 0:
            self._incident(f"the stop hook gave {hook.poll()}: {self.hook_log.read_text()}")
