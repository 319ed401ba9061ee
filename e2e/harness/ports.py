"""Free ports for a node, kept from other test processes: client port P, bus P+10000, single port
P+20000, HTTP P+30000.

P is below 2768, so that the HTTP port stays below the kernel's range for outgoing connections
(32768 by default): otherwise any client on the machine may sit on it by chance.
"""

import fcntl
import itertools
import os
import random
import socket
import tempfile

from harness.waits import wait_until

_FIRST = 1120
_LAST = 2760
# Of clusters whose files name their addresses: nobody else gets them from here.
FIXED = range(1100, _FIRST)
_FIXED_SECONDS = 600  # As long as another run of the same test may take.
SINGLE_PORT_OFFSET = 20000
_MACHINE_HTTP_OFFSET = 5000  # Of the nodes that `slotmesh machine up` starts.
_OFFSETS = (0, _MACHINE_HTTP_OFFSET, 10000, SINGLE_PORT_OFFSET, 30000)
# A node's folder is named after its port. A process uses every port before it repeats one, so that
# a new node does not find the files of an earlier test.
_COUNT = _LAST + 1 - _FIRST
_CANDIDATES = itertools.cycle(random.sample(range(_FIRST, _LAST + 1), _COUNT))


class PortLease:
    """One client port with its companions; held until release() or the end of the process."""

    def __init__(self, port, lock):
        self.port = port
        self._lock = lock

    def release(self):
        if self._lock is not None:
            os.close(self._lock)
            self._lock = None


def lease_port():
    """A PortLease whose ports nobody listens on."""
    for port in itertools.islice(_CANDIDATES, _COUNT):
        lease = _try_lease(port)
        if lease:
            return lease
    raise RuntimeError("no free port for a node")


def lease_ports(count: int) -> list[PortLease]:
    """Leases of `count` consecutive ports, as `slotmesh dev up` needs them."""
    for first in itertools.islice(_CANDIDATES, _COUNT):
        ports = range(first, min(first + count, _LAST + 1))
        leases = list(itertools.takewhile(bool, map(_try_lease, ports)))
        if len(leases) == count:
            return leases
        for lease in leases:
            lease.release()
    raise RuntimeError(f"no {count} free ports in a row")


def lease_fixed_port(port):
    """A PortLease of this one of FIXED, as soon as it is free."""
    return wait_until(lambda: _try_lease(port), _FIXED_SECONDS, f"port {port} is free", pause=0.1)


def _try_lease(port):
    folder = os.path.join(tempfile.gettempdir(), f"slotmesh-e2e-ports-{os.getuid()}")
    os.makedirs(folder, exist_ok=True)
    lock = os.open(f"{folder}/{port}", os.O_CREAT | os.O_RDWR | os.O_CLOEXEC, 0o600)
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError:
        os.close(lock)
        return None
    if all(_is_free(port + offset) for offset in _OFFSETS):
        return PortLease(port, lock)
    os.close(lock)
    return None


def _is_free(port):
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind(("127.0.0.1", port))
            return True
        except OSError:
            return False
