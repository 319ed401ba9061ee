"""The command line as a person uses it: help, typos, URLs, redirections, keys and `dev up`."""

import contextlib
import os
import pty
import re
import select
import signal
import socket
import subprocess
import termios
import urllib.parse
import urllib.request
from collections.abc import Iterator

from harness.cluster import Cluster
from harness.node import Node, PasswordNode
from harness.ports import lease_ports
from harness.process import die_with_parent
from harness.suite import slotmesh_only
from harness.tls import Certificates, TlsNode
from harness.waits import PATIENCE, wait_until
from tests.test_cli_members import CliTest

_LOCAL_MODES = 3  # The index in the result of tcgetattr.


@slotmesh_only("its command line")
class HelpTest(CliTest):
    def test_the_help_has_tasks_and_examples_even_with_a_broken_profile(self) -> None:
        self.variables.update(XDG_CONFIG_HOME=self.folder, SLOTMESH_PROFILE="missing")
        self.assertRegex(self.cli("help").stdout, r"Scaling commands:\n  add-node")
        text = self.cli("help", "top").stdout
        self.assertEqual(text, self.cli("top", "--help").stdout)
        self.assertRegex(text, r"(?s)--interval DURATION.*Examples:.*slotmesh top --by cpu")
        self.assertEqual(self.cli("version").stdout, self.cli("--version").stdout)

    def test_wrong_arguments_are_explained(self) -> None:
        for line, text in (
            ("stauts", "Did you mean status?"),
            ("help backup strat", "Did you mean start?"),
            ("rebalance --dryrun", "Did you mean --dry-run?"),
            ("top --by memroy", "Did you mean memory?"),
            ("top --interval 2h", "takes a duration from 100ms to 1h"),
        ):
            self.assertIn(text, self.cli(*line.split(), code=2).stderr)


