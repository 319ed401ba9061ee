"""Runs a command as process 1 on an image's file system, in namespaces of its own.

The root is read-only, and the process has no capabilities. Resource limits and seccomp profiles
are not applied. The process namespace lies inside a Sandbox, so the container ends with the test.
"""

import contextlib
import dataclasses
import os
import shlex
import signal
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import BinaryIO

from harness import EMPTY_ENV, NO_METADATA
from harness.network import Host
from harness.process import children_of
from harness.roots import Sandbox
from harness.waits import wait_until
from kube.image import Image

_DEVICES = ("/dev/null", "/dev/zero", "/dev/random", "/dev/urandom")


@dataclasses.dataclass(frozen=True)
class Mount:
    source: Path
    target: str
    read_only: bool


@dataclasses.dataclass(frozen=True)
class Launch:
    """A container's specification with all references resolved."""

    image: Image
    hostname: str
    command: list[str]
    environment: dict[str, str]
    user: int
    group: int
    mounts: list[Mount]


def _mount_table(launch: Launch, root: Path) -> str:
    """The text of an fstab. Creates the mount points in the image, as a runtime does."""
    rows = [(launch.image.root, root, "none", "bind,ro")]
    for mount in [*launch.mounts, *(Mount(Path(name), name, False) for name in _DEVICES)]:
        inside = mount.target.lstrip("/")
        point = launch.image.root / inside
        (point if mount.source.is_dir() else point.parent).mkdir(parents=True, exist_ok=True)
        point.touch()
        rows.append((mount.source, root / inside, "none", "bind,ro" if mount.read_only else "bind"))
    (launch.image.root / "proc").mkdir(exist_ok=True)
    rows.append((Path("proc"), root / "proc", "proc", "defaults"))
    lines = (" ".join(str(field).replace(" ", r"\040") for field in row) for row in rows)
    return "\n".join(lines) + "\n"


class Container:
    """Starts at once. Its output is appended to the file `log` in `folder`."""

    def __init__(self, launch: Launch, sandbox: Sandbox, host: Host, folder: Path) -> None:
        self._launch = launch
        self._identity = [f"--setuid={launch.user}", f"--setgid={launch.group}"]
        root = folder / "root"
        root.mkdir(parents=True, exist_ok=True)
        (folder / "fstab").write_text(_mount_table(launch, root))
        variables = [f"{name}={value}" for name, value in launch.environment.items()]
        start = [*EMPTY_ENV, *variables, "/usr/bin/setpriv", "--no-new-privs", "/usr/bin/unshare",
                 f"--root={root}", f"--wd={launch.image.config['WorkingDir']}", *self._identity,
                 *launch.command]
        script = (f"echo {launch.hostname} >/proc/sys/kernel/hostname\n"
                  f"mount --all --fstab {shlex.quote(str(folder / 'fstab'))}\n"
                  f"exec {shlex.join(start)}")
        words = [*host.enter, "unshare", "--mount", "--uts", "--pid", "--fork", "sh", "-ec", script]
        with open(folder / "log", "ab") as log:
            self._outer = subprocess.Popen(sandbox.command(f"exec {shlex.join(words)}"),
                                           stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self._pid = 0
        wait_until(lambda: self.exit_code() is not None or self._find_process(), 10,
                   f"{launch.hostname} starts")

    def _find_process(self) -> bool:
        """True once the grandchild of the outer process has entered the image's root."""
        try:
            (unshare,) = children_of(self._outer.pid)
            (self._pid,) = children_of(unshare)
            return os.readlink(f"/proc/{self._pid}/root") != "/"
        except (OSError, ValueError):  # One of the processes has not started, or has ended.
            return False

    def source_of(self, target: str) -> Path:
        """The folder that is mounted at `target`."""
        (source,) = (mount.source for mount in self._launch.mounts if mount.target == target)
        return source

    def exit_code(self) -> int | None:
        return self._outer.poll()

    def wait(self, seconds: float) -> int:
        """Returns the exit code. Raises subprocess.TimeoutExpired if the container still runs."""
        return self._outer.wait(seconds)

    def signal(self, number: signal.Signals) -> None:
        if self.exit_code() is None:
            with contextlib.suppress(ProcessLookupError):
                os.kill(self._pid, number)

    def kill(self) -> int:
        """Returns the exit code."""
        self.signal(signal.SIGKILL)
        return self._outer.wait()

    def spawn(
        self, command: Sequence[str], log: BinaryIO | None = None, stdin: int = subprocess.DEVNULL
    ) -> subprocess.Popen[bytes]:
        """Starts another process in the container. Without `log`, its outputs are pipes."""
        if self.exit_code() is not None:
            raise ProcessLookupError(f"the container of {self._launch.hostname} has ended")
        enter = ["/usr/bin/setpriv", "--no-new-privs", "/usr/bin/nsenter", f"--target={self._pid}",
                 "--mount", "--uts", "--pid", "--net", "--root", "--wd", *self._identity]
        return subprocess.Popen([*enter, *command], env=self._launch.environment | NO_METADATA,
                                stdin=stdin, stdout=log or subprocess.PIPE,
                                stderr=log or subprocess.PIPE)
