"""What a run was asked for: which server, where its programs are. e2e/run sets it for the tests."""

import dataclasses
import os

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.realpath(__file__))))
E2E = os.path.join(ROOT, "e2e")
_NODE_PLACES = ("bazel-bin/node/slotmesh-node", "bazel-bin/node/app/slotmesh-node")
_CLI_PLACES = ("bazel-bin/admin/slotmesh", "bazel-bin/admin/cli/slotmesh")


def conda_folder(package):
    """Where harness.conda installs a package of conda-forge, given as "name=version"."""
    cache = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
    return os.path.join(cache, "slotmesh-peers", package.replace("=", "-"))


# The peer of the differential test, as conda-forge names it; e2e/install_valkey puts it here.
VALKEY_PACKAGE = "valkey-server=9.1.0"
VALKEY_FOLDER = conda_folder(VALKEY_PACKAGE)
# The newer Redis that benchmarks and e2e/peer_data use. e2e/install_valkey installs it too.
REDIS_PACKAGE = "redis-server=8.8.0"
RCLONE_PACKAGE = "rclone=1.73.3"  # The S3 server of the tests of backups.
SEAWEED_PACKAGE = "seaweedfs=4.18"  # A second one, for the stage faults.
# An application of search. The cluster client of redis-py 7.1 cannot route its FT._LIST.
REDISVL_PACKAGE = "redisvl=0.16.0+redis-py=6.4.0"


@dataclasses.dataclass(frozen=True)
class Settings:
    """`kind` is "slotmesh" or "redis": the tests run against Debian's Redis to prove themselves."""

    kind: str
    node_binary: str
    cli_binary: str
    logs: str  # Folder for the servers' folders.
    old_node_binary: str = ""  # Of an earlier release, for tests that upgrade a cluster.
    redis_binary: str = "redis-server"
    io_threads: int = 1  # Of each slotmesh node whose test does not set the directive.


def rounds(few, nightly):
    """How often a test that counts repeats: e2e/run --nightly asks for the full number."""
    return nightly if os.environ.get("SLOTMESH_E2E_NIGHTLY") else few


def _first_existing(places):
    paths = [os.path.join(ROOT, place) for place in places]
    return next((path for path in paths if os.path.exists(path)), paths[0])


def from_environment():
    """The settings of this process, with the build's outputs as defaults."""
    return Settings(
        kind=os.environ.get("SLOTMESH_E2E_KIND", "slotmesh"),
        node_binary=os.environ.get("SLOTMESH_E2E_NODE") or _first_existing(_NODE_PLACES),
        cli_binary=os.environ.get("SLOTMESH_E2E_CLI") or _first_existing(_CLI_PLACES),
        logs=os.environ.get("SLOTMESH_E2E_LOGS", ""),
        old_node_binary=os.environ.get("SLOTMESH_E2E_OLD_NODE", ""),
        io_threads=int(os.environ.get("SLOTMESH_E2E_IO_THREADS", "1")),
    )


def valkey_binary():
    """Valkey's server, None if it is not installed."""
    path = os.path.join(VALKEY_FOLDER, "bin", "valkey-server")
    return path if os.path.exists(path) else None
