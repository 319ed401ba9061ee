"""The files that ./package builds, and the manual's commands that install them."""

import fcntl
import glob
import os
import platform
import unittest

from harness.installed import read_file
from harness.process import run
from harness.settings import ROOT

ARCHIVE = "slotmesh-*-x86_64.tar.gz"
DEB = "slotmesh_*_amd64.deb"
IMAGE = "slotmesh-*-image.tar"


def package(settings, output, *kinds, environment=(), check=True):
    """Runs ./package on the programs under test. Returns what it prints."""
    return run(["env", *environment, os.path.join(ROOT, "package"), *kinds, "--output", output,
                "--node-binary", settings.node_binary, "--cli-binary", settings.cli_binary],
               check=check)


def find(folder, pattern):
    (path,) = glob.glob(os.path.join(glob.escape(folder), pattern))
    return path


def built(test, pattern):
    """The path of one file. The first test class that asks builds the files for the whole run."""
    if pattern != IMAGE and platform.freedesktop_os_release().get("VERSION_ID") != "12":
        raise unittest.SkipTest("the archive and the package are portable only from Debian 12")
    folder = os.path.join(os.path.dirname(test.settings.logs) or test.folder, "dist")
    with open(f"{folder}.lock", "w", encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not os.path.exists(os.path.join(folder, "SHA256SUMS")):
            package(test.settings, folder)
    return find(folder, pattern)


def manual_commands(heading: str) -> str:
    """The first block of commands under `heading` on the page about installing."""
    page = read_file(os.path.join(ROOT, "docs/operating/installing.md"))
    return page.split(f"# {heading}\n")[1].split("```\n")[1]
