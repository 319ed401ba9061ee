"""An operator's shell, and hosts in network namespaces whose nodes `slotmesh machine` runs.

In that shell, `ssh HOST` enters the host's namespace, and `sudo` gives the tool the host's folder
as --dir. So the manual's commands run unchanged, and touch nothing of this machine.
"""

import contextlib
import dataclasses
import json
import os
import signal
import ssl
from pathlib import Path
from typing import Any

from harness import network
from harness.process import attempt, check_exit, result_in
from harness.resp import Connection
from harness.settings import Settings
from harness.waits import PATIENCE, node_timeout, retry_unless, wait_until

_SSH = 'host=$(dirname "$0")/../$1; shift; HOST_FOLDER=$host exec $(cat "$host.enter") "$@"'
_SUDO = 'exec "$@" --dir "$HOST_FOLDER"'


@dataclasses.dataclass
class Endpoint:
    """A TLS port of the cluster whose folder is `keys`, for one of its users."""

    keys: Path
    host: str
    port: int
    user: str

    @property
    def address(self) -> str:
        return f"{self.host}:{self.port}"

    def password(self) -> str:
        return (self.keys / f"{self.user}.password").read_text().strip()

    def tls(self) -> ssl.SSLContext:
        context = ssl.create_default_context(cafile=self.keys / "ca.crt")
        context.verify_flags |= ssl.VERIFY_X509_STRICT
        return context

    def connect(self, timeout: float = 10) -> Connection:
        connection = Connection(self.port, self.host, timeout, tls=self.tls())
        connection.call("AUTH", self.user, self.password())
        return connection

    def call(self, *words: object) -> Any:
        with self.connect() as connection:
            return connection.call(*words)


class Machines:
    """Hosts from 10.0.0.11 on, for a cluster named prod. REQUIRES: network.join()."""

    def __init__(self, settings: Settings, folder: str, count: int, directives: str = "") -> None:
        """`directives` are further lines of each host's cluster.conf."""
        self._directives = directives
        self.folder = Path(folder)
        self.keys = self.folder / "prod"
        programs = self.folder / "bin"
        programs.mkdir(parents=True)
        (programs / "slotmesh").symlink_to(settings.cli_binary)
        (programs / "slotmesh-node").symlink_to(settings.node_binary)
        for name, script in (("ssh", _SSH), ("sudo", _SUDO)):
            (programs / name).write_text(f"#!/bin/sh\n{script}\n")
            (programs / name).chmod(0o755)
        self._environment = {"PATH": f"{programs}:{os.environ['PATH']}", "XDG_CONFIG_HOME": folder}
        self._namespaces = [network.Host(11 + number) for number in range(count)]
        self.hosts = [host.address for host in self._namespaces]
        for host in self._namespaces:
            (self.folder / f"{host.address}.enter").write_text(" ".join(host.enter))

    def close(self) -> None:
        for host in self._namespaces:
            self.kill(host.address)
            host.close()

    def attempt(self, script: str) -> tuple[int, str]:
        return attempt("bash", "-ec", f'cd "$0"; {script}', self.folder,
                       timeout=60 * PATIENCE, environment=self._environment)

    def shell(self, script: str) -> str:
        code, output = self.attempt(script)
        check_exit(script, code, output)
        return output

    def machine(self, host: str, words: str) -> str:
        return self.shell(f"ssh {host} sudo slotmesh machine {words}")

    def tool(self, words: str) -> Any:
        """The tool's JSON, also that of an error."""
        return json.loads(self._json_text(words))

    def result(self, words: str) -> Any:
        """Like tool(), but raises CommandFailed for an error."""
        return result_in(self._json_text(words))

    def _json_text(self, words: str) -> str:
        return self.attempt(f"slotmesh --profile prod -o json {words} 2>/dev/null")[1]

    def form(self, nodes: int, hosts: str = "") -> None:
        """Runs the three commands. `hosts` has the options of init, by default for all hosts."""
        self.shell(f"slotmesh init prod --nodes {nodes} "
                   + (hosts or f"--host {','.join(self.hosts)}"))
        for bundle in sorted(self.keys.glob("*.bundle")):
            self.install(bundle.stem)
        self.shell("slotmesh create --profile prod --replicas 1")

    def install(self, host: str) -> None:
        (self.folder / host).mkdir()
        (self.folder / host / "cluster.conf").write_text(
            f"cluster-node-timeout {node_timeout(3000)}\n{self._directives}")
        self.machine(host, f"up prod/{host}.bundle")

    def endpoint(self, host: str, port: int = 7000, user: str = "app") -> Endpoint:
        return Endpoint(self.keys, host, port, user)

    def members(self) -> list[Endpoint]:
        nodes = self.tool("status")["nodes"]
        return [self.endpoint(node["host"], node["tls_port"]) for node in nodes]

    def await_findings(self, *states: str) -> None:
        """Waits until `check` has no other findings than these."""
        def is_so() -> bool:
            findings = self.result("check")["findings"]
            retry_unless({finding["state"] for finding in findings} <= set(states), findings)
            return True

        wait_until(is_so, 10, "the cluster has settled")

    def pids(self, host: str) -> list[int]:
        """The host's running nodes."""
        found = []
        for file in sorted((self.folder / host).glob("*/node.pid")):
            with contextlib.suppress(OSError, ValueError):
                pid = int(file.read_text())
                if file.parent.samefile(f"/proc/{pid}/cwd"):
                    found.append(pid)
        return found

    def kill(self, host: str) -> None:
        for pid in self.pids(host):
            os.kill(pid, signal.SIGKILL)
        wait_until(lambda: not self.pids(host), 10, f"the nodes of {host} have ended")
