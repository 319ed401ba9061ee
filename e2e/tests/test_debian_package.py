"""The Debian package on clean systems: install, start, upgrade, remove and purge.

The systems do not run systemd. The tests run the units' own command lines, and a stand-in for
systemctl records what the package asks of systemd.
"""

import dataclasses
import fcntl
import os
import shutil
import unittest

from harness import dist, network, roots
from harness.installed import read_file, write_file
from harness.process import Process, run
from harness.resp import Connection
from harness.suite import E2eTest, slotmesh_only
from harness.waits import wait_until
from tests.test_packages import DEBIAN_UNIT, OWN_UNIT, unit_settings

UNITS = "/usr/lib/systemd/system"
SYSTEMCTL = """#!/bin/sh
echo "$*" >>/tmp/systemctl
case "$*" in *is-enabled*) echo enabled ;; esac
"""


@slotmesh_only("slotmesh's package")
class PackageChecksTest(E2eTest):
    @unittest.skipUnless(shutil.which("lintian"), "lintian is not installed")
    def test_lintian_reports_no_error_and_no_warning(self):
        run(["lintian", "--fail-on", "error,warning", dist.built(self, dist.DEB)])

    def test_our_unit_has_the_restrictions_of_debians_redis(self):
        ours, theirs = unit_settings(OWN_UNIT), unit_settings(DEBIAN_UNIT)
        restrictions = {key: value for key, value in theirs.items()
                        if key.startswith(("Private", "Protect", "Restrict", "No", "Memory"))}
        self.assertIn("ProtectSystem", restrictions)
        restrictions.pop("PrivateUsers", None)  # The unit gives the reason.
        self.assertEqual({key: ours.get(key) for key in restrictions}, restrictions)

    @unittest.skipUnless(shutil.which("systemd-analyze"), "systemd is not installed")
    def test_systemd_accepts_the_template_unit(self):
        run(["dpkg-deb", "--extract", dist.built(self, dist.DEB), self.folder])
        text = read_file(f"{self.folder}{UNITS}/slotmesh@.service")
        unit = self.path("slotmesh@7000.service")
        write_file(unit, text.replace("=/usr/", f"={self.folder}/usr/"))
        self.assertNotIn("slotmesh", run(["systemd-analyze", "verify", unit]))


