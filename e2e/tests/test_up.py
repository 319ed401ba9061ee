"""./up on clean Debian systems.

A stand-in for Bazel delivers the programs of the archive. test_platforms.py has the real builds.
"""

import glob
import os
import shutil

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


class _Up(CleanSystem):
    """The tests for one version of Debian."""

    pattern = dist.ARCHIVE

    def setUp(self):
        super().setUp()
        home = self.root.path(roots.HOME)
        for name in ("up", "bazel/binaries.sh", "bazel/container/is_needed",
                     "bazel/install_packages", *LISTS):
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

    def test_it_builds_and_starts_a_cluster(self):
        write_file(self.root.path("/usr/local/bin/bazel"), BAZEL)
        self.root.run("chmod +x /usr/local/bin/bazel; echo bash >bazel/packages.txt")
        self.assertRegex(self.shell("./up"), r"(?s)about \d+ minutes.*\[1 / 2\].*build took")
        # The system has no redis-cli. This machine's is in the same network.
        for port in (7000, 27000):
            self.assertEqual(run(["redis-cli", "-c", "-p", port, "set", "a", 1]), "OK\n")
        again = self.shell("./up")
        self.assertNotIn("first build", again)
        self.assertEqual((again.count("redis-cli -c"), again.count("Stop it")), (1, 1))
        self.assertIn("7005", self.shell(f"{again.rpartition(': ')[2]}; slotmesh status"))
        self.shell("./up --down")


@slotmesh_only("slotmesh's script")
class Debian13UpTest(_Up, E2eTest):
    debian = 13
