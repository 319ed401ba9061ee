"""The nodes of one server in a case: a primary with all slots, its replica, and an empty node."""

import contextlib
import os
import signal
import ssl
import tempfile
import threading
from typing import Any

from benchmark.contenders import MeasuredNode
from benchmark.pressure.cases import Case
from benchmark.pressure.data import CREATE_INDEX, INDEX
from benchmark.pressure.generator import COUNTER, COUNTER_START
from harness.cluster import FORM_SECONDS
from harness.pressure import lag_bytes
from harness.process import children_of, memory_of
from harness.resp import Connection
from harness.settings import Settings
from harness.slots import SLOT_COUNT
from harness.snapshots import begin_full_sync
from harness.tls import Certificates
from harness.waits import wait_until

_REPLY_SECONDS = 600
_OPTIONS = {
    "enable-debug-command": "yes",
    "auto-aof-rewrite-percentage": 0,
    "cluster-allow-replica-migration": "no",
    "cluster-allow-reads-when-down": "yes",  # The replica is read after its primary's crash.
    "repl-backlog-size": "1mb",  # A larger backlog would still grow after maxmemory is set.
    "rdbcompression": "no",  # Only during the set-up.
}


class PolledNode(MeasuredNode):
    """call() keeps one connection, because a TLS handshake for each poll would delay clients."""

    def __init__(self, settings: Settings, folder: str, tls: Certificates | None) -> None:
        super().__init__(settings, folder, _OPTIONS, ())
        self._context = tls.context() if tls else None
        self._connection: Connection | None = None
        self._lock = threading.Lock()
        if tls:
            self.options.update(tls.options())
            self.options.update({"port": 0, "tls-port": self.port, "tls-replication": "yes",
                                 "tls-cluster": "yes"})

    def connect(
        self, timeout: float = _REPLY_SECONDS, protocol: int = 2, tls: ssl.SSLContext | None = None
    ) -> Connection:
        return super().connect(timeout, protocol, tls or self._context)

    def call(self, *arguments: object) -> Any:
        with self._lock:
            self._connection = self._connection or self.connect()
            return self._connection.call(*arguments)

    def kill(self) -> None:
        """Also kills the forked children, which would outlive Valkey."""
        if not self.is_running():
            return
        children = children_of(self.process.pid)
        super().kill()
        for child in children:
            with contextlib.suppress(ProcessLookupError):
                os.kill(child, signal.SIGKILL)

    def release(self) -> None:
        if self._connection:
            self._connection.close()
        self.kill()
        super().release()


class Shard:
    """Starts the nodes, which form their cluster in the background. `cleanup` ends them."""

    def __init__(self, case: Case, settings: Settings, folder: str, certificates: Certificates,
                 cleanup: contextlib.ExitStack, modules: dict[str, object]) -> None:
        self.case = case
        self.settings = settings
        self.ours = settings.kind == "slotmesh"
        self.tls = certificates if case.tls == "yes" else None
        self.folder = cleanup.enter_context(tempfile.TemporaryDirectory(dir=folder))
        self.nodes = [PolledNode(settings, self.folder, self.tls) for _ in range(3)]
        self.primary, self.replica, self.spare = self.nodes
        self.replicated = not case.large_keys
        self.primary.options["io-threads"] = case.threads
        for epoch, node in enumerate(self.nodes, 1):
            cleanup.callback(node.release)
            node.options.update(modules)
            node.start()
            if not self.ours:
                node.call("CLUSTER", "SET-CONFIG-EPOCH", epoch)
        self.primary.call("CLUSTER", "ADDSLOTSRANGE", 0, SLOT_COUNT - 1)
        for node in self.nodes[1:]:
            node.call("CLUSTER", "MEET", self.primary.host, self.primary.port)
        self.empty_bytes = 0  # The primary's memory before load().

    def load(self, files: list[str]) -> None:
        """Gives the primary its keys, its replica and the case's settings."""
        wait_until(lambda: all(node.cluster_info()["cluster_state"] == "ok" for node in self.nodes),
                   FORM_SECONDS, "the cluster has formed")
        self.empty_bytes = memory_of(self.primary.process.pid)
        dump = os.path.join(self.primary.folder, "dump.rdb")
        for path in files:
            os.link(path, dump)
            self.primary.call("DEBUG", "RELOAD", "NOSAVE", "NOFLUSH")
            os.unlink(dump)
        self.primary.call("SET", COUNTER, COUNTER_START)
        if self.case.hot == "documents" and self.ours:
            self.primary.call(*CREATE_INDEX)
            self.primary.call("FT.SEARCH", INDEX, "*", "TIMEOUT", 0)  # It waits for the build.
        if self.replicated:
            wait_until(begin_full_sync(self.primary, self.replica), FORM_SECONDS, "the first sync")
        if self.case.event == "rewrite":
            self.primary.call("CONFIG", "SET", "appendonly", "yes")
            self.primary.await_idle()
        for node in self.nodes:
            node.call("CONFIG", "SET", "rdbcompression", "yes")
            if self.ours:
                # The target of a move has no replica.
                node.call("CONFIG", "SET", "write-safety", self.case.safety, "min-in-sync", 1)
        self.settle()

    def settle(self) -> None:
        """Waits until the primary takes writes, and the replica has all of them."""
        wait_until(lambda: self.primary.call("INCR", COUNTER), FORM_SECONDS, "writes pass")
        if self.replicated:
            wait_until(lambda: self.lag_bytes() == 0, FORM_SECONDS, "the replica has caught up")

    def lag_bytes(self) -> int:
        return lag_bytes(self.primary, self.replica) if self.replicated else 0
