"""The tool changes the cluster that it is meant to, and reports only what it has done."""

import os
from pathlib import Path

from harness.cluster import Cluster
from harness.outages import OutageTest
from harness.process import attempt
from harness.suite import slotmesh_only
from harness.waits import node_timeout, wait_until


class ReportTest(OutageTest):
    def tool(self, *words):
        return attempt(self.settings.cli_binary, *words,
                       environment=dict(os.environ, XDG_CONFIG_HOME=self.home))

    def assert_says(self, code, text, *words):
        ended, output = self.tool(*words)
        self.assertEqual(ended, code, output)
        self.assertIn(text, output)
        return output

    def fresh(self, count):
        nodes = [self.make_node() for _ in range(count)]
        for node in nodes:
            node.start()
        return nodes


@slotmesh_only("the tool")
class WhichClusterTest(ReportTest):
    def test_a_list_skips_a_removed_node_and_a_lone_node_is_no_cluster(self):
        first, second, _ = self.form(**{"cluster-secret": "the-first-secret"})
        self.assert_says(0, "", "remove-node", first.address, "--node", second.address)
        wait_until(lambda: first.cluster_info()["cluster_known_nodes"] == "1", 10, "it has left")
        self.assert_says(0, f"{first.address} belongs to no cluster; asking {second.address}",
                         "users", "set", "app", "off", "--node",
                         f"{first.address},{second.address}")
        self.assertIn(b"app", second.call("ACL", "USERS"))

        for words in (["config", "set", "hz", "20"], ["secret", "rotate"]):
            output = self.assert_says(0, "belongs to no cluster", *words, "--node", first.address)
            self.assertNotRegex(output, "all nodes|All members")
        self.assert_says(1, "slotmesh config clear", "add-node", first.address,
                         "--node", second.address)

    def test_a_profile_remembers_its_cluster(self):
        nodes = self.fresh(3)
        profile = Path(self.home, "slotmesh", "prod.conf")
        profile.parent.mkdir()
        profile.write_text(f"node {' '.join(node.address for node in nodes)}\n")
        self.assert_says(0, "", "nodes", "--profile", "prod")
        self.assert_says(0, "serves all", "create", "--profile", "prod")
        stray, *members = nodes
        self.assert_says(0, "", "remove-node", stray.address, "--node", members[0].address)
        wait_until(lambda: stray.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383), 10, "it forms its own")
        self.assert_says(0, "belongs to another cluster than the profile", "users", "set", "app",
                         "off", "--profile", "prod")
        for member in members:
            member.kill()
        self.assert_says(1, "no member of the profile's cluster answers", "users", "set", "app",
                         "off", "--profile", "prod")
        self.assertNotIn(b"app", stray.call("ACL", "USERS"))
        self.assert_says(0, "", "check", "--profile", "prod", "--node", stray.address)

    def test_create_touches_no_formed_cluster(self):
        self.form(1)
        members = [node.address for node in self.nodes]
        before = self.nodes[0].call("CLUSTER", "SLOTS")
        fresh = [node.address for node in self.fresh(2)]
        for named in ([*fresh, members[0]], [*fresh, *members]):
            for more in ([], ["--dry-run"]):
                self.assert_says(1, "belongs to a formed cluster of 6 nodes", "create", *named,
                                 "--replicas", 1, *more)
        self.assert_says(0, "formed already", "create", *members, "--replicas", 1)
        self.assert_says(1, "has 1 replica instead of 2", "create", *members, "--replicas", 2)
        self.assertEqual(self.nodes[0].call("CLUSTER", "SLOTS"), before)

    def test_a_node_that_can_never_join_is_refused_with_the_reason(self):
        member = self.form()[0]
        foreign, twice = self.fresh(2), self.fresh(1)[0]
        Cluster.of(self.settings, foreign).form()
        self.assert_says(1, "belongs to a formed cluster of 2 nodes", "add-node",
                         foreign[0].address, "--node", member.address)
        self.assert_says(0, "", "create", twice.address)
        self.assert_says(1, "is a cluster of its own", "add-node", twice.address, "--node",
                         member.address)
        twice.call("CLUSTER", "RESET")
        self.assert_says(2, "are the same node", "create", twice.address, f"localhost:{twice.port}")


@slotmesh_only("the tool")
class WarningTest(ReportTest):
    def test_a_setting_that_stops_writes_is_warned_of(self):
        asked = ("--node", self.form(1)[0].address)
        for name, fitting in (("min-in-sync", 2), ("min-replicas-to-write", 1)):
            for more in (["--dry-run"], []):
                self.assert_says(0, "NOREPLICAS", "config", "set", name, fitting + 1, *more, *asked)
            self.assertNotIn("warning", self.tool("config", "set", name, fitting, *asked)[1])

    def test_synced_writes_without_replicas_are_warned_of(self):
        asked = ("--node", self.form(0)[0].address)
        for more in (["--dry-run"], []):
            self.assert_says(0, "NOREPLICAS", "config", "set", "write-safety", "synced", *more,
                             *asked)

    def test_a_spare_member_is_offered_to_a_shard_without_a_replica(self):
        primary = self.form(1)[0]
        asked = ("--node", primary.address)
        self.assert_says(0, "", "remove-node", self.cluster.replica_of(primary).address, *asked)
        spare = self.fresh(1)[0]
        self.assert_says(0, "", "add-node", spare.address, *asked)
        self.assert_says(0, f"add-node {spare.address} --replica-of {primary.address}",
                         "rebalance", "--roles", *asked)

    def test_a_restore_that_overwrites_keys_leaves_an_event(self):
        asked = ("--node", self.form()[0].address)
        repository = Path(self.home, "backups")
        self.assert_says(0, "Stored", "backup", "now", "--to", repository, *asked)
        self.assert_says(0, "", "restore", repository, "--replace", *asked)
        wait_until(lambda: "slotmesh restore replace" in self.tool("events", *asked)[1], 5,
                   "the event is recorded")

    def test_a_drain_beside_a_killed_primary_names_it_in_plain_words(self):
        drained, killed, _ = self.form(**{"cluster-node-timeout": node_timeout(6000)})
        asked = ("--node", drained.address)
        self.assert_says(0, "", "database", "create", 1, "--on", drained.address, *asked)
        killed.kill()
        self.assert_says(1, f"{killed.address} does not answer", "drain", drained.address, *asked)

    def test_an_unknown_word_or_loss_is_answered_with_the_right_one(self):
        self.assert_says(2, "use slotmesh remove-node", "del-node", "7000")
        self.assert_says(2, "Did you mean evictions?", "drain", "7000",
                         "--accept-data-loss=eviction")
        self.assert_says(2, "the value is empty", "drain", "7000", "--accept-data-loss=")

    def test_a_wipe_deletes_only_what_dev_up_has_made(self):
        folder = Path(self.home, "data")
        foreign = [folder / "17", folder / "2025" / "a.txt", folder / "7000" / "nodes.conf"]
        unmarked = [folder / "7001" / "nodes.conf", folder / "7001" / "node.log"]  # As from 0.2.0.
        for file in foreign + unmarked:
            file.parent.mkdir(parents=True, exist_ok=True)
            file.touch()
        self.assert_says(0, "which dev up has not made", "dev", "down", "--wipe", "--dir", folder)
        self.assertEqual([file for file in foreign + unmarked if file.exists()], foreign)
