"""Runs a container's HTTP probes with their periods and thresholds."""

import http.client
import threading
from collections.abc import Iterator

from kube.api import Object
from kube.tasks import Tasks

LIVENESS = "livenessProbe"
READINESS = "readinessProbe"


class Probes:
    """The verdicts on one run of a container. Each probe runs on its own thread."""

    def __init__(self, container: Object, address: str) -> None:
        self._container, self._address = container, address
        self._stopped = threading.Event()
        self.ready = False
        self.dead = False

    def start(self, tasks: Tasks) -> None:
        tasks.start(self._follow_readiness)
        tasks.start(self._follow_liveness)

    def stop(self) -> None:
        self._stopped.set()

    def passes(self, kind: str) -> bool:
        """Probes once, without changing a verdict."""
        probe = self._container[kind]
        ports = {port["name"]: port["containerPort"] for port in self._container["ports"]}
        connection = http.client.HTTPConnection(self._address, ports[probe["httpGet"]["port"]],
                                                timeout=probe["timeoutSeconds"])
        try:
            connection.request("GET", probe["httpGet"]["path"])
            return 200 <= connection.getresponse().status < 400
        except (OSError, http.client.HTTPException):
            return False
        finally:
            connection.close()

    def _verdicts(self, kind: str) -> Iterator[bool]:
        """Yields each result that has been repeated as often as its threshold requires."""
        probe = self._container[kind]
        last, streak = False, 0
        pause = probe.get("initialDelaySeconds", 0)
        while not self._stopped.wait(pause):
            passed = self.passes(kind)
            last, streak = passed, streak + 1 if passed == last else 1
            if streak >= probe["successThreshold" if passed else "failureThreshold"]:
                yield passed
            pause = probe["periodSeconds"]

    def _follow_readiness(self) -> None:
        for verdict in self._verdicts(READINESS):
            self.ready = verdict

    def _follow_liveness(self) -> None:
        self.dead = not all(self._verdicts(LIVENESS))
