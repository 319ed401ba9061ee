"""A cluster at two sites, "a" and "b", with a slow link between them.

Each node has a host of harness.network. Those of site b are behind a second switch. The test and
the tool run at site a, and reach both sites during a cut.
"""

import contextlib
import os
import shutil
import subprocess
import unittest
from pathlib import Path
from typing import Any

from harness import network
from harness.cluster import Cluster
from harness.network import ip
from harness.process import attempt, die_with_parent, json_in, run
from harness.resp import Connection
from harness.settings import Settings
from harness.tls import Certificates
from harness.waits import PATIENCE, wait_until

DIRECTIVE = "cluster-replica-no-failover"
FORCE = ("--force", "--accept-data-loss", "--yes")
SECONDS = 30
_FAR_SWITCH = "far-switch"
_LINK_ENDS = {"link-a": "switch", "link-b": _FAR_SWITCH}
_QUEUE_PACKETS = 10000
_HOSTS = range(2, 20)
_PASSWORD = "open-sesame"


def _link_by_netem(stack: contextlib.ExitStack, delay_ms: float) -> bool:
    """Returns False, and leaves no link, if the kernel lacks netem."""
    with contextlib.ExitStack() as link:
        ip("link", "add", "name", "link-a", "type", "veth", "peer", "name", "link-b")
        link.callback(ip, "link", "delete", "link-a")
        netem = ("root", "netem", "delay", f"{delay_ms}ms", "limit", _QUEUE_PACKETS)
        if any(attempt("/usr/sbin/tc", "qdisc", "add", "dev", end, *netem)[0]
               for end in _LINK_ENDS):
            return False
        stack.push(link.pop_all())
        return True


def _link_by_wirefilter(stack: contextlib.ExitStack, delay_ms: float, folder: str) -> None:
    if not shutil.which("wirefilter") or not os.path.exists("/dev/net/tun"):
        raise unittest.SkipTest("a slow link needs netem, or /dev/net/tun and vde-wirefilter")
    # Files hold the addresses of the taps, because wirefilter splits its argument at a colon.
    files = [Path(folder, end) for end in _LINK_ENDS]
    for file in files:
        file.write_text(f"tap://{file.name}\n")
    wire = subprocess.Popen(["wirefilter", "-v", ":".join(map(str, files)), "-d", str(delay_ms)],
                            stdin=subprocess.PIPE, stdout=subprocess.DEVNULL,
                            stderr=subprocess.DEVNULL, preexec_fn=die_with_parent)
    stack.callback(stack.enter_context(wire).kill)
    wait_until(lambda: all(ip("link", "show", end) for end in _LINK_ENDS), SECONDS,
               "wirefilter has made its taps")


class SiteNode(network.NetworkNode):
    """Starts from a file of its own, which includes that of its site."""

    certificates: Certificates | None = None  # If set, clients need TLS and a password.

    def command(self) -> list[str]:
        return [*self.at.enter, self.node_binary, os.path.join(self.folder, "node.conf")]

    def write_file(self, included: Path) -> None:
        lines = [f'{name} "{value}"\n' for name, value in self.options.items()]
        os.makedirs(self.folder)
        Path(self.folder, "node.conf").write_text(f"include {included}\n" + "".join(lines))

    def secure(self, certificates: Certificates) -> None:
        self.certificates = certificates
        self.options.update({**certificates.options(), "port": 0, "tls-port": self.port,
                             "tls-replication": "yes", "tls-cluster": "yes",
                             "requirepass": _PASSWORD, "masterauth": _PASSWORD})

    def connect(self, timeout: float = 60, protocol: int = 2, tls: Any = None) -> Connection:
        if not self.certificates:
            return super().connect(timeout, protocol, tls)
        connection = super().connect(timeout, protocol, self.certificates.context())
        connection.call("AUTH", _PASSWORD)
        return connection

    def is_primary(self) -> bool:
        return self.call("ROLE")[0] == b"master"

    def is_standby(self) -> bool:
        return self.call("CONFIG", "GET", DIRECTIVE)[1] == b"yes"


