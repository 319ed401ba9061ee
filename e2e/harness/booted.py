"""Throw-away Debian hosts whose process 1 is a real systemd.

A host has its own user namespace, whose root is an unprivileged user of this machine. The kernel
therefore denies it the clock, modules, devices and all global settings. Its files are in memory.
/sys is empty and read-only, and /proc/sys is read-only. The host shares only a few harmless devices
with this machine, and owns one cgroup, which close() removes.
"""

import contextlib
import errno
import os
import shlex
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness import EMPTY_ENV, ends, network, roots
from harness.process import Process, children_of, complete, die_with_parent, run
from harness.waits import NotYet, retry_unless, wait_until

_ROOT_ID = 0x6F000000  # On this machine. systemd reserves the range around it for containers.
_USER_NAMESPACE = ("unshare", "--user", "--mount", "--propagation=private")
_SECONDS = 30
_INSTALL = """
echo 'APT::Install-Recommends "false";' >/etc/apt/apt.conf
apt-get install -y systemd adduser debconf libssl3 libcurl4
systemctl mask getty.target timers.target
rm -rf /var/cache/apt/archives/*.deb /var/cache/apt/*.bin /var/lib/apt/lists/*
: >/etc/machine-id
: >/etc/resolv.conf
echo '127.0.0.1 localhost' >/etc/hosts
"""
_UNPACK = "mount -n -t tmpfs -o mode=755 root /mnt; tar -x -C /mnt"
_BOOT = """
cd /mnt
mount -n -t proc proc proc
mount -n -o bind,ro proc/sys proc/sys
mount -n -t tmpfs -o mode=755 sys sys
mkdir -p sys/fs/cgroup
mount -n -o remount,bind,ro sys
mount -n -t cgroup2 cgroup sys/fs/cgroup
mount -n -t tmpfs -o mode=755 dev dev
for name in null zero full random urandom tty; do
  touch dev/$name
  mount -n --bind /dev/$name dev/$name
done
ln -s pts/ptmx dev/ptmx
pivot_root . mnt
umount -n --lazy /mnt
mount -n --make-rshared /
container=test exec /lib/systemd/systemd
"""
_ENVIRONMENT = (*EMPTY_ENV, "PATH=/usr/sbin:/usr/bin")


def _own_cgroup() -> str:
    """This process's folder in the unified hierarchy. Skips the test unless it is writable."""
    mounts = run(["findmnt", "-nl", "-t", "cgroup2", "-o", "TARGET"], check=False).split()
    own = Path("/proc/self/cgroup").read_text("ascii").partition("0::")[2].strip()
    if not mounts or not os.access(mounts[0] + own, os.W_OK):
        raise unittest.SkipTest("no cgroup namespace can be made here: cgroup2 is not writable")
    return mounts[0] + own


def _in_cgroup(folder: str) -> list[str]:
    return ["sh", "-ec", 'echo $$ >"$0/cgroup.procs"; exec "$@"', folder]


def image(version: int, folder: str) -> str:
    """Writes a tar file of Debian with systemd and the package's dependencies. Returns its path."""
    base = roots.image(version)
    _own_cgroup()
    if refusal := run([*_USER_NAMESPACE, "true"], check=False):
        raise unittest.SkipTest(f"no user namespace can be made here: {refusal.strip()}")
    path = os.path.join(folder, "systemd.tar")
    with contextlib.closing(roots.start(base, os.path.join(folder, "root"))) as root:
        root.run(_INSTALL)
        run(["tar", "-cf", path, "--numeric-owner", "--exclude=./dev/*", "--exclude=./proc/*",
             "-C", root.path("/"), "."])
    return path


