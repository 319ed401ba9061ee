"""The cluster of the soak test: three hosts from `slotmesh init`, with two nodes each."""

import contextlib
import itertools
import os
import secrets
import shutil
import signal
from pathlib import Path
from typing import Any

from harness.machines import Endpoint, Machines
from harness.node import fields
from harness.settings import ROOT, Settings
from harness.threads import threads_of
from harness.waits import wait_until
from soak.account import LIBRARY

MODULE = os.path.join(ROOT, "bazel-bin/modules/examples/word_list.so")
# The whole databases.
BANK_DATABASE, CACHE_DATABASE = 0, 1
SINGLE_PORT_OFFSET = 20000
LIMITED_USER = "flood"
LIMITED_RATE = 40  # Requests a second.
_NODES_PER_HOST = 2
_DIRECTIVES = f"""
loadmodule {MODULE}
maxmemory 64mb
maxmemory-policy volatile-lru
script-max-memory 32mb
repl-backlog-size 4mb
auto-aof-rewrite-min-size 8mb
backup-upload-interval 2000
enable-debug-command yes
"""


class Deployment(Machines):
    """Any thread may use it."""

    def __init__(self, settings: Settings, folder: str) -> None:
        super().__init__(settings, folder, 3, _DIRECTIVES)
        # A restart would hide a leak, so one host's nodes run from the start to the end.
        self.survivor, *self.mortals = self.hosts
        self.repository = self.folder / "repository"
        self.removed: set[str] = set()  # The client addresses of a node that is no member.

    def start(self) -> None:
        self.form(_NODES_PER_HOST)
        self.run(f"functions load {LIBRARY}")
        self.run(f"database create {BANK_DATABASE}")
        self.run(f"database create {CACHE_DATABASE} --maxmemory 4mb --maxmemory-policy allkeys-lru")
        password = self.keys / f"{LIMITED_USER}.password"
        password.write_text(secrets.token_hex())
        self.run(f"users set {LIMITED_USER} on '~*' +@all -@admin --new-password-file {password}")
        self.run(f"users limit {LIMITED_USER} --requests {LIMITED_RATE} --cpu 10% --connections 8")

    def run(self, words: str) -> str:
        return self.shell(f"slotmesh --profile prod {words}")

    def endpoints(self, first_port: int = 7000, user: str = "app") -> list[Endpoint]:
        return [self.endpoint(host, first_port + i, user)
                for host in self.hosts for i in range(_NODES_PER_HOST)]

    def nodes(self, role: str) -> list[dict[str, Any]]:
        """The rows of `status` with this role."""
        rows = wait_until(lambda: self.result("status")["nodes"], 20, "a member tells the status")
        return [row for row in rows if row["role"] == role]

    def shard_of_database(self, number: int) -> str:
        rows = wait_until(lambda: self.result("database list")["databases"], 20, "a member answers")
        return next(row["shard"] for row in rows if row["number"] == number)

    def await_no_moves(self) -> None:
        wait_until(lambda: not self.result("status")["migrations"], 20, "all moves have ended")

    def admin(self, node: dict[str, Any]) -> Endpoint:
        return self.endpoint(node["host"], node["tls_port"], "admin")

    def restart_empty(self, node: dict[str, Any]) -> None:
        folder = self.folder / node["host"] / str(node["tls_port"])
        pid = int((folder / "node.pid").read_text())
        os.kill(pid, signal.SIGKILL)
        wait_until(lambda: pid not in self.pids(node["host"]), 10, "the node has ended")
        shutil.rmtree(folder)
        self.machine(node["host"], "up")

    def await_health(self) -> None:
        """Waits until all nodes run and have their data, so that the cluster can spare a host."""
        for host in self.hosts:
            assert len(self.pids(host)) == _NODES_PER_HOST, f"a node of {host} has ended"
        # A replica that is killed and added again within a minute does repeat its full syncs.
        self.await_findings("slots-moving", "slots-uneven", "primaries-uneven", "full-syncs-repeat")

    def reconnect_bus(self) -> None:
        """Frees gRPC's read buffers, of which a connection keeps megabytes after a slot move."""
        for node, peer in itertools.permutations(self.tool("status")["nodes"], 2):
            self.admin(node).call("DEBUG", "CLUSTERLINK", "KILL", "ALL", peer["id"])
        self.await_health()

    def evictions(self) -> list[int]:
        return [int(fields(self.admin(node).call("INFO", "stats"))["evicted_keys"])
                for node in self.nodes("primary")]

    def survivors_memory(self) -> int:
        """The most that a node of the survivor has allocated, without replication buffers."""
        infos = [fields(node.call("INFO", "memory"))
                 for node in self.endpoints(user="admin") if node.host == self.survivor]
        return max(int(info["used_memory"]) - int(info["mem_total_replication_buffers"])
                   for info in infos)

    def resources(self) -> dict[str, float]:
        """What the survivor's processes use, and the files of all nodes and of the backup."""
        pids = self.pids(self.survivor)
        pages = sum(int(Path(f"/proc/{pid}/statm").read_text().split()[1]) for pid in pids)
        data = [size for folder in self.folder.glob("10.*/700?") for size in _file_sizes(folder)]
        backup = _file_sizes(self.repository)
        return {
            "resident MB": pages * os.sysconf("SC_PAGESIZE") / 1e6,
            "descriptors": sum(len(os.listdir(f"/proc/{pid}/fd")) for pid in pids),
            "threads": sum(len(threads_of(pid)) for pid in pids),
            "data files": len(data),
            "data MB": sum(data) / 1e6,
            "backup files": len(backup),
            "backup MB": sum(backup) / 1e6,
        }


def _file_sizes(folder: Path) -> list[int]:
    sizes = []
    for parent, _, names in os.walk(folder):
        for name in names:
            with contextlib.suppress(FileNotFoundError):  # The nodes delete files meanwhile.
                sizes.append(os.path.getsize(os.path.join(parent, name)))
    return sizes
