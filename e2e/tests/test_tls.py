"""TLS alone, everywhere: clients, replicas, slot moves, the bus."""

import os
import shutil
import ssl
import unittest

from harness.clients import basics
from harness.cluster import Cluster
from harness.node import fields
from harness.process import run
from harness.ports import lease_port
from harness.resp import Connection, RespError
from harness.slots import SLOT_COUNT
from harness.suite import E2eTest, cases, expand_cases, slotmesh_only
from harness.tls import Certificates, TlsNode
from harness.waits import wait_until

KEYS = 10000  # As in clients/traffic.*


@slotmesh_only("Debian's redis-server needs other options")
@expand_cases
class TlsClusterTest(E2eTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.certificates = Certificates(cls.folder)
        cls.cluster = Cluster(
            cls.settings,
            cls.folder,
            6,
            make_node=lambda i, *of_node: TlsNode(cls.certificates, *of_node),
        )
        cls.addClassCleanup(cls.cluster.close)
        cls.clear_port = lease_port()
        cls.addClassCleanup(cls.clear_port.release)
        cls.cluster.nodes[1].options["port"] = cls.clear_port.port
        cls.cluster.start()
        addresses = [node.address for node in cls.cluster.nodes]
        words = ["--cluster", "create", *addresses, "--cluster-replicas", 1, "--cluster-yes"]
        cls.redis_cli(*words)
        cls.cluster.wait_healthy()

    @classmethod
    def redis_cli(cls, *words):
        return run(["redis-cli", *cls.certificates.redis_cli(), *words])

    @cases("redis_py", "ioredis")
    def test_clients_follow_redirects(self, library):
        report = basics(library, self.cluster.nodes[0].port, self.certificates.environment())
        self.assertEqual((report["written"], report["right"]), (KEYS, KEYS))
        self.assertEqual(report["multi"], ["OK", 2, "2"])

    def test_redis_cli_moves_slots_and_their_keys(self):
        first = self.cluster.nodes[0]
        self.redis_cli("-c", "-p", first.port, "SET", "moved", "along")
        words = ["--cluster-from", "all", "--cluster-to", first.node_id(), "--cluster-slots", 100]
        self.redis_cli("--cluster", "reshard", first.address, *words, "--cluster-yes")
        text = self.redis_cli("--cluster", "check", first.address)
        self.assertIn(f"[OK] All {SLOT_COUNT} slots covered.", text)
        self.assertIn("along", self.redis_cli("-c", "-p", first.port, "GET", "moved"))

    def test_the_command_line_sees_the_cluster_and_moves_slots(self):
        words = self.certificates.slotmesh_cli()
        self.assertIn("6 online", self.cluster.slotmesh("status", *words))
        last = self.cluster.nodes[2]
        before = len(self.cluster.slots_of(last))
        self.cluster.slotmesh("reshard", *words, "--to", last.node_id(), "--slots", 10, "--yes")
        self.assertEqual(len(self.cluster.slots_of(last)), before + 10)

    def test_clients_in_clear_are_told_of_ports_in_clear_where_there_are(self):
        def ports(connection):
            script = "return redis.call('CLUSTER', 'SLOTS')"
            with connection:
                rows = connection.call("CLUSTER", "SLOTS")
                self.assertEqual(
                    [row[2][1] for row in connection.call("EVAL", script, 0)],
                    [row[2][1] for row in rows],
                )
            return {port for row in rows for _, port, *_ in row[2:]}

        node = self.cluster.nodes[1]
        by_tls = ports(node.connect())
        self.assertEqual(by_tls, {each.port for each in self.cluster.nodes})
        in_clear = ports(Connection(self.clear_port.port))
        self.assertEqual(in_clear, by_tls - {node.port} | {self.clear_port.port})

    def test_strangers_are_turned_away(self):
        port = self.cluster.nodes[0].port
        with Connection(port) as in_clear, self.assertRaises((OSError, EOFError)):
            in_clear.call("PING")
        context = ssl.create_default_context(cafile=self.certificates.ca)
        with self.assertRaises((OSError, EOFError)):
            with Connection(port, tls=context) as without_certificate:
                without_certificate.call("PING")


@slotmesh_only("Debian's redis-server needs other options")
class TlsNodeTest(E2eTest):
    def test_new_certificates_and_copies(self):
        old, new = (Certificates(self.path(name)) for name in ("old", "new"))
        primary, replica = (
            TlsNode(old, self.settings, self.folder, {"repl-diskless-sync-delay": 0}, cluster=False)
            for _ in range(2)
        )
        for node in (primary, replica):
            self.addCleanup(node.release)
            node.start()
        large = b"x" * 3_000_000
        primary.call("SET", "large", large)
        replica.call("REPLICAOF", "127.0.0.1", primary.port)
        wait_until(lambda: replica.call("GET", "large") == large, 30, "the replica has a copy")
        primary.call("APPEND", "large", "y")
        wait_until(lambda: replica.call("STRLEN", "large") == len(large) + 1, 30, "and follows")

        connected = primary.connect()
        self.addCleanup(connected.close)
        with self.assertRaisesRegex(RespError, "Unable to update TLS configuration: tls-cert-file"):
            connected.call("CONFIG", "SET", "tls-cert-file", "/missing")
        changes = [word for pair in new.options().items() for word in pair]
        connected.call("CONFIG", "SET", *changes)
        with self.assertRaises(ssl.SSLError):
            primary.call("PING")  # Trusts the old authority.
        with Connection(primary.port, tls=new.context()) as trusting:
            self.assertEqual(trusting.call("PING"), "PONG")
        self.assertEqual(connected.call("PING"), "PONG")

    def test_info_names_the_certificates_in_use_and_their_expiry(self):
        old, new = (Certificates(self.path(name)) for name in ("first", "second"))
        node = TlsNode(old, self.settings, self.folder, cluster=False)
        self.addCleanup(node.release)
        node.start()
        with node.connect() as connection:
            connection.call("CONFIG", "SET", *(w for pair in new.options().items() for w in pair))
            info = fields(connection.call("INFO", "tls"))
        for role, path in (("server", new.certificate), ("ca", new.ca)):
            serial = run(["openssl", "x509", "-noout", "-serial", "-in", path]).strip()
            self.assertEqual(f"serial={info[f'tls_{role}_cert_serial']}", serial)
            # Issued for two days, a moment ago.
            self.assertEqual(round(int(info[f"tls_{role}_cert_expires_in_seconds"]) / 86400), 2)
        self.assertEqual(info["tls_client_cert_serial"], "none")

    def test_certificates_name_users_and_renewed_files_are_read(self):
        files, renewed = (Certificates(self.path(name)) for name in ("in-use", "renewed"))
        options = {"tls-auth-clients-user": "CN", "tls-auto-reload-interval": 1}
        node = TlsNode(files, self.settings, self.folder, options, cluster=False)
        self.addCleanup(node.release)
        node.start()
        self.assertEqual(node.call("ACL", "WHOAMI"), b"default")
        denied = dict(zip(*[iter(node.call("ACL", "LOG", 1)[0])] * 2))
        self.assertEqual((denied[b"reason"], denied[b"username"]), (b"tls-cert", b"node"))
        node.call("ACL", "SETUSER", "node", "on", "+@all")
        self.assertEqual(node.call("ACL", "WHOAMI"), b"node")

        def answers():
            with Connection(node.port, tls=renewed.context()) as connection:
                return connection.call("PING") == "PONG"

        for name in ("ca.crt", "node.crt", "node.key"):
            shutil.copy(os.path.join(renewed.folder, name), files.folder)
        wait_until(answers, 10, "the node has the new certificate")


if __name__ == "__main__":
    unittest.main()
