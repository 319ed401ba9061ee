"""./up on clean Debian systems, and the README's commands for developers.

A stand-in for Bazel delivers the programs of the archive, because a real build takes too long.
"""

import glob
import os
import shutil
import unittest

from harness import dist, roots
from harness.clean_system import CleanSystem
from harness.installed import write_file
from harness.process import run
from harness.settings import ROOT
from harness.suite import E2eTest, slotmesh_only

LISTS = [
    path
    for folder in ("bazel/**", "e2e")
    for path in glob.glob(f"{folder}/*packages.txt", root_dir=ROOT, recursive=True)
]
BAZEL = f"""#!/bin/sh
echo "[1 / 2] bazel $*"
tar xf {dist.ARCHIVE}
mkdir -p bazel-bin/node bazel-bin/admin
ln -sf "$PWD"/slotmesh-*/bin/slotmesh-node bazel-bin/node
ln -sf "$PWD"/slotmesh-*/bin/slotmesh bazel-bin/admin
"""


class ReadmeTest(unittest.TestCase):
    def test_each_block_of_the_first_screen_has_a_test(self):
        """The tests are in this file, test_archive.py, test_debian_package.py and test_image.py."""
        self.assertEqual(
            list(dist.readme_commands()),
            ["From the sources", "The archive", "The Debian package", "The container image"],
        )


class _Up(CleanSystem):
    """The tests for one version of Debian."""

    pattern = dist.ARCHIVE

    def setUp(self):
        super().setUp()
        home = self.root.path(roots.HOME)
        for name in ("up", "bazel/binaries.sh", "bazel/install_packages", *LISTS):
            os.makedirs(os.path.dirname(f"{home}/{name}"), exist_ok=True)
            shutil.copy(f"{ROOT}/{name}", f"{home}/{name}")

    def test_apt_can_install_all_listed_packages(self):
        names = self.shell(f"bazel/install_packages --names {' '.join(LISTS)}").split()
        self.assertIn("bazel-bootstrap", names)
        self.root.run(f"apt-get install --simulate --no-install-recommends {' '.join(names)}")

    def test_a_ready_archive_replaces_the_build(self):
        refusal = self.shell("SLOTMESH_DIST=up ./up", check=False)
        self.assertIn("SLOTMESH_DIST must name a file", refusal)
        self.shell(f"cd bazel; SLOTMESH_DIST=../{os.path.basename(self.file)} ../up")
        self.assertEqual(run(["redis-cli", "-p", 7005, "ping"]), "PONG\n")
        self.shell("./up --down")
        self.assertIn("refused", run(["redis-cli", "-p", 7005, "ping"], check=False))


@slotmesh_only("slotmesh's script")
class Debian12UpTest(_Up, E2eTest):
    debian = 12

    def test_the_readme_builds_and_starts_a_cluster(self):
        write_file(self.root.path("/usr/local/bin/bazel"), BAZEL)
        self.root.run("chmod +x /usr/local/bin/bazel; echo bash >bazel/packages.txt")
        up, *clients = dist.readme_commands()["From the sources"]
        self.assertRegex(self.shell(up), r"(?s)takes about \d+ minutes.*\[1 / 2\].*build took")
        # The system has no redis-cli. This machine's is in the same network.
        self.assertEqual([run(["sh", "-c", line]) for line in clients], ["OK\n", "OK\n"])
        again = self.shell(up)
        self.assertNotIn("first build", again)
        self.assertEqual((again.count("redis-cli -c"), again.count("Stop it")), (1, 1))
        self.assertIn("7005", self.shell(f"{again.rpartition(': ')[2]}; slotmesh status"))
        self.shell("./up --down")


@slotmesh_only("slotmesh's script")
class Debian13UpTest(_Up, E2eTest):
    debian = 13
