"""A node in the place of a distribution's Redis or Valkey: units, the init script, logrotate."""

import glob
import gzip
import os
import re
import shutil
import signal
import socket
import unittest

from harness.installed import InstalledNode, link_as, read_file, write_file
from harness.process import run
from harness.settings import ROOT
from harness.suite import E2eTest, cases, expand_cases, slotmesh_only
from harness.waits import PATIENCE, wait_until
from tests.test_service import FILTER

OWN_UNIT = os.path.join(ROOT, "node", "slotmesh-node.service")
DEBIAN_UNIT = "/lib/systemd/system/redis-server.service"
DEBIAN_LOGROTATE = "/etc/logrotate.d/redis-server"


def unit_settings(path):
    return dict(re.findall(r"^(\w+)=(.*)$", read_file(path), re.MULTILINE))


def exec_start(unit):
    """The program's name, and the arguments that follow the configuration file."""
    others = {
        "debian_valkey": "valkey-server valkey.conf --supervised systemd --daemonize no",
        "fedora_redis": "redis-server redis.conf --supervised systemd",
        "fedora_valkey": "valkey-server valkey.conf --daemonize no --supervised systemd",
    }
    files = {"debian_redis": DEBIAN_UNIT, "own": OWN_UNIT}
    program, _, *arguments = (others.get(unit) or unit_settings(files[unit])["ExecStart"]).split()
    return os.path.basename(program), arguments


