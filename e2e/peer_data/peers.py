"""The peers that give reference data: where their programs are, and how to run one."""

import contextlib
import dataclasses
import os
import tempfile
from collections.abc import Iterator

from harness import settings
from harness.node import Node
from harness.valkey import FileNode


@dataclasses.dataclass(frozen=True)
class Peer:
    program: str  # The server's path once it is installed.
    advice: str  # How to install it. A test that lacks the peer skips with this text.


def _from_conda(package: str) -> Peer:
    program = os.path.join(settings.conda_folder(package), "bin", package.partition("=")[0])
    return Peer(program, f"{package} is missing: run e2e/install_valkey, which needs micromamba")


PEERS = {
    "valkey": _from_conda(settings.VALKEY_PACKAGE),
    "redis": _from_conda(settings.REDIS_PACKAGE),
    "debian_redis": Peer(
        "/usr/bin/redis-server", "Debian's Redis is missing: run apt-get install redis-server"
    ),
}


class _Sentinel(FileNode):
    def command(self) -> list[str]:
        return [*super().command(), "--sentinel"]


@contextlib.contextmanager
def running(
    program: str, options: dict[str, object] | None = None, sentinel: bool = False
) -> Iterator[Node]:
    """Runs an empty server on loopback, in a temporary folder."""
    with tempfile.TemporaryDirectory() as folder:
        peer = settings.Settings("redis", "", "", folder, redis_binary=os.path.abspath(program))
        node = (_Sentinel if sentinel else FileNode)(peer, folder, b"", options)
        try:
            node.start()
            yield node
        finally:
            node.release()
