"""A cluster with TLS everywhere takes renewed certificates without a restart."""

import os
import shutil
import socket
import ssl
import unittest

from harness.cluster import Cluster
from harness.process import run
from harness.resp import RespError
from harness.suite import E2eTest, slotmesh_only
from harness.tls import DAY, Certificates, TlsNode, issue_certificate
from harness.waits import wait_until

BUS_OFFSET = 10000


def renew(files, days):
    """Replaces the node's key and certificate in place; returns the new serial number."""
    script = f"""
openssl req -newkey rsa:2048 -nodes -subj /CN=node -keyout node.key -out node.csr
openssl x509 -req -in node.csr -CA ca.crt -CAkey ca.key -days {days} -extfile names -out node.crt"""
    run(["sh", "-ec", script], folder=files.folder)
    return run(["openssl", "x509", "-noout", "-serial", "-in", files.certificate]).strip()[7:]


def bus_serial(node, files):
    """The serial number of the certificate that the node's bus presents."""
    context = files.context()
    context.set_alpn_protocols(["h2"])
    with socket.create_connection((node.host, node.port + BUS_OFFSET), 10) as plain:
        with context.wrap_socket(plain, server_hostname=node.host) as secure:
            return secure.getpeercert()["serialNumber"]


@slotmesh_only("Redis has another bus")
class RenewalTest(E2eTest):
    def start(self, size, options=None):
        folder = self.path(self._testMethodName)
        self.files = Certificates(folder)
        cluster = Cluster(
            self.settings, folder, size, options, lambda i, *of_node: TlsNode(self.files, *of_node)
        )
        self.addCleanup(cluster.close)
        cluster.start()
        return cluster

    def test_config_set_of_the_same_path_renews_info_and_the_bus(self):
        (node,) = self.start(1).nodes
        old = bus_serial(node, self.files)
        new = renew(self.files, days=30)
        self.assertEqual(bus_serial(node, self.files), old)
        node.call("CONFIG", "SET", "tls-cert-file", self.files.certificate)
        info = node.info("tls")
        self.assertEqual(round(int(info["tls_server_cert_expires_in_seconds"]) / DAY), 30)
        self.assertEqual((info["tls_server_cert_serial"], bus_serial(node, self.files)), (new, new))

        with self.assertRaisesRegex(RespError, "tls-key-file"):
            node.call("CONFIG", "SET", "tls-key-file", os.path.join(self.files.folder, "ca.key"))
        self.assertEqual(bus_serial(node, self.files), new)

    def test_the_bus_follows_automatic_reloads(self):
        (node,) = self.start(1, {"tls-auto-reload-interval": 1}).nodes
        new = renew(self.files, days=30)
        wait_until(lambda: bus_serial(node, self.files) == new, 10, "the bus has the new one")

    def test_members_reconnect_with_the_certificates_of_a_new_authority(self):
        cluster = self.start(3, {"appendonly": "yes"})
        words = self.files.slotmesh_cli()
        run([self.settings.cli_binary, "create", *(node.address for node in cluster.nodes), *words])
        cluster.wait_healthy()
        old = Certificates(self.path("old"))
        new = Certificates(self.path("new"))
        connections = [node.connect() for node in cluster.nodes]
        for name in ("ca.crt", "node.crt", "node.key"):
            shutil.copy(os.path.join(self.files.folder, name), old.folder)
            shutil.copy(os.path.join(new.folder, name), self.files.folder)
        for connection in connections:
            with connection:
                connection.call("CONFIG", "SET", "tls-cert-file", self.files.certificate)
        with self.assertRaises(ssl.SSLError):
            bus_serial(cluster.nodes[0], old)

        # The source of a slot move dials its target, which has only the new authority.
        source, _, target = cluster.nodes
        target.stop()
        target.start()
        cluster.wait_healthy()
        before = len(cluster.slots_of(target))
        move = ["--from", source.node_id(), "--to", target.node_id(), "--slots", 10, "--yes"]
        cluster.slotmesh("reshard", *words, *move)
        self.assertEqual(len(cluster.slots_of(target)), before + 10)

    def test_a_cluster_whose_certificates_have_expired_needs_only_new_files(self):
        cluster = self.start(3, {"appendonly": "yes"})
        words = self.files.slotmesh_cli()
        run([self.settings.cli_binary, "create", *(node.address for node in cluster.nodes), *words])
        cluster.wait_healthy()

        def install(seconds_left):
            issue_certificate(os.path.join(self.files.folder, "node"), seconds_left)
            shutil.copy(self.files.certificate, self.files.ca)

        def check():
            command = [self.settings.cli_binary, "check", "--node", cluster.nodes[0].address]
            return run([*command, *words], check=False)

        connections = [node.connect() for node in cluster.nodes]
        install(seconds_left=-60)
        for connection in connections:
            with connection:
                connection.call("CONFIG", "SET", "tls-cert-file", self.files.certificate)
        self.assertRegex(check(), r"(?s)has expired.*Replace the certificate files")
        install(seconds_left=90 * DAY)
        wait_until(lambda: "nothing wrong" in check(), 15, "the cluster is healthy", pause=0.1)

    def test_a_restriction_that_the_bus_cannot_apply_is_logged(self):
        (node,) = self.start(1, {"tls-protocols": "TLSv1.3"}).nodes
        self.assertIn("'tls-protocols' has no effect on the cluster bus", node.process.log())
        self.assertNotIn("'tls-ciphers'", node.process.log())
        node.call("CONFIG", "SET", "tls-ciphers", "HIGH")
        self.assertIn("'tls-ciphers' has no effect on the cluster bus", node.process.log())


if __name__ == "__main__":
    unittest.main()
