"""What the pods of all machines share: the API, images, addresses and the test's controls."""

import collections
import dataclasses
from collections.abc import Callable
from pathlib import Path

from harness.roots import Sandbox
from kube.api import Api
from kube.image import Image
from kube.tasks import Tasks


@dataclasses.dataclass
class Shared:
    api: Api
    tasks: Tasks
    sandbox: Sandbox  # Contains the processes of all containers.
    folder: Path  # Has a folder for each pod.
    images: dict[str, Image] = dataclasses.field(default_factory=dict)  # By tag.
    # The free numbers of network.Host. A released number is the last to be used again.
    host_numbers: collections.deque[int] = dataclasses.field(
        default_factory=lambda: collections.deque(range(2, 201))
    )
    # Pods that start from now on get an IPv6 address first, and an IPv4 address second.
    dual_stack: bool = False
    # Pods of these names do not start, as if their image were still being pulled.
    held: set[str] = dataclasses.field(default_factory=set)
    # The nodes whose machines have no power.
    dark: set[str] = dataclasses.field(default_factory=set)
    # Called with a pod's name and address between its stop hook and SIGTERM.
    before_sigterm: Callable[[str, str], None] = lambda name, address: None
    # What an operator would not want to see: failed hooks, failed liveness probes, crashes.
    incidents: list[str] = dataclasses.field(default_factory=list)
