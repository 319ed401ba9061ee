"""Clean Debian systems for the tests of installation.

mmdebstrap builds each system once, from the mirrors in this machine's apt configuration. A test
unpacks it into memory, in mount and process namespaces of its own. No folder of this machine is
mounted there, except a cache on request. The kernel discards the files and the processes when the
test closes the sandbox.
"""

import fcntl
import hashlib
import os
import shutil
import subprocess
import unittest

from harness import EMPTY_ENV
from harness.process import children_of, die_with_parent, run

SUITES = {12: "bookworm", 13: "trixie"}
HOME = "/user"  # The home folder of each system's ordinary user, who is named `user`.
_CACHE = os.path.join(
    os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"), "slotmesh-roots"
)
# The system keeps apt's lists and these downloads, so that apt later needs no network.
_OPTIONS = (
    "--variant=apt",
    "--mode=root",
    "--skip=cleanup/apt",
    '--customize-hook=chroot "$1" apt-get install -y --download-only adduser debconf libssl3'
    " libcurl4 systemd",
    f'--customize-hook=echo "user:x:1000:1000::{HOME}:/bin/sh" >>"$1/etc/passwd"',
    '--customize-hook=echo "user:x:1000:" >>"$1/etc/group"',
    f'--customize-hook=install -d -o 1000 -g 1000 "$1{HOME}"',
)
_UNSHARE = ("unshare", "--mount", "--propagation=private", "--pid", "--fork", "--kill-child")
# Process 1 waits, so that it collects the daemons that exit.
_PROCESS_1 = "echo ready; while :; do sleep 3600 & wait; done"
_UNPACK = """
mount -t tmpfs -o mode=755 root "$2"
tar -xf "$3" -C "$2"
mount -t proc proc "$2/proc"
mount -t devpts terminals "$2/dev/pts"
"""
_ENTER = 'exec chroot "$2" sh -c "$1"'
_MOUNT_CACHE = f"""
install -d -o 1000 -g 1000 "$4" "$2{HOME}/.cache" "$2{HOME}/.cache/slotmesh-bazel"
mount --bind "$4" "$2{HOME}/.cache/slotmesh-bazel"
"""

# The packages are only unpacked, because their scripts would need an emulator.
_ARM64_OPTIONS = (
    "--variant=extract",
    "--mode=root",
    "--architectures=arm64,amd64",
    "--include=base-files,bash,coreutils,dash,gzip,sed,tar,qemu-user-static:amd64",
)
# From Linux 6.7 on, a user namespace has its own table of interpreters. Earlier kernels refuse the
# mount. Neither changes the machine's table.
_UNSHARE_USER = "unshare --map-root-user --mount"
_MOUNT_INTERPRETERS = "mount -t binfmt_misc interpreters /mnt"
_ENTER_EMULATED = f"""
mkdir "$2{HOME}"
exec {_UNSHARE_USER} sh -ec '
  {_MOUNT_INTERPRETERS}
  sed "s|:/usr|:$2/usr|" "$2/usr/lib/binfmt.d/qemu-aarch64.conf" >/mnt/register
  {_ENTER}' boot "$@"
"""


def require(*programs):
    """Skips the test unless this process can create namespaces and finds `programs`."""
    if os.geteuid() != 0:
        raise unittest.SkipTest("mount and process namespaces need root")
    for program in programs:
        if not shutil.which(program):
            raise unittest.SkipTest(f"{program} is missing: ./test --stage deploy installs it")
    if refusal := run([*_UNSHARE, "--mount-proc", "true"], check=False):
        raise unittest.SkipTest(f"no namespaces can be made here: {refusal.strip()}")


def _mirror(label: str) -> str:
    found = run(["apt-get", "indextargets", "--format", "$(REPO_URI)", f"Label: {label}"]).split()
    if not found:
        raise unittest.SkipTest(f"apt knows no {label} mirror here: run apt-get update")
    return found[0]


def image(version, options=_OPTIONS):
    """The path of a tar file with Debian `version`. The first call needs the network."""
    require("mmdebstrap")
    suite = SUITES[version]
    # Debian 12 has Clang 22 only among its security updates.
    suites = {"Debian": suite, "Debian-Security": f"{suite}-security"}
    key = hashlib.sha256(repr((options, suites)).encode()).hexdigest()[:8]
    path = os.path.join(_CACHE, f"{suite}-{key}.tar")
    os.makedirs(_CACHE, exist_ok=True)
    with open(f"{path}.lock", "w", encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not os.path.exists(path):
            sources = [f"deb {_mirror(label)} {name} main" for label, name in suites.items()]
            run([*_UNSHARE, "--mount-proc", "mmdebstrap", *options, "--format=tar",
                 suite, f"{path}.new", *sources])
            os.rename(f"{path}.new", path)
    return path


class Sandbox:
    """Mount and process namespaces that the shell script `boot` prepares.

    The script ends by running its first argument as a script. The sandbox shares the caller's
    network. Commands start in the folder `home`.
    """

    def __init__(self, home, boot, *arguments):
        self._home = home
        self._holder = subprocess.Popen(
            [*_UNSHARE, "sh", "-ec", boot, "boot", _PROCESS_1, *arguments],
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            preexec_fn=die_with_parent,
        )
        line = self._holder.stdout.readline()
        if line != b"ready\n":
            self.close()
            raise AssertionError(f"the sandbox did not start: {line!r}")
        (self._pid,) = children_of(self._holder.pid)

    def close(self):
        self._holder.kill()
        self._holder.communicate()

    def path(self, inside):
        """The path by which this process reaches a file of the sandbox."""
        return f"/proc/{self._pid}/root{inside}"

    def command(self, script, user="root"):
        """The words that run a shell script in the sandbox."""
        return [
            "nsenter", f"--target={self._pid}", "--mount", "--pid", "--root", "--wd",
            *EMPTY_ENV, "PATH=/usr/local/bin:/usr/sbin:/usr/bin",
            f"HOME={self._home}", "DEBIAN_FRONTEND=noninteractive",
            "setpriv", f"--reuid={user}", f"--regid={user}", "--clear-groups",
            "bash", "-ec", f"cd; {script}",
        ]

    def run(self, script, user="root", check=True, timeout=120):
        return run(self.command(script, user), timeout, check=check, stdin="").strip()


class _EmulatedSandbox(Sandbox):
    def command(self, script, user="root"):
        assert user == "root", "the user namespace has only one user"
        return [
            "nsenter", f"--target={self._pid}", "--user", "--preserve-credentials", "--mount",
            "--pid", "--root", "--wd", *EMPTY_ENV, "PATH=/usr/local/bin:/usr/bin:/bin",
            f"HOME={self._home}", "bash", "-ec", f"cd; {script}",
        ]


def start(tar, folder, keep_builds=False):
    """A Sandbox whose root is a copy of `tar`. `keep_builds` gives Bazel a lasting cache there."""
    os.makedirs(folder)
    boot = _UNPACK + (_MOUNT_CACHE if keep_builds else "") + _ENTER
    return Sandbox(HOME, boot, folder, tar, f"{tar}.builds")


def start_arm64(folder: str) -> Sandbox:
    """A Sandbox with a minimal Debian 12 for arm64, whose programs run under qemu-user."""
    require()
    if refusal := run(f"{_UNSHARE_USER} {_MOUNT_INTERPRETERS}".split(), check=False):
        raise unittest.SkipTest(f"no binfmt_misc namespace can be made here: {refusal.strip()}")
    os.makedirs(folder)
    return _EmulatedSandbox(HOME, _UNPACK + _ENTER_EMULATED, folder, image(12, _ARM64_OPTIONS))
