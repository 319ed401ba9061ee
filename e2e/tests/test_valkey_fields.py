"""The fields by which Valkey's clients and tools recognise a server and its zone."""

import os
import unittest

from harness.process import run
from harness.settings import VALKEY_FOLDER
from harness.suite import ClusterTest, slotmesh_only
from harness.valkey import needs_valkey
from harness.waits import wait_until

ZONE = b"availability-zone"


@slotmesh_only("Redis has none of these fields")
class ValkeyFieldsTest(ClusterTest):
    def test_every_node_shows_the_zones_of_all_that_have_one(self):
        west, east, without = self.cluster.nodes
        west.call("CONFIG", "SET", ZONE, "west")
        east.call("CONFIG", "SET", ZONE, "east")
        self.assertEqual(west.info("server")["availability_zone"], "west")

        def zones(node):
            with node.connect(protocol=3) as connection:
                slots = connection.call("CLUSTER", "SLOTS")
                shards = connection.call("CLUSTER", "SHARDS")
            return (
                {row[2][1]: row[2][3].get(ZONE) for row in slots},
                {one[b"port"]: one.get(ZONE) for shard in shards for one in shard[b"nodes"]},
            )

        wanted = {west.port: b"west", east.port: b"east", without.port: None}
        for node in self.cluster.nodes:
            wait_until(lambda n=node: zones(n) == (wanted, wanted), 20, f"{node} shows the zones")

    def test_info_gives_version_and_mode_under_the_names_of_both_servers(self):
        info = self.cluster.nodes[0].info()
        self.assertEqual((info["redis_version"], info["valkey_version"]), ("8.8.0", "9.1.0"))
        self.assertEqual((info["redis_mode"], info["server_mode"]), ("cluster", "cluster"))

    @needs_valkey
    def test_valkey_cli_checks_the_cluster_and_follows_redirects(self):
        cli, node = os.path.join(VALKEY_FOLDER, "bin", "valkey-cli"), self.cluster.nodes[0]
        self.assertIn("All 16384 slots covered", run([cli, "--cluster", "check", node.address]))
        self.assertEqual(run([cli, "-c", "-p", node.port, "INCR", "foo"]).split()[-1], "1")


if __name__ == "__main__":
    unittest.main()
