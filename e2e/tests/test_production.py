"""Follows docs/operating/production.md, with loopback addresses and folders in place of hosts."""

import base64
import json
import os
import re
import shutil
import ssl
import urllib.request
from pathlib import Path

from harness.ports import SINGLE_PORT_OFFSET, lease_port
from harness.process import attempt, run
from harness.resp import Connection, RespError
from harness.settings import ROOT
from harness.suite import E2eTest, slotmesh_only
from harness.waits import wait_until
from harness.watched import NodeProcess

HOSTS = [f"127.0.0.{number}" for number in range(11, 17)]
ZONES = "aabbcc"
_HTTP_PORT_OFFSET = 30000


@slotmesh_only("the manual")
class ProductionPageTest(E2eTest):
    def setUp(self) -> None:
        lease = lease_port()
        self.addCleanup(lease.release)
        self.port = lease.port
        page = Path(ROOT, "docs/operating/production.md").read_text("utf-8")
        page = page.replace("10.0.0.", "127.0.0.")
        page = re.sub(r"(?<=port )27000", str(self.port + SINGLE_PORT_OFFSET), page)
        page = re.sub(r"(?:(?<=port )|(?<=:))7000", str(self.port), page)
        # The two skipped blocks install the package and start its unit.
        _, certificates, users, shared, own, _, profile, forming = re.findall(
            r"```(?:sh)?\n(.*?)```", page, re.DOTALL)
        self.keys = Path(self.folder, "slotmesh")
        self.keys.mkdir()
        run(["sh", "-ec", certificates], folder=self.keys)
        (self.keys / "prod.conf").write_text(profile)
        (self.keys / "prod.password").write_text("ADMIN_PASSWORD\n")
        for host, zone in zip(HOSTS, ZONES, strict=True):
            settings = own.replace(HOSTS[0], host).replace("zone a", f"zone {zone}")
            self.start(host, {"users.acl": users, "cluster.conf": shared, "7000.conf": settings})
        self.operator(forming)

    def start(self, host: str, files: dict[str, str]) -> None:
        folder = Path(self.folder, host)
        (folder / "7000").mkdir(parents=True)
        for name, text in files.items():
            (folder / name).write_text(re.sub(r"/(etc|var/\w+)/slotmesh", str(folder), text))
        shutil.copy(self.keys / "ca.crt", folder)
        for suffix in ("crt", "key"):
            shutil.copy(self.keys / f"{host}.{suffix}", folder / f"node.{suffix}")
        node = NodeProcess([self.settings.node_binary, folder / "7000.conf"], str(folder))
        node.start()
        self.addCleanup(node.kill)
        node.wait_ready(lambda: self.call(host, "ADMIN", "PING"), 30, f"{host} answers")

    def operator(self, commands: str) -> str:
        code, output = attempt("bash", "-ec", commands, environment={
            "PATH": f"{os.path.dirname(self.settings.cli_binary)}:{os.environ['PATH']}",
            "XDG_CONFIG_HOME": self.folder,
        })
        self.assertEqual(code, 0, output)
        return output

    def call(self, host: str, user: str, *words: object, offset: int = 0) -> object:
        tls = ssl.create_default_context(cafile=self.keys / "ca.crt")
        with Connection(self.port + offset, host, tls=tls) as connection:
            connection.call("AUTH", user.lower(), f"{user}_PASSWORD")
            return connection.call(*words)

    def test_the_cluster_serves_each_user_and_survives_a_failover(self) -> None:
        self.call(HOSTS[0], "APP", "MSET", "a", 1, "b", 2, offset=SINGLE_PORT_OFFSET)
        self.operator(f"slotmesh --profile prod failover {HOSTS[0]}")
        for host in HOSTS:
            self.assertEqual(self.call(host, "APP", "MGET", "a", "b", offset=SINGLE_PORT_OFFSET),
                             [b"1", b"2"])
        self.assertEqual(len(self.call(HOSTS[0], "APP", "CLUSTER", "SHARDS")), 3)
        with self.assertRaisesRegex(RespError, "NOPERM"):
            self.call(HOSTS[0], "APP", "CONFIG", "GET", "cluster-secret")

        login = base64.b64encode(b"prometheus:PROMETHEUS_PASSWORD").decode()
        request = urllib.request.Request(
            f"https://{HOSTS[0]}:{self.port + _HTTP_PORT_OFFSET}/metrics",
            headers={"Authorization": f"Basic {login}"})
        tls = ssl.create_default_context(cafile=self.keys / "ca.crt")
        handlers = urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=tls)
        with urllib.request.build_opener(*handlers).open(request) as metrics:
            self.assertIn(b"\nslotmesh_cluster_ok 1", metrics.read())

        run(["redis-cli", "--tls", "--cacert", self.keys / "ca.crt", "-h", HOSTS[0],
             "-p", self.port, "--user", "backup", "--pass", "BACKUP_PASSWORD",
             "--rdb", self.path("shard.rdb")])
        run([self.settings.cli_binary, "check-rdb", self.path("shard.rdb")])
        check = "slotmesh --profile prod -o json check"
        wait_until(lambda: json.loads(self.operator(check))["findings"] == [], 30,
                   "check has no finding")