@slotmesh_only("slotmesh-node under other names")
@expand_cases
class PackagesTest(E2eTest):
    def node(self, program="redis-server"):
        node = InstalledNode(self.settings, self.path(self._testMethodName), program)
        self.addCleanup(node.release)
        return node

    def started(self, *lines):
        node = self.node()
        node.words.append(node.configure(f"logfile {node.log_file}", *lines))
        node.start()
        return node

    def notify_socket(self, node):
        """Returns a function that waits for a message of sd_notify."""
        name = f"slotmesh-test-{os.getpid()}-{node.port}"
        listener = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.addCleanup(listener.close)
        listener.bind(f"\0{name}")
        listener.settimeout(5 * PATIENCE)
        node.environment = {**os.environ, "NOTIFY_SOCKET": f"@{name}"}

        def await_message(message):
            while listener.recv(200) != message:
                pass

        return await_message

    @cases("debian_redis", "debian_valkey", "fedora_redis", "fedora_valkey", "own")
    def test_a_unit_starts_and_stops_it_without_loss(self, unit):
        program, arguments = exec_start(unit)
        node = self.node(program)
        config = node.configure("daemonize yes", f"logfile {node.log_file}")
        node.words = [FILTER, node.program, config, *arguments]
        await_message = self.notify_socket(node)
        for count in (1, 2):
            node.start(loaded=False)
            await_message(b"READY=1")
            self.assertEqual(node.call("INCR", "starts"), count)
            self.assertEqual(read_file(node.pid_file), f"{node.process.pid}\n")
            if unit == "fedora_redis":  # Its ExecStop; the other units send SIGTERM.
                node.expect_exit(0)
                self.assertEqual(run(["redis-cli", "-p", node.port, "shutdown"]), "")
                wait_until(lambda: not node.is_running(), 5, "the node has exited")
            self.assertEqual(node.stop(), 0)
            await_message(b"STOPPING=1")
            self.assertFalse(os.path.exists(node.pid_file))

    def test_our_unit_is_unprivileged_and_waits_for_the_last_save(self):
        unit = unit_settings(OWN_UNIT)
        self.assertEqual(unit["User"], "slotmesh")
        self.assertEqual(unit["TimeoutStopSec"], "infinity")
        self.assertEqual(unit["TimeoutStartSec"], "infinity")

    def test_our_unit_restarts_until_the_nodes_address_exists(self):
        unit = unit_settings(OWN_UNIT)
        self.assertEqual((unit["Restart"], unit["StartLimitIntervalSec"]), ("on-failure", "0"))

    @unittest.skipUnless(shutil.which("systemd-analyze"), "systemd is not installed")
    def test_systemd_accepts_and_enables_our_unit(self):
        root = self.path("root")
        units = os.path.join(root, "etc", "systemd", "system")
        os.makedirs(units)
        program = os.path.abspath(self.settings.node_binary)
        text = read_file(OWN_UNIT).replace("/usr/bin/slotmesh-node", program)
        unit = write_file(os.path.join(units, "slotmesh-node.service"), text)
        self.assertNotIn("slotmesh", run(["systemd-analyze", "verify", unit]))
        run(["systemctl", f"--root={root}", "enable", "slotmesh-node"])
        self.assertEqual(os.listdir(f"{units}/multi-user.target.wants"), ["slotmesh-node.service"])

    def test_debians_init_script_finds_the_daemon(self):
        node = self.node()
        config = node.configure("daemonize yes", f"logfile {node.log_file}")
        tool = ["/sbin/start-stop-daemon", "--pidfile", node.pid_file, "--exec", node.program]
        self.addCleanup(run, [*tool, "--stop", "--oknodo", "--signal", "KILL"], check=False)
        for count in (1, 2):
            write_file(node.pid_file, "")
            run([*tool, "--start", "--", config])
            self.assertEqual(wait_until(lambda: node.call("INCR", "starts"), 20, "serves"), count)
            run([*tool, "--status"])
            program = f"/proc/{int(read_file(node.pid_file))}/exe"
            run([*tool, "--stop"])
            wait_until(lambda path=program: not os.path.exists(path), 10, "the daemon has exited")
            self.assertFalse(os.path.exists(node.pid_file))

    def test_a_daemon_that_cannot_open_its_log_fails_to_start(self):
        node = self.node()
        config = node.configure("daemonize yes", f"logfile {node.data}")
        with self.assertRaisesRegex(AssertionError, "Can't open the log file: .*Is a directory"):
            run([node.program, config])

    def test_a_second_start_leaves_the_pid_file_alone(self):
        node = self.started()
        with self.assertRaises(AssertionError):
            run(node.words)
        self.assertEqual(read_file(node.pid_file), f"{node.process.pid}\n")

    def test_a_pid_file_that_cannot_be_written_is_a_warning(self):
        path = self.path("missing/server.pid")
        node = self.started(f"pidfile {path}")
        self.assertIn(f" # Failed to write PID file {path}: No such file", read_file(node.log_file))

    def test_sigusr2_is_ignored(self):
        node = self.started()
        os.kill(node.process.pid, signal.SIGUSR2)
        self.assertEqual(node.call("PING"), "PONG")
        self.assertEqual(node.stop(), 0)

    @cases("create", "nocreate", "copytruncate")
    def test_logrotate_loses_no_line(self, mode):
        node = self.started("enable-debug-command yes")
        rules = re.sub(r"^/\S+", node.log_file, read_file(DEBIAN_LOGROTATE), flags=re.MULTILINE)
        config = write_file(os.path.join(node.folder, "logrotate.conf"), f"{mode}\n{rules}")
        os.chmod(config, 0o644)
        for week in range(3):
            node.call("DEBUG", "LOG", f"week {week}")
            run(["/usr/sbin/logrotate", "--force", "--state", f"{config}.state", config])
        node.call("DEBUG", "LOG", "week 3")
        weeks = []
        for path in sorted(glob.glob(f"{node.log_file}*")):
            with (gzip.open if path.endswith(".gz") else open)(path, "rt") as file:
                weeks.append(re.findall(r"week (\d)", file.read()))
        self.assertEqual(weeks, [["3"], ["2"], ["1"], ["0"]])

    def test_the_log_stays_at_its_path_when_the_directory_changes(self):
        node = self.started("enable-debug-command yes", "enable-protected-configs yes",
                            "logfile relative.log")
        node.call("CONFIG", "SET", "dir", node.folder)
        os.remove(f"{node.data}/relative.log")
        node.call("DEBUG", "LOG", "still here")
        self.assertIn("still here", read_file(f"{node.data}/relative.log"))

    def test_the_version_has_the_form_that_tools_parse(self):
        info = self.started().info("server", "memory")
        for program, product, field in (("slotmesh-node", "slotmesh", "slotmesh_version"),
                                        ("redis-server", "Redis", "redis_version"),
                                        ("valkey-server", "Valkey", "valkey_version")):
            line = run([link_as(self.settings, self.path("names"), program), "--version"])
            self.assertRegex(line, rf"^{product} server v=\d+\.\d+\.\d+ sha=[0-9a-f]{{8}}:0 "
                                   rf"malloc={info['mem_allocator']} bits=64 build=[0-9a-f]+\s")
            self.assertEqual(line.split()[2], f"v={info[field]}")
            self.assertIn(info["slotmesh_version"], line)