class BootedHost:
    """A host of harness.network that runs the system in `tar`. Its logs end up in `folder`."""

    def __init__(self, tar: str, folder: str, number: int) -> None:
        with contextlib.ExitStack() as stack:
            self._network = stack.enter_context(contextlib.closing(network.Host(number)))
            self.address = self._network.address
            self._folder = Path(folder, self.address)
            self._cgroup = tempfile.mkdtemp(prefix="slotmesh-test-", dir=_own_cgroup())
            stack.callback(wait_until, self._remove_cgroup, _SECONDS, "the cgroup is removed")
            os.chmod(self._cgroup, 0o755)
            for name in ("", "cgroup.procs", "cgroup.subtree_control", "cgroup.threads"):
                os.chown(os.path.join(self._cgroup, name), _ROOT_ID, _ROOT_ID)
            enter_disk = self._make_disk(tar, stack)
            # A change of the user clears the signal that die_with_parent has set.
            self._system = Process([
                *_in_cgroup(self._cgroup), *self._network.enter, *enter_disk,
                "setpriv", "--pdeathsig=KILL", "setsid",
                "unshare", "--mount", "--pid", "--ipc", "--uts", "--cgroup", "--kill-child",
                "sh", "-ec", _BOOT,
            ], str(self._folder))
            self._system.start()
            stack.callback(self._system.kill)
            self._await_boot()
            stack.callback(self._save_logs)
            self.close = stack.pop_all().close

    def _make_disk(self, tar: str, stack: contextlib.ExitStack) -> list[str]:
        """Starts a process that holds the files across reboots. Returns the words that join it."""
        holder = stack.enter_context(subprocess.Popen(
            [*_USER_NAMESPACE, "sh", "-c", "echo ready; exec cat"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, preexec_fn=die_with_parent))
        assert holder.stdout and holder.stdout.readline() == b"ready\n"
        for name in ("uid_map", "gid_map"):
            Path(f"/proc/{holder.pid}/{name}").write_text(f"0 {_ROOT_ID} 65536\n", "ascii")
        self._disk = f"/proc/{holder.pid}/root/mnt"
        enter = ["nsenter", f"--target={holder.pid}", "--user", "--mount", *_ENVIRONMENT]
        with open(tar, "rb") as file:
            complete([*enter, "sh", "-ec", _UNPACK], stdin=file).check_returncode()
        return enter

    def _await_boot(self) -> None:
        def booted() -> bool:
            try:
                (self._pid,) = children_of(self._system.pid)
                name = Path(f"/proc/{self._pid}/comm").read_text("ascii")
            except (OSError, ValueError) as error:
                raise NotYet("the sandbox has no process 1") from error
            # Until then, a command could still see the files of this machine.
            retry_unless(name == "systemd\n", name)
            return self.run("systemctl is-system-running", check=False) in ("running", "degraded")

        self._system.wait_ready(booted, _SECONDS, f"{self.address} has booted")

    def _remove_cgroup(self) -> bool:
        for folder, _, _ in os.walk(self._cgroup, topdown=False):
            try:
                os.rmdir(folder)
            except OSError as error:
                # A cgroup is busy until its last process has ended.
                retry_unless(error.errno != errno.EBUSY, error)
                raise
        return True

    def _save_logs(self) -> None:
        if self._system.is_running():
            (self._folder / "journal.log").write_text(self.run("journalctl"), "utf-8")
        for log in self.path("/var/log/slotmesh").glob("*.log"):
            (self._folder / log.name).write_bytes(log.read_bytes())
        ends.scan_folder(str(self._folder))

    def reboot(self) -> None:
        """Lets systemd stop all units, and boots again from the same files."""
        os.kill(self._pid, signal.SIGRTMIN + 5)  # systemd starts reboot.target.
        self._system.wait(_SECONDS)
        self._system.start()
        self._await_boot()

    def path(self, inside: str) -> Path:
        """The path by which this process reads a file of the host."""
        return Path(self._disk + inside)

    def command(self, script: str, user: str = "root") -> list[str]:
        """The words that run a shell script on the host, in the user's home folder."""
        return [
            *_in_cgroup(f"{self._cgroup}/init.scope"), *self._network.enter,
            "nsenter", f"--target={self._pid}", "--user", "--mount", "--pid", "--ipc", "--uts",
            "--cgroup", *_ENVIRONMENT, "DEBIAN_FRONTEND=noninteractive",
            "setpriv", f"--reuid={user}", f"--regid={user}", "--clear-groups",
            "bash", "-ec", f"export HOME=~{user}; cd; {script}",
        ]

    def run(self, script: str, user: str = "root", check: bool = True) -> str:
        return run(self.command(script, user), check=check, stdin="").strip()

    def feed(self, script: str, source: str | Path) -> str:
        """Runs a script as root with a file in a pipe, as `ssh HOST SCRIPT < SOURCE` does."""
        return run(["sh", "-c", f'cat {shlex.quote(str(source))} | "$@"', "sh",
                    *self.command(script)])
