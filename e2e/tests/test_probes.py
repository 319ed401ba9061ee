"""/livez and /readyz under idle connections, at the limit of files, and after a shard's loss."""

import contextlib
import http.client
import os
import resource
import socket

from harness.cluster import Cluster
from harness.node import Node
from harness.single_port import SinglePortNode
from harness.suite import E2eTest, slotmesh_only
from harness.waits import wait_until


def http_port(node: Node) -> int:
    return int(node.metrics_address.rpartition(":")[2])


def probe(node: Node, path: str, host: str = "127.0.0.1") -> int:
    with contextlib.closing(http.client.HTTPConnection(host, http_port(node), timeout=20)) as page:
        page.request("GET", path)
        return page.getresponse().status


@slotmesh_only("its HTTP port")
class ProbeTest(E2eTest):
    def standalone(self, options: dict[str, object] | None = None) -> Node:
        node = Node(self.settings, self.folder, options, cluster=False)
        self.addCleanup(node.release)
        node.start()
        return node

    def hold(self, port: int, count: int, request: bytes = b"") -> None:
        for _ in range(count):
            connection = socket.create_connection(("127.0.0.1", port))
            self.addCleanup(connection.close)
            connection.sendall(request)

    def test_idle_and_slow_connections_keep_no_probe_out(self) -> None:
        node = self.standalone()
        for request in (b"", b"GET /livez HT"):
            self.hold(http_port(node), 100, request)
            self.assertEqual([probe(node, path) for path in ("/livez", "/readyz")], [200, 200])

    def test_probes_answer_at_the_limit_of_files(self) -> None:
        node = self.standalone()
        descriptors = f"/proc/{node.process.pid}/fd"
        limit = max(map(int, os.listdir(descriptors))) + 5
        resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, (limit, limit))
        self.hold(node.port, 30)
        wait_until(lambda: len(os.listdir(descriptors)) == limit, 10, "no descriptor is left")
        self.assertEqual([probe(node, "/livez") for _ in range(50)], [200] * 50)

    def test_the_port_listens_on_both_families(self) -> None:
        node = self.standalone({"http-bind": "127.0.0.1 -::1 -192.0.2.1"})
        self.assertEqual([probe(node, "/livez", host) for host in ("127.0.0.1", "::1")], [200, 200])

    def test_a_single_port_stays_ready_while_another_shard_is_lost(self) -> None:
        plain = Node(self.settings, self.folder)
        single, lost = (SinglePortNode(self.settings, self.folder) for _ in range(2))
        cluster = self.form_cluster(Cluster.of(self.settings, [plain, single, lost]))
        cluster.slotmesh("database", "create", 0, "--on", single.address)
        wait_until(lambda: probe(single, "/readyz") == 200, 20, "the node is ready")
        lost.kill()
        for node in (plain, single):
            wait_until(lambda one=node: one.cluster_info()["cluster_state"] == "fail", 20, "down")
        wait_until(lambda: probe(single, "/readyz") == 200, 20, "the node is ready")
        self.assertEqual(single.call_single("SET", "key", 1), "OK")
        self.assertEqual(probe(plain, "/readyz"), 503)
