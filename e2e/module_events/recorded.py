"""Servers with the module "recorder" (modules/testing/recorder.c), and the lines that it logs."""

import contextlib
import os

from harness.modules import module
from harness.node import Node
from harness.settings import Settings
from harness.waits import wait_until

Logs = dict[str, list[str]]

# The servers' defaults differ in these.
_OPTIONS: dict[str, object] = {
    "loadmodule": module("recorder"),
    "enable-debug-command": "yes",
    "enable-module-command": "yes",
    "hz": 100,
    "repl-diskless-sync-delay": 0,
    "repl-diskless-load": "disabled",
    "replica-lazy-flush": "no",
    "lazyfree-lazy-user-flush": "no",
    "shutdown-timeout": 0,
}


class RecordedNode(Node):
    def __init__(self, kind: str, settings: Settings, folder: str, cluster: bool) -> None:
        super().__init__(settings, folder, _OPTIONS, cluster)
        self._kind = kind
        self._taken = 0

    def __repr__(self) -> str:
        return f"{self._kind} {super().__repr__()}"

    def new_lines(self) -> list[str]:
        with open(os.path.join(self.folder, "events.log"), encoding="ascii") as log:
            return log.read().splitlines()[self._taken :]

    def take_lines(self) -> list[str]:
        lines = self.new_lines()
        self._taken += len(lines)
        return lines

    def await_line(self, start: str) -> None:
        """Waits until a line that has not been taken begins with `start`."""

        def logged() -> bool:
            return any(line.startswith(start) for line in self.new_lines())

        wait_until(logged, 10, f"{self} has logged '{start}'")


class Recording:
    """The nodes of one kind of server, and their lines by situation."""

    def __init__(self, kind: str, settings: Settings, folder: str) -> None:
        self.kind = kind
        self.settings = settings
        self.logs: Logs = {}
        self.cleanups = contextlib.ExitStack()
        self._folder = os.path.join(folder, kind)

    def start(self, cluster: bool = False) -> RecordedNode:
        node = RecordedNode(self.kind, self.settings, self._folder, cluster)
        self.cleanups.callback(node.release)
        node.start()
        return node

    def keep(self, situation: str, node: RecordedNode) -> None:
        """Assigns the node's new lines to the situation."""
        assert situation not in self.logs, situation
        if node.is_running():
            node.call("PING")  # The node has then finished the step that logged the last line.
        self.logs[situation] = _without_races(node.take_lines())


def _without_races(lines: list[str]) -> list[str]:
    """Other processes decide when a child runs, a replica comes or goes, and a link breaks."""
    lines = ["link down" if line.startswith("link down") else line for line in lines]
    # The peers report it a second time if the link was still up at a promotion.
    lines = [line for i, line in enumerate(lines) if line != "link down" or line not in lines[:i]]
    children = [line for line in lines if line.startswith("child ")]
    replicas = [line.partition(" |")[0] for line in lines if line.startswith("replica ")]
    own = [line for line in lines if not line.startswith(("child ", "replica "))]
    return own + children + replicas