@slotmesh_only("its command line")
class DailyUseTest(CliTest):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.cluster = Cluster(cls.settings, cls.folder, 3)
        cls.addClassCleanup(cls.cluster.close)
        for node, zone in zip(cls.cluster.nodes, ("east", "west"), strict=False):
            node.options["availability-zone"] = zone
        cls.cluster.start()
        cls.cluster.form()

    def setUp(self) -> None:
        super().setUp()
        self.cluster.wait_healthy()
        self.first = self.cluster.nodes[0]
        self.variables["SLOTMESH_NODE"] = self.first.address

    def test_new_and_released_spellings_work(self) -> None:
        for line in ("watch --iterations 2 --interval 100ms", "watch --count 2 --interval 0.1"):
            self.assertEqual(self.cli(*line.split(), "--timeout", "1m").stdout.count("ROLE"), 2)
        for name in ("--count", "--lines"):
            self.assertEqual(len(self.cli("logs", name, 2).stdout.splitlines()), 2)
        for line in ("--by cpu --duration 1s", "--hot --sort cpu --seconds 1"):
            self.assertIn("requests of 1 s", self.cli("keys", "--exact", *line.split()).stdout)
        self.assertIn("MEMORY", self.cli("keys", "--by", "memory").stdout)
        self.cli("keys", "--big", "--by", "cpu", code=2)

    def test_call_follows_moved_and_ask(self) -> None:
        slot = self.first.call("CLUSTER", "KEYSLOT", "k")
        owner = next(node for node in self.cluster.nodes if slot in self.cluster.slots_of(node))
        other, target = (node for node in self.cluster.nodes if node is not owner)
        self.assertIn("--follow-redirects", self.cli("call", other.port, "GET", "k", code=1).stderr)
        self.assertEqual(self.json("call", "-c", other.port, "SET", "k", "-c")["node"],
                         owner.address)
        self.assertEqual(owner.call("GETDEL", "k"), b"-c")
        for node, state, peer in ((target, "IMPORTING", owner), (owner, "MIGRATING", target)):
            node.call("CLUSTER", "SETSLOT", slot, state, peer.node_id())
            self.addCleanup(node.call, "CLUSTER", "SETSLOT", slot, "STABLE")
        self.assertEqual(self.json("call", other.port, "GET", "k", "--follow-redirects"),
                         {"ok": True, "node": target.address, "reply": None})
        self.cli("call", "-c", "--all", "INCR", "k", code=2)

    def test_call_stops_following_a_circle(self) -> None:
        script = f"return redis.error_reply('MOVED 1 {self.first.address}')"
        done = self.cli("call", "-c", self.first.port, "EVAL", script, 0, code=1)
        self.assertIn("keep redirecting", done.stderr)

    def test_tables_show_zones(self) -> None:
        for command in ("status", "nodes"):
            text = self.cli(command).stdout
            for node, zone in zip(self.cluster.nodes, ("east", "west", "-"), strict=True):
                self.assertRegex(text, rf"{node.address}\*? .* {zone}\n")

    def test_status_names_a_dead_shard_by_its_address(self) -> None:
        stalled = self.cluster.nodes[2]
        stalled.process.pause()
        self.addCleanup(stalled.process.resume)
        reason = f"(the primary {stalled.address} is down)"
        wait_until(lambda: reason in self.cli("status").stdout, 30, reason, pause=0.5)

    def test_completion_lists_users_settings_and_profiles(self) -> None:
        self.variables["XDG_CONFIG_HOME"] = self.folder
        os.mkdir(self.path("slotmesh"))
        for name in ("prod.conf", "ca.crt"):
            os.mknod(self.path(f"slotmesh/{name}"))
        for name in ("app", "$(true)"):
            self.first.call("ACL", "SETUSER", name)
            self.addCleanup(self.first.call, "ACL", "DELUSER", name)
        self.assertEqual(self.cli("completion", "--list", "profiles").stdout, "prod\n")
        self.assertEqual(self.cli("completion", "--list", "users").stdout, "app\ndefault\n")
        self.assertIn("\nmaxmemory\n", self.cli("completion", "--list", "settings").stdout)

    @contextlib.contextmanager
    def on_terminal(self, line: str, code: int) -> Iterator[tuple[subprocess.Popen[bytes], int]]:
        """Yields the tool and its keyboard. The tool must then end, and restore the terminal."""
        keyboard, terminal = pty.openpty()
        for descriptor in (keyboard, terminal):
            self.addCleanup(os.close, descriptor)
        before = termios.tcgetattr(terminal)

        def attach() -> None:
            die_with_parent()
            signal.signal(signal.SIGINT, signal.SIG_DFL)
            os.login_tty(terminal)

        def ended() -> bool:
            if select.select([keyboard], [], [], 0)[0]:
                os.read(keyboard, 65536)
            return tool.poll() is not None

        tool = self.enterContext(subprocess.Popen(
            [self.settings.cli_binary, *line.split()], env={**os.environ, **self.variables},
            preexec_fn=attach))
        self.addCleanup(tool.kill)
        wait_until(lambda: not termios.tcgetattr(terminal)[_LOCAL_MODES] & termios.ICANON, 5,
                   f"{line} reads single keys")
        yield tool, keyboard
        wait_until(ended, 30, f"{line} ends")
        self.assertEqual((tool.returncode, termios.tcgetattr(terminal)), (code, before))

    def test_q_ends_the_live_views(self) -> None:
        for line in ("top --interval 3600", "watch", "logs --follow", "events --follow"):
            with self.on_terminal(line, code=0) as (_, keyboard):
                os.write(keyboard, b"xq")

    def test_signals_and_errors_restore_the_terminal(self) -> None:
        for number in (signal.SIGINT, signal.SIGTERM):
            with self.on_terminal("top", code=-number) as (tool, keyboard):
                self.assertTrue(select.select([keyboard], [], [], 30 * PATIENCE)[0])
                tool.send_signal(number)
        host, port = self.dead.split(":")
        silent = self.enterContext(socket.create_server((host, int(port))))
        with self.on_terminal(f"logs --follow --node {self.dead} --timeout 600", code=3):
            silent.close()


