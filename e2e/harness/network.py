"""A network of its own for a test: hosts are namespaces behind a switch that leads nowhere else.

join() takes the calling process (and what it starts) into a namespace of its own, for good: it is
at SWITCH there, and reaches each host. Cuts are between hosts only; who is at the switch still
reaches all. Nothing has a name outside of the process, so that nothing is left when it ends.

Each host keeps the others' link addresses by hand. To cut one way, the sender gets one that nobody
has: what it sends is lost without a word, on connections that are open already too.
"""

import ctypes
import os
import subprocess
import unittest

from harness.node import HostNode
from harness.process import die_with_parent, run

SWITCH = "10.0.0.1"
_CLONE_NEWNET = 0x40000000
_LIBC = ctypes.CDLL("libc.so.6", use_errno=True)
_IP = "/usr/sbin/ip"
_IPTABLES = "/usr/sbin/iptables"
_NOBODY = "02:00:00:00:00:ff"


def join():
    """Skips the test where this process may not or cannot make networks."""
    if os.geteuid() != 0:
        raise unittest.SkipTest("network namespaces need root")
    if not os.path.exists(_IP):
        raise unittest.SkipTest(f"{_IP} is missing: install iproute2")
    if _LIBC.unshare(_CLONE_NEWNET) != 0:
        reason = os.strerror(ctypes.get_errno())
        raise unittest.SkipTest(f"no network namespace can be made here: {reason}")
    ip("link", "set", "lo", "up")
    ip("link", "add", "name", "switch", "type", "bridge")
    ip("address", "add", f"{SWITCH}/24", "dev", "switch")
    ip("link", "set", "switch", "up")


def ip(*words, inside=()):
    return run([*inside, _IP, *words])


class Host:
    """The `number`th machine of the network, from 2 to 200; it is there until close()."""

    def __init__(self, number, switch="switch"):
        self.address = f"10.0.0.{number}"
        self.link_address = f"02:00:00:00:00:{number:02x}"
        # A namespace lasts as long as somebody is in it.
        self._holder = subprocess.Popen(
            ["unshare", "--net", "sh", "-c", "echo there; exec sleep infinity"],
            stdout=subprocess.PIPE,
            preexec_fn=die_with_parent,
        )
        self._holder.stdout.readline()
        pid = self._holder.pid
        self.enter = ["nsenter", f"--net=/proc/{pid}/ns/net"]
        self._port = port = f"port{number}"
        ip("link", "add", "name", port, "type", "veth", "peer", "name", "eth0",
           "address", self.link_address, "netns", str(pid))
        ip("link", "set", port, "master", switch, "up")
        ip("link", "set", "lo", "up", inside=self.enter)
        ip("address", "add", f"{self.address}/24", "dev", "eth0", inside=self.enter)
        ip("link", "set", "eth0", "up", inside=self.enter)

    def reach(self, other, possible=True):
        """Whether what this host sends arrives at the other one."""
        link_address = other.link_address if possible else _NOBODY
        ip("neighbour", "replace", other.address, "lladdr", link_address, "dev", "eth0",
           "nud", "permanent", inside=self.enter)

    def plug(self, plugged: bool) -> None:
        """Connects the host to its switch, or cuts it off from everybody."""
        ip("link", "set", self._port, "up" if plugged else "down")

    def admit(self, other: "Host", port: int, possible: bool = True) -> None:
        """Whether what the other host sends to this host's TCP port arrives."""
        self._filter(other, "--dport", port, possible)

    def admit_replies(self, other: "Host", port: int, possible: bool = True) -> None:
        """Whether what the other host sends from its own TCP port arrives."""
        self._filter(other, "--sport", port, possible)

    def _filter(self, other: "Host", end: str, port: int, possible: bool) -> None:
        rule = ["INPUT", "-s", other.address, "-p", "tcp", end, port, "-j", "DROP"]
        run([*self.enter, _IPTABLES, "-D" if possible else "-A", *rule])

    def close(self):
        # With the namespace it would go a little later.
        ip("link", "delete", self._port)
        self._holder.kill()
        self._holder.communicate()


class NetworkNode(HostNode):
    """A node that is alone on a host of the network."""

    def __init__(self, settings, folder, host, options=None):
        self.at = host
        super().__init__(settings, folder, host.address, {
            "cluster-secret": "of-this-test",
            "protected-mode": "no",
            **(options or {}),
        })

    def hear(self, others, possible=True):
        for other in others:
            other.at.reach(self.at, possible)

    def tell(self, others, possible=True):
        for other in others:
            self.at.reach(other.at, possible)

    def command(self):
        return [*self.at.enter, *super().command()]

    def release(self):
        super().release()
        self.at.close()
