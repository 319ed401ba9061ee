"""Runs the commands of docs/operating/production.md as they are written."""

import base64
import re
import ssl
import urllib.error
import urllib.request
from pathlib import Path

from harness import network
from harness.machines import Machines
from harness.resp import Connection, RespError
from harness.settings import ROOT
from harness.suite import E2eTest, slotmesh_only
from harness.waits import SLOWNESS, retry_unless, wait_until

PAGE = Path(ROOT, "docs/operating/production.md").read_text("utf-8")
FORM, CONNECT, ADD_HOST, RENEW = re.findall(r"```sh\n(.*?)```", PAGE, re.DOTALL)
(CONNECT_OUTPUT,) = re.findall(r"```text\n(.*?)```", PAGE, re.DOTALL)
CLIENT = ("REDISCLI_AUTH=$(cat prod/app.password) redis-cli -c -h {} -p 7000 --tls "
          "--cacert prod/ca.crt --user app")


@slotmesh_only("the manual")
class ProductionPageTest(E2eTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        network.join()

    def setUp(self):
        self.machines = Machines(self.settings, self.path(self._testMethodName), 4)
        self.addCleanup(self.machines.close)
        self.hosts = self.machines.hosts
        self.shell = self.machines.shell
        self.printed = self.shell(FORM)
        self.assertRegex(self.shell(CONNECT), "^OK")

    def fetch(self, address, path, user):
        login = self.machines.endpoint(self.hosts[0], user=user)
        basic = base64.b64encode(f"{user}:{login.password()}".encode()).decode()
        request = urllib.request.Request(f"https://{address}{path}",
                                         headers={"Authorization": f"Basic {basic}"})
        handlers = urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=login.tls())
        with urllib.request.build_opener(*handlers).open(request) as reply:
            return reply.read().decode()

    def scraped(self):
        return re.findall(r"- '(.*)'", (self.machines.keys / "targets.yml").read_text())

    def pids(self):
        return [self.machines.pids(host) for host in self.hosts]

    def test_each_user_can_do_its_work_and_no_more(self):
        self.machines.await_findings()
        self.assertEqual(self.shell(CONNECT), CONNECT_OUTPUT)
        self.assertIn("the same on all 6", self.shell("slotmesh --profile prod config diff"))
        self.assertIn("rediss://app@10.0.0.11:27000", self.printed)
        self.machines.endpoint(self.hosts[0], 27000).call("MSET", "a", 1, "b", 2)
        self.shell(f"slotmesh --profile prod failover {self.hosts[0]}:7000")
        for host in self.hosts[:3]:
            self.assertEqual(self.machines.endpoint(host, 27001).call("MGET", "a", "b"),
                             [b"1", b"2"])
        with self.assertRaisesRegex(RespError, "NOPERM"):
            self.machines.endpoint(self.hosts[0]).call("CONFIG", "GET", "cluster-secret")

        self.assertRegex(self.shell("promtool check config prod/prometheus.yml"),
                         r"SUCCESS: \d+ rules found")
        self.assertIn("prod/prometheus.yml", self.printed)
        self.assertEqual(len(self.scraped()), 6)
        for target in self.scraped():
            self.assertIn("\nslotmesh_cluster_ok 1", self.fetch(target, "/metrics", "prometheus"))
        for view in ("/api/keys", "/api/slowlog", "/api/clients"):
            self.fetch("10.0.0.11:12000", view, "console")
            self.assertRaises(urllib.error.HTTPError, self.fetch, "10.0.0.11:12000", view,
                              "prometheus")
        user = "slotmesh --profile prod --user {0} --password-file prod/{0}.password {1}"
        self.shell(user.format("console", "status"))
        self.assertEqual(self.machines.attempt(user.format("console", "rebalance --roles"))[0], 4)
        self.shell(user.format("backup", "backup now --to $PWD/backups"))

    def test_a_node_that_is_no_member_does_not_speak_for_its_machine_or_the_cluster(self):
        host = self.hosts[0]
        self.shell(f"slotmesh --profile prod remove-node {host}:7000 --node {self.hosts[1]}:7000")
        # The command returns once the members know of the removal. The node learns of it later.
        warning = f"{host}:7000 belongs to no cluster"
        wait_until(lambda: warning in self.machines.machine(host, "up"), 20, "`machine up` warns")
        self.assertEqual(len(self.machines.tool("status")["nodes"]), 5)
        self.shell(f"slotmesh --profile prod failover {host}:7001 --promote")

        def would_hand_over():
            _, plan = self.machines.attempt(f"ssh {host} sudo slotmesh machine stop --dry-run")
            retry_unless(re.search(f"would promote .* in place of {host}:7001", plan), plan)
            return True

        wait_until(would_hand_over, 10, "a stop hands over first")

    def test_a_sentinel_client_learns_the_other_hosts(self):
        asked = self.machines.endpoint(self.hosts[0], 27000)
        with asked.connect() as connection:
            connection.call("HELLO", 3)
            listed = connection.call("SENTINEL", "SENTINELS", "any")
        ports = {f"{host}:{port}" for host in self.hosts[:3] for port in (27000, 27001)}
        self.assertEqual({f"{one[b'ip'].decode()}:{int(one[b'port'])}" for one in listed},
                         ports - {asked.address})

    def test_every_port_speaks_tls_and_no_secret_is_exposed(self):
        app = self.machines.endpoint(self.hosts[0])
        ports = re.findall(r"\S+:(\d+) ", self.shell(f"ssh {app.host} ss -Hltn"))
        self.assertEqual(sorted(map(int, ports)),
                         [first + i for first in (7000, 12000, 17000, 27000) for i in (0, 1)])
        for port in ports:
            Connection(int(port), app.host, tls=app.tls()).close()
        with Connection(7000, app.host, tls=app.tls()) as anonymous:
            self.assertRaisesRegex(RespError, "NOAUTH", anonymous.call, "GET", "greeting")
        self.assertNotRegex(self.printed, "[0-9a-f]{64}")
        self.assertEqual(self.shell(f"find prod {app.host}/machine* -perm /077"), "")
        self.assertEqual(self.shell('grep -rlF -- "$(sed -n 3p prod/ca.key)" .'), "./prod/ca.key\n")

    def test_a_host_joins_after_a_rotation_and_then_any_host_may_fail(self):
        self.shell("seq 200 | sed 's/.*/set key:& value/' | " + CLIENT.format(self.hosts[0]))
        self.shell("""export SLOTMESH_PROFILE=prod; echo another-password >new
            slotmesh secret rotate
            slotmesh users set replica --new-password-file new
            slotmesh config set masterauth --value-file new
            slotmesh users set replica resetpass --new-password-file new""")
        self.shell("echo 'global: {evaluation_interval: 5s}' >>prod/prometheus.yml")
        self.shell(ADD_HOST)
        self.shell(RENEW.replace(" --renew", ""))
        self.assertIn("evaluation_interval", self.shell("cat prod/prometheus.yml"))
        self.machines.await_findings()
        self.assertEqual(len(self.scraped()), 8)
        nodes = self.machines.tool("status")["nodes"]
        self.assertEqual(sorted(node["slot_count"] for node in nodes), [0] * 4 + [4096] * 4)
        for number, host in enumerate(self.hosts):
            self.machines.kill(host)
            reads = "seq 200 | sed 's/^/get key:/' | " + CLIENT.format(self.hosts[number - 1])
            wait_until(lambda reads=reads: self.shell(reads).count("value") == 200, 20,
                       f"all keys are served without {host}")
            self.machines.machine(host, "up")
            self.machines.await_findings("primaries-uneven")
            for finding in self.machines.tool("check")["findings"]:
                self.assertNotRegex(finding["command"], "^slotmesh (?!--profile prod )")

    def test_expired_certificates_are_renewed_without_a_restart(self):
        self.shell(ADD_HOST)
        pids = self.pids()
        self.shell(RENEW.replace("--renew", f"--renew --valid-for {int(25 * SLOWNESS)}s"))
        self.assertIn("init NAME --renew", str(self.machines.tool("check")))

        def has_expired():
            try:
                self.machines.endpoint(self.hosts[0]).call("PING")
            except ssl.SSLError as error:
                return "expired" in str(error)
            return False

        wait_until(has_expired, 30, "the certificate has expired")
        self.assertIn("--renew", self.machines.attempt(RENEW.splitlines()[1])[1])
        self.assertRegex(self.machines.attempt(f"ssh {self.hosts[0]} sudo slotmesh machine up")[1],
                         "(?s)has expired.*init prod --renew")
        self.shell(RENEW)
        self.machines.await_findings()
        self.assertRegex(self.shell(CONNECT), "^OK")
        self.assertEqual(self.pids(), pids)