class _Package:
    """The tests for one version of Debian."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.image = roots.image(cls.debian)
        cls.deb = dist.built(cls, dist.DEB)
        network.join()

    def setUp(self):
        self.root = roots.start(self.image, self.path(self._testMethodName))
        self.addCleanup(self.root.close)
        shutil.copy(self.deb, self.root.path(roots.HOME))
        # The system has downloaded the dependencies, but not what they recommend.
        write_file(self.root.path("/etc/apt/apt.conf"), 'APT::Install-Recommends "false";\n')
        write_file(self.root.path("/usr/bin/systemctl"), SYSTEMCTL)
        self.root.run("chmod +x /usr/bin/systemctl; mkdir -p /run/systemd/system")

    def previous_package(self):
        """A package with an earlier time. It has the program of --old-node-binary, if given."""
        folder = os.path.join(os.path.dirname(os.path.dirname(self.deb)), "previous")
        settings = dataclasses.replace(
            self.settings, node_binary=self.settings.old_node_binary or self.settings.node_binary
        )
        with open(f"{folder}.lock", "w", encoding="ascii") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not os.path.exists(folder):
                dist.package(settings, folder, "deb", environment=["SOURCE_DATE_EPOCH=1000000000"])
        return dist.find(folder, dist.DEB)

    def requests(self):
        """What systemctl was asked since the last call."""
        return self.root.run("touch /tmp/systemctl; cat /tmp/systemctl; rm /tmp/systemctl")

    def start(self, name="slotmesh-node", port=6379):
        """Does what systemd does for the unit, without the unit's restrictions."""
        unit = unit_settings(self.root.path(f"{UNITS}/{name}.service"))
        unit = {key: value.replace("%i", str(port)) for key, value in unit.items()}
        user = unit["User"]
        self.root.run(f"install -d -m 750 -o {user} -g {user} /var/lib/{unit['StateDirectory']}")
        script = f"umask {unit['UMask']}; cd {unit['WorkingDirectory']}; "
        script += f"{unit.get('ExecStartPre', 'true')}; exec {unit['ExecStart']}"
        node = Process(self.root.command(script, user), self.folder, f"{port}.log")
        node.start()
        self.addCleanup(node.kill)
        node.wait_ready(lambda: self.call(port, "PING"), 20, f"the node on {port} answers")
        return node

    def stop(self, node):
        self.root.run("kill $(grep -lx slotmesh-node /proc/[0-9]*/comm | cut -d/ -f3)")
        wait_until(lambda: not node.is_running(), 20, "the node has exited")
        self.assertEqual(node.exit_code(), 0)

    def call(self, port, *command):
        with Connection(port) as connection:
            return connection.call(*command)

    def test_upgrade_and_removal_keep_data_and_settings(self):
        shutil.copy(self.previous_package(), self.root.path("/tmp/previous.deb"))
        self.root.run("apt-get install -y /tmp/previous.deb")
        node = self.start()
        self.call(6379, "SET", "key", "value")
        self.call(6379, "CONFIG", "SET", "maxmemory", 123456789)
        self.call(6379, "CONFIG", "REWRITE")
        self.requests()

        self.assertIn("1 upgraded", self.root.run(f"apt-get install -y ./{dist.DEB}"))
        self.assertNotRegex(self.requests(), "stop|restart")
        self.stop(node)
        self.root.run("apt-get remove -y slotmesh; test ! -e /usr/lib/slotmesh")
        self.assertRegex(self.requests(), r"stop slotmesh-node\.service slotmesh@\*\.service")

        self.root.run(f"apt-get install -y ./{dist.DEB}")
        node = self.start()
        self.assertEqual(self.call(6379, "GET", "key"), b"value")
        self.assertEqual(self.call(6379, "CONFIG", "GET", "maxmemory")[1], b"123456789")
        self.stop(node)
        self.assertIn("remains in /var/lib/slotmesh", self.root.run("apt-get purge -y slotmesh"))
        self.assertEqual(self.root.run("find /etc /usr /var/log -name '*slotmesh*'"), "")
        self.assertEqual(self.root.run("ls /var/lib/slotmesh"), "dump.rdb")

    def test_the_readme_installs_a_service_and_a_purge_asks_about_its_data(self):
        install, *others = dist.readme_commands()["The Debian package"]
        self.root.run(install)
        self.assertRegex(self.requests(), r"start slotmesh-node\.service")
        node = self.start()
        self.assertEqual([self.root.run(line) for line in others], ["OK"])
        self.stop(node)
        for path in ("/etc/slotmesh", "/var/lib/slotmesh", "/var/log/slotmesh"):
            self.assertIn("Permission denied", self.root.run(f"ls {path}", "user", check=False))
        self.assertEqual(self.root.run("dpkg --verify slotmesh"), "")
        purge = "echo yes | DEBIAN_FRONTEND=teletype script -qec 'dpkg --purge slotmesh' /dev/null"
        self.assertIn("Delete the data of slotmesh?", self.root.run(purge))
        self.root.run("test ! -e /var/lib/slotmesh")

    def test_three_nodes_of_the_template_unit_form_a_cluster(self):
        self.root.run(f"apt-get install -y ./{dist.DEB}")
        nodes = [self.start("slotmesh@", port) for port in (7000, 7001, 7002)]
        self.root.run("slotmesh create 127.0.0.1:7000 127.0.0.1:7001 127.0.0.1:7002", "user")
        wait_until(lambda: self.call(7000, "SET", "b", "in slot 3300"), 10, "a write")
        self.call(7000, "CONFIG", "SET", "maxmemory", 123456789)
        self.call(7000, "CONFIG", "REWRITE")
        self.stop(nodes[0])
        wait_until(lambda: not any(node.is_running() for node in nodes), 20, "all have exited")
        for port in (7000, 7001, 7002):
            self.start("slotmesh@", port)
        self.assertEqual(wait_until(lambda: self.call(7000, "GET", "b"), 20, "a read"),
                         b"in slot 3300")
        limits = [self.call(port, "CONFIG", "GET", "maxmemory")[1] for port in (7000, 7001)]
        self.assertEqual(limits, [b"123456789", b"0"])
        logs = self.root.run("ls $(grep -o '^/[^ ]*' /etc/logrotate.d/slotmesh)")
        self.assertEqual(len(logs.split()), 3)


@slotmesh_only("slotmesh's package")
class Debian12PackageTest(_Package, E2eTest):
    debian = 12


@slotmesh_only("slotmesh's package")
class Debian13PackageTest(_Package, E2eTest):
    debian = 13
