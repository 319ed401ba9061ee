"""Who may administer a cluster, and see its pages: nobody without the password."""

import os
import stat
import unittest

from harness.cluster import Cluster
from harness.node import Node, PasswordNode
from harness.on_call import page
from harness.process import CommandFailed, run
from harness.suite import E2eTest, slotmesh_only
from harness.tls import Certificates, TlsNode
from harness.waits import wait_until

PASSWORD = PasswordNode.password
KEYS = 100
AGREE_SECONDS = 90  # Ten of them without a change of members.
LIBRARY = "#!lua name=lib\nredis.register_function('f', function() return 1 end)"


class TlsPasswordNode(TlsNode):
    """Reached by TLS alone, with a password."""

    def __init__(self, certificates, settings, folder, options=None):
        super().__init__(certificates, settings, folder, options)
        self.options.update({"requirepass": PASSWORD, "masterauth": PASSWORD})

    def connect(self, timeout=10.0, protocol=2):
        connection = super().connect(timeout, protocol)
        connection.call("AUTH", PASSWORD)
        return connection


class GuardedTest(E2eTest):
    tls_words = ()

    def cli(self, command, *words):
        return run([self.settings.cli_binary, command, *self.tls_words, *words])

    def form(self, cluster, *words):
        self.addCleanup(cluster.close)
        cluster.start()
        addresses = [node.address for node in cluster.nodes]
        self.cli("create", *addresses, "--password", PASSWORD, *words)
        if not os.environ.get("SLOTMESH_E2E_OLD_NODE"):
            self.assertEqual([node for node in cluster.nodes if not self.refuses(node)], [])
        cluster.wait_healthy()

    def bus_of(self, node):
        return ("--node", node.address, "--bus", f"127.0.0.1:{node.port + 10000}")

    def refuses(self, node, *words):
        """Whether the node's bus turns a caller away who has no password."""
        try:
            self.cli(*(words or ("status",)), *self.bus_of(node))
        except CommandFailed as error:
            if "gave 4:" not in str(error):
                raise
            return True
        return False

    def wait_closed(self, nodes):
        wait_until(lambda: all(self.refuses(node) for node in nodes), AGREE_SECONDS,
                   "every member asks for the secret", pause=0.5)