class Sites:
    """`stack` ends all of it. REQUIRES: this process has called network.join()."""

    def __init__(self, stack: contextlib.ExitStack, settings: Settings, folder: str,
                 round_trip_ms: float, options: dict[str, Any], secure: bool = False) -> None:
        self.nodes: list[SiteNode] = []
        self.cluster = Cluster.of(settings, self.nodes)
        self._stack = stack
        self._settings = settings
        self._folder = folder
        self._options = options
        addresses = [f"10.0.0.{number}" for number in _HOSTS]
        self._certificates = Certificates(folder, addresses) if secure else None
        os.makedirs(folder, exist_ok=True)
        ip("link", "add", "name", _FAR_SWITCH, "up", "type", "bridge")
        stack.callback(ip, "link", "delete", _FAR_SWITCH)
        if not _link_by_netem(stack, round_trip_ms / 2):
            _link_by_wirefilter(stack, round_trip_ms / 2, folder)
        for end, switch in _LINK_ENDS.items():
            ip("link", "set", end, "master", switch, "txqueuelen", _QUEUE_PACKETS, "up")

    def start(self, zone: str, options: dict[str, Any] | None = None) -> SiteNode:
        """Starts a node. The first letter of its zone names its site."""
        host = network.Host(_HOSTS[len(self.nodes)], _FAR_SWITCH if zone[0] == "b" else "switch")
        node = SiteNode(self._settings, self._folder, host,
                        {**self._options, "availability-zone": zone, **(options or {})})
        self._stack.callback(node.release)
        self._stack.callback(lambda: node.is_running() and node.kill())  # A stop awaits replicas.
        self.nodes.append(node)
        if self._certificates:
            node.secure(self._certificates)
        self._file_of(zone[0]).touch()
        node.write_file(self._file_of(zone[0]))
        node.start()
        return node

    def _file_of(self, site: str) -> Path:
        return Path(self._folder, f"site-{site}.conf")

    def form_with_standbys(self, copies_at_a: int) -> None:
        """Forms three shards over three zones of each site. Site b has one standby of each."""
        self._file_of("b").write_text(f"{DIRECTIVE} yes\n")
        for zone in ["a1", "a2", "a3"] * copies_at_a + ["b1", "b2", "b3"]:
            self.start(zone)
        self.form(copies_at_a)
        self.await_copies()

    def form(self, replicas: int) -> None:
        run(self.command("create", "--replicas", replicas, *(one.address for one in self.nodes)))

    def at(self, site: str) -> list[SiteNode]:
        return [node for node in self.nodes if node.options["availability-zone"][0] == site]

    def primaries(self, site: str) -> list[SiteNode]:
        return [node for node in self.at(site) if node.is_running() and node.is_primary()]

    def zones(self, site: str) -> str:
        return ",".join(sorted({node.options["availability-zone"] for node in self.at(site)}))

    def command(self, *words: object, via: str = "a") -> list[object]:
        """The tool's command line, with a running node of the site `via` as its entry."""
        entry = next(node for node in self.at(via) if node.is_running())
        tls = self._certificates
        login = [*tls.slotmesh_cli(), "--password", _PASSWORD] if tls else []
        return [self._settings.cli_binary, "--node", entry.address, *login, *words]

    def attempt(self, *words: object, via: str = "a") -> tuple[int, str]:
        return attempt(*self.command(*words, via=via), timeout=SECONDS * PATIENCE)

    def json(self, *words: object, via: str = "a") -> Any:
        return json_in(run(self.command("-o", "json", *words, via=via)))

    def switch_to(self, site: str, *options: str) -> Any:
        return self.json("failover", "--to-zone", self.zones(site), *options, via=site)

    def votes(self, via: str = "a") -> str:
        """The sites of the voters, as in "aaabb"."""
        rows = self.json("nodes", via=via)["nodes"]
        return "".join(sorted(row["zone"][:1] for row in rows if row["voter"]))

    def await_copies(self) -> None:
        """Waits until all nodes of both sites are in sync, and until both sites know it."""
        nodes = self.at("a") + self.at("b")

        def complete() -> bool:
            copies = sum(int(node.info("replication").get("in_sync_copies", 0)) for node in nodes)
            return copies == len(nodes) and all(
                row["health"] == "online" and (row["role"] != "replica" or row["link"] == "up")
                for site in "ab" for row in self.json("nodes", via=site)["nodes"])

        wait_until(complete, SECONDS, "all copies are in sync")

    def set_link(self, up: bool) -> None:
        for node in self.at("b"):
            node.hear(self.at("a"), up)
            node.tell(self.at("a"), up)

    def lose(self, site: str) -> None:
        """Kills the site as a power failure does: no connection is reset or refused."""
        for node in self.at(site):
            node.at.plug(False)
        for node in self.at(site):
            node.kill()

    def revive(self, site: str) -> None:
        for node in self.at(site):
            node.at.plug(True)
            node.start()