@slotmesh_only("its command line")
class UrlTest(CliTest):
    def url_of(self, node: Node, password: str) -> str:
        node.call("ACL", "SETUSER", "a:b", "on", f">{password}", "~*", "&*", "+@all")
        return f"redis://a%3Ab:{urllib.parse.quote(password, safe='')}@{node.address}/0"

    def test_a_url_names_the_node_and_the_login_everywhere(self) -> None:
        node = self.start(PasswordNode(self.settings, self.folder))
        url = self.url_of(node, "p@ss, 100%")
        self.cli("create", url)
        Cluster.of(self.settings, [node]).wait_healthy()
        self.assertEqual(self.cli("call", url, "ACL", "WHOAMI").stdout, "a:b\n")
        self.cli("status", "--node", f"{self.dead},{url}")
        self.variables["XDG_CONFIG_HOME"] = self.folder
        os.mkdir(self.path("slotmesh"))
        with open(self.path("slotmesh/prod.conf"), "w", encoding="utf-8") as file:
            file.write(f"node {url.replace('redis', 'valkey')}\n")
        self.cli("status", "--profile", "prod")
        self.variables["SLOTMESH_NODE"] = url
        source = self.start(PasswordNode(self.settings, self.folder, cluster=False))
        source.call("SET", "k", "v")
        self.cli("import", self.url_of(source, "another"), "--once")
        self.assertEqual(node.call("GET", "k"), b"v")
        for code, *words in (
            (4, "status", "--node", f"redis://u:hush@{node.address}"),
            (3, "import", f"redis://u:hush@{self.dead}"),
            (2, "status", "--node", f"redis://u:hush@{node.address}/3"),
            (2, "rebalance", "--weight", f"redis://u:hush@{node.address}"),
            (2, "status", f"redis://u:hush@{node.address}"),
        ):
            done = self.cli(*words, "-o", "json", code=code)
            self.assertNotIn("hush", done.stdout + done.stderr)

    def test_rediss_trusts_the_cas_of_the_system_for_the_named_host(self) -> None:
        files = Certificates(self.path("tls"))
        node = self.start(TlsNode(files, self.settings, self.folder, {"tls-auth-clients": "no"},
                                  cluster=False))
        by_address = ("call", f"rediss://{node.address}", "PING")
        by_name = ("call", f"valkeys://localhost:{node.port}", "PING")
        self.assertIn("certificate verify failed", self.cli(*by_address, code=4).stderr)
        self.cli(*by_name, "--tls-ca", files.ca)
        self.variables["SSL_CERT_FILE"] = files.ca
        self.assertEqual(self.cli(*by_address).stdout, "PONG\n")
        self.assertIn("hostname mismatch", self.cli(*by_name, code=4).stderr)


@slotmesh_only("its command line")
class DevConsoleTest(CliTest):
    def test_dev_up_warns_of_a_taken_port_and_prints_a_console_that_works(self) -> None:
        leases = lease_ports(2)
        for lease in leases:
            self.addCleanup(lease.release)
        port = leases[0].port
        taken = f"127.0.0.1:{port + 30000}"
        folder = ("--dir", self.path("dev"))
        self.addCleanup(self.cli, "dev", "down", *folder)
        up = ("dev", "up", *folder, "--primaries", 2, "--port", port,
              "--server-binary", self.settings.node_binary)
        with socket.create_server(("127.0.0.1", port + 30000)):
            done = self.cli(*up)
        self.assertIn(f"node {port} has no console on {taken}. Another socket", done.stderr)
        urls = re.findall(r"http://\S+", done.stdout)
        self.assertEqual(urls, [f"http://127.0.0.1:{port + 30001}/{p}" for p in ("", "metrics")])
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        for url in urls:
            direct.open(url, timeout=30 * PATIENCE).close()
        wait_until(lambda: taken in self.cli(*up).stdout, 30, "the node has its port", pause=0.5)
        self.assertEqual(self.cli(*up).stderr, "")


@slotmesh_only("its command line")
class DevShapeTest(CliTest):
    def test_dev_up_does_not_claim_a_shape_that_its_directory_lacks(self) -> None:
        leases = lease_ports(3)
        for lease in leases:
            self.addCleanup(lease.release)
        folder = ("--dir", self.path("dev"))
        self.addCleanup(self.cli, "dev", "down", *folder)
        up = ("dev", "up", *folder, "--port", leases[0].port,
              "--server-binary", self.settings.node_binary)
        shape = "A cluster of 1 primary with 1 replica each"
        self.assertIn(shape, self.cli(*up, "--primaries", 1, "--replicas", 1).stdout)
        self.assertIn(shape, self.cli(*up, "--primaries", 2).stdout)
        self.assertIn(f"holds a smaller cluster, without node {leases[2].port}",
                      self.cli(*up, code=1).stderr)
        self.assertEqual(len(os.listdir(self.path("dev"))), 2)