@slotmesh_only("its bus")
class SecretTest(GuardedTest):
    def setUp(self):
        folder = self.path(self._testMethodName)
        self.cluster = Cluster(
            self.settings, folder, 3, make_node=lambda i, *of_node: PasswordNode(*of_node)
        )

    def fresh_node(self, make=PasswordNode):
        node = make(self.settings, self.path(self._testMethodName))
        self.addCleanup(node.release)
        node.start()
        return node

    def write_keys(self):
        words = ["redis-cli", "-c", "-a", PASSWORD, "-p", self.cluster.nodes[0].port]
        run(words, stdin="".join(f"SET key:{i} {i}\n" for i in range(KEYS)))

    def test_the_bus_is_for_who_knows_the_password(self):
        self.form(self.cluster)
        first = self.cluster.nodes[0]
        stranger = self.fresh_node(Node)
        self.assertTrue(self.refuses(first, "add-node", stranger.address))
        self.assertEqual(stranger.call("CLUSTER", "MEET", "127.0.0.1", first.port), "OK")
        wait_until(lambda: "asks for its cluster's secret" in stranger.process.log(), 20,
                   "the stranger is told why it cannot join")
        self.assertEqual(first.cluster_info()["cluster_known_nodes"], "3")

        # Tools with the password go on, and so do nodes that have it.
        new = self.fresh_node()
        words = ("--node", first.address, "--password", PASSWORD)
        self.cli("add-node", new.address, *words)
        self.assertTrue(self.refuses(new))
        self.cli("reshard", "--to", new.node_id(), "--slots", 10, "--yes", *words)
        another = self.fresh_node()
        run(["redis-cli", "-a", PASSWORD, "--cluster", "add-node", another.address, first.address])
        self.cluster.nodes += [new, another]
        self.cluster.wait_healthy()
        self.wait_closed(self.cluster.nodes)

    def test_a_dead_member_does_not_keep_the_bus_open_and_returns(self):
        self.addCleanup(self.cluster.close)
        self.cluster.start()
        nodes = self.cluster.nodes
        run(["redis-cli", "-a", PASSWORD, "--cluster", "create", "--cluster-yes",
             *(node.address for node in nodes)])
        wait_until(lambda: self.cli("nodes", "--node", nodes[0].address, "--password", PASSWORD,
                                    "-o", "json").count('"voter": true') == 3, 20, "all nodes vote")
        nodes[2].kill()
        self.wait_closed(nodes[:2])
        nodes[2].start()
        self.cluster.wait_healthy()
        self.assertTrue(self.refuses(nodes[2]))

    def test_a_declared_cluster_is_closed_before_it_serves(self):
        self.addCleanup(self.cluster.close)
        nodes = self.cluster.nodes
        for i, node in enumerate(nodes):
            node.options.update({"cluster-primaries": 3,
                                 "cluster-announce-hostname": f"db-{i}.test",
                                 "cluster-seeds": " ".join(seed.address for seed in nodes)})
        self.cluster.start()
        wait_until(lambda: nodes[0].cluster_info()["cluster_state"] == "ok", 60, "it serves")
        self.assertEqual([node for node in nodes if not self.refuses(node)], [])

    def test_the_secret_outlives_a_restart_of_all_nodes(self):
        nodes = self.cluster.nodes
        for node in nodes:
            node.options["appendonly"] = "yes"
        self.form(self.cluster)
        self.write_keys()
        self.wait_closed(nodes)
        for node in nodes:
            path = os.path.join(node.folder, "nodes.conf.secret")
            self.assertEqual(stat.S_IMODE(os.stat(path).st_mode), 0o600)
            node.kill()
        for node in nodes:
            node.start()
        self.assertTrue(all(self.refuses(node) for node in nodes))
        self.cluster.wait_healthy()

    def test_a_cluster_without_a_password_is_as_easy_as_ever(self):
        cluster = self.form_cluster(Cluster(self.settings, self.path("open"), 3))
        self.cli("status", *self.bus_of(cluster.nodes[1]))
        self.assertEqual(cluster.nodes[0].call("CONFIG", "GET", "cluster-secret")[1], b"")


@slotmesh_only("its bus")
class CertificateTest(GuardedTest):
    def test_a_clients_certificate_makes_no_administrator(self):
        files = Certificates(self.folder)
        self.tls_words = files.slotmesh_cli()
        cluster = Cluster(
            self.settings, self.folder, 3,
            make_node=lambda i, *of_node: TlsPasswordNode(files, *of_node),
        )
        self.form(cluster)
        self.wait_closed(cluster.nodes)
        path = self.path("x.lua")
        with open(path, "w", encoding="utf-8") as file:
            file.write(LIBRARY)
        first = cluster.nodes[0]
        words = ("functions", "load", path, *self.bus_of(first))
        with self.assertRaisesRegex(AssertionError, "gave 4:"):
            self.cli(*words)
        self.assertEqual(first.call("FUNCTION", "LIST"), [])
        self.cli(*words, "--password", PASSWORD)
        self.assertEqual(len(first.call("FUNCTION", "LIST")), 1)


@slotmesh_only("its pages")
class PagesTest(E2eTest):
    def test_pages_ask_for_a_user_of_the_server(self):
        node = PasswordNode(self.settings, self.folder, {"http-bind": "0.0.0.0"})
        self.addCleanup(node.release)
        node.start()
        self.assertEqual(self.status(node, "/metrics"), 200)
        self.assertIn("are open to the network", node.process.log())
        self.assertEqual(node.call("CONFIG", "SET", "http-auth", "yes"), "OK")
        node.call("ACL", "SETUSER", "prometheus", "on", ">scrape", "+info")
        for path in ("/", "/api/cluster", "/metrics"):
            self.assertEqual(self.status(node, path), 401)
            self.assertEqual(self.status(node, path, "prometheus:wrong"), 401)
            self.assertEqual(self.status(node, path, "prometheus:scrape"), 200)
            self.assertEqual(self.status(node, path, f"default:{PASSWORD}"), 200)
        self.assertIn(self.status(node, "/healthz"), (200, 503))

    def status(self, node, path, login=None):
        return page(node, path, login)[0]


if __name__ == "__main__":
    unittest.main()
