"""What was released works in every later build: names of the public surface, and stored clusters.

docs/internals/releases.md says how a release adds to both.
"""

import contextlib
import json
import os
import pathlib
import re
import shutil
import typing
import unittest

from harness.backups import BackupTest
from harness.cluster import Cluster
from harness.node import Node
from harness.process import attempt, json_in, run
from harness.settings import ROOT
from harness.slots import hash_slot
from harness.suite import E2eTest, cases, expand_cases, slotmesh_only
from harness.waits import wait_until
from promises import backups, graph, shared, stored, surface, versions, whole

Contents = dict[str, typing.Any]
EXIT_NOT_LET_IN = 4


def contents_of(release: str) -> Contents:
    with open(os.path.join(stored.CLUSTERS, release, stored.CONTENTS), encoding="utf-8") as file:
        return json.load(file)


RELEASES = sorted(os.listdir(stored.CLUSTERS))
WITH_DATABASES = [release for release in RELEASES if whole.DATABASES in contents_of(release)]
WITH_SHARED = [release for release in RELEASES if shared.ENTRY in contents_of(release)]
WITH_GRAPH = [release for release in RELEASES if graph.ENTRY in contents_of(release)]


@slotmesh_only("its own promises")
class VersionTest(E2eTest):
    def test_a_released_version_is_reported_only_by_its_own_programs(self):
        version = versions.reported_by(self.settings.node_binary)
        self.assertEqual(versions.conflict(version, versions.released()), "")

    def test_a_changed_source_conflicts_with_a_release_but_a_changed_page_does_not(self):
        checkout = pathlib.Path(self.path("checkout"))
        run(["git", "init", "-q", checkout])

        def digest_after_writing(name, text):
            (checkout / name).parent.mkdir(exist_ok=True)
            (checkout / name).write_text(text)
            return versions.digest_of_sources(str(checkout))

        releases = {"1.0.0": digest_after_writing("node/main.cc", "old")}
        for name in ("README.md", "docs/chart.svg", "e2e/releases.txt"):
            digest = digest_after_writing(name, "new")
            self.assertEqual(versions.conflict("1.0.0", releases, lambda d=digest: d), "", name)
        digest = digest_after_writing("node/main.cc", "new")
        self.assertIn("other sources", versions.conflict("1.0.0", releases, lambda: digest))
        self.assertEqual(versions.conflict("1.0.1", releases, lambda: digest), "")


@slotmesh_only("its own promises")
class SurfaceTest(E2eTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.released = surface.released()
        with contextlib.ExitStack() as stack:
            cls.found = surface.collect(cls.settings, cls.folder, stack, cls.released)

    def test_nothing_has_vanished(self):
        self.assertEqual("\n".join(surface.missing(self.released, self.found)), "")
        self.assertGreater(len(self.released), 1000)

    def test_the_reference_lists_every_metric_of_running_nodes(self):
        """The page comes from full_snapshot.h, where an empty list would hide a metric."""
        with open(os.path.join(ROOT, "docs/reference/metrics.md"), encoding="utf-8") as file:
            rows = re.findall(r"^\| `(slotmesh_\w+)` \| (\w+) ", file.read(), re.MULTILINE)
        suffixes = {"histogram": ("_bucket", "_sum", "_count")}
        listed = {name + suffix for name, kind in rows for suffix in suffixes.get(kind, ("",))}
        shown = {line.split(" ")[1] for line in self.found if line.startswith("metric ")}
        self.assertEqual(shown - listed, set())


@slotmesh_only("its own files")
@expand_cases
class StoredClusterTest(E2eTest):
    def assert_none(self, differences: list[str]) -> None:
        self.assertEqual("\n".join(differences), "")

    def open_cluster(self, release: str) -> Cluster:
        """Starts a copy of the stored cluster."""
        folder = self.path(self._testMethodName)
        shutil.copytree(os.path.join(stored.CLUSTERS, release), folder)
        cluster = Cluster.of(self.settings, stored.nodes_in(self.settings, folder))
        self.addCleanup(cluster.close)
        cluster.start()
        cluster.wait_healthy()
        return cluster

    def load(
        self, release: str, port: str, name: str, options: dict[str, object], cluster: bool = False
    ) -> Node:
        """Starts a new node that has only the file or folder `name` of a stored node."""
        node = Node(self.settings, self.path(self._testMethodName), options, cluster)
        self.addCleanup(node.release)
        os.makedirs(node.folder)
        source = os.path.join(stored.CLUSTERS, release, f"node-{port}", name)
        copy = shutil.copytree if os.path.isdir(source) else shutil.copy
        copy(source, os.path.join(node.folder, name))
        node.start()
        return node

    def assert_loads_alone(self, release: str, name: str, options: dict[str, object]) -> None:
        expected = contents_of(release)
        if release in WITH_DATABASES:
            options = {**options, "databases": whole.ALL_INDEXES}
        for port, keys in expected["keys"].items():
            node = self.load(release, port, name, options)
            self.assert_none(stored.lost(keys, stored.keys_of(node), port))
            if release in WITH_DATABASES:
                wanted = whole.stored_by_index(expected, port)
                self.assert_none(whole.differences(wanted, whole.by_index(node), port))

    @cases(*RELEASES)
    def test_opens_whole(self, release: str) -> None:
        cluster = self.open_cluster(release)
        expected = contents_of(release)
        databases = expected.pop(whole.DATABASES, None)
        expected.pop(whole.INDEXES, None)
        expected.pop(shared.ENTRY, None)
        expected.pop(graph.ENTRY, None)
        self.assert_none(stored.lost(expected, stored.contents(cluster.nodes)))
        if databases is None:
            return
        whole.prepare(cluster.nodes, map(whole.name_of, databases.values()))
        for node in cluster.nodes:
            found = whole.databases(cluster, node)
            self.assert_none(whole.differences(databases, found, str(node.port)))

    @cases(*WITH_SHARED)
    def test_users_settings_namespaces_events_and_the_secret_stay(self, release: str) -> None:
        cluster = self.open_cluster(release)
        expected = contents_of(release)[shared.ENTRY]
        whole.prepare(cluster.nodes, [shared.TENANT])
        secret = pathlib.Path(self.path(f"secret-{release}"))
        secret.write_text(expected["secret"], encoding="utf-8")
        for node in cluster.nodes:
            self.assert_none(stored.lost(expected["config"], shared.config(node), str(node.port)))
            bus = f"{node.host}:{node.port + 10000}"
            words = (self.settings.cli_binary, "nodes", "--bus", bus)
            self.assertEqual(attempt(*words)[0], EXIT_NOT_LET_IN)
            self.assertEqual(attempt(*words, "--secret-file", secret)[0], 0)
        self.assertEqual(set(expected["events"]) - set(shared.events(cluster)), set())

    def assert_has_the_graph(self, release: str, node: Node) -> None:
        self.assertEqual(graph.restored_vectors(node), [contents_of(release)[graph.ENTRY]])
        self.assertEqual(graph.missed_vectors(node), [])

    @cases(*WITH_GRAPH)
    def test_the_append_only_folder_keeps_the_graph(self, release: str) -> None:
        self.assert_has_the_graph(release, self.open_cluster(release).nodes[0])

    @cases(*WITH_GRAPH)
    def test_the_rdb_file_keeps_the_graph(self, release: str) -> None:
        port = min(contents_of(release)["keys"])
        node = self.load(release, port, "dump.rdb", {"databases": whole.ALL_INDEXES})
        self.assert_has_the_graph(release, node)

    @cases(*WITH_SHARED)
    def test_the_continuous_backup_resumes(self, release: str) -> None:
        cluster = self.open_cluster(release)
        target = pathlib.Path(cluster.nodes[0].folder).with_name(stored.CONTINUOUS_BACKUP)
        cluster.node_of(cluster.owners()[hash_slot("later")]).call("SET", "later", 1)
        words = ("restore", target, "--match", "later", "--replace", "--dry-run", "-o", "json",
                 "--server-binary", self.settings.node_binary)
        wait_until(lambda: json_in(cluster.slotmesh(*words))["restored"] == 1, 30,
                   "the backup has the new key", pause=0.5)

    @cases(*WITH_DATABASES)
    def test_the_replica_takes_over_the_databases(self, release: str) -> None:
        cluster = self.open_cluster(release)
        first, _, replica = cluster.nodes
        databases = contents_of(release)[whole.DATABASES]
        whole.prepare(cluster.nodes, map(whole.name_of, databases.values()))
        wait_until(lambda: replica.info("replication").get("master_link_status") == "up"
                   and first.info("replication").get("in_sync_copies") == "2", 30,
                   "the replica is in sync")
        cluster.slotmesh("failover", replica.address, node=replica)
        cluster.wait_healthy()
        for database in databases.values():
            if database["address"] == first.address:
                database["address"] = replica.address
        self.assert_none(whole.differences(databases, whole.databases(cluster, replica)))

    @cases(*RELEASES)
    def test_each_rdb_file_loads_alone(self, release: str) -> None:
        self.assert_loads_alone(release, "dump.rdb", {})

    @cases(*RELEASES)
    def test_each_append_only_folder_loads_alone(self, release: str) -> None:
        """In the cluster, a full copy from the primary could hide a loss in the replica's files."""
        self.assert_loads_alone(release, "appendonlydir", {"appendonly": "yes"})

    @cases(*WITH_DATABASES)
    def test_a_new_cluster_restores_the_databases_of_each_rdb_file(self, release: str) -> None:
        """Without the ledger, the names and limits come from the file's AUX fields.

        A cluster need not restore a database that has no keys.
        """
        expected = contents_of(release)
        for port, indexes in expected[whole.INDEXES].items():
            node = self.load(release, port, "dump.rdb", {}, cluster=True)
            cluster = Cluster.of(self.settings, [node])
            cluster.form()
            wanted = {name: {**expected[whole.DATABASES][name], "address": node.address}
                      for name in indexes if expected[whole.DATABASES][name]["keys"]}
            whole.prepare([node], map(whole.name_of, wanted.values()))
            whole.await_count(cluster, len(wanted))
            found = whole.databases(cluster, node)
            filled = {name: database for name, database in found.items() if database["keys"]}
            self.assert_none(whole.differences(wanted, filled, port))


@slotmesh_only("its own promises")
@expand_cases
class StoredBackupTest(BackupTest):
    @cases(*sorted(os.listdir(backups.FOLDER)))
    def test_both_kinds_of_backup_restore(self, name):
        self.target = os.path.join(backups.FOLDER, name)
        if name.endswith("encrypted"):
            self.target_options = ["--key-file", self.write("key", backups.KEY_TEXT)]
        (node,) = self.form(1)
        full = next(row for row in self.backup("list")["backups"] if row["kind"] == "full")
        for words, wanted in ((("--at", full["to"]), backups.BEFORE), ((), backups.AFTER)):
            node.call("FLUSHALL")
            self.restore(node, "--replace", *words)
            self.assertEqual({key: node.call("GET", key) for key in node.call("KEYS", "*")}, wanted)
        self.assertEqual(node.call_single("GET", "whole"), b"1")
        self.assertEqual(self.values("timeout"), ["77"])
        self.assertIsNotNone(self.log_in(node, "app", "word"))
        self.assertEqual(self.verify("--deep")["faults"], [])

    def assert_restores_the_cluster(self, release: str, folder: str) -> None:
        expected = contents_of(release)
        self.target = os.path.join(stored.CLUSTERS, release, folder)
        (node,) = self.form(1)
        self.restore(node)
        whole.prepare([node], [shared.TENANT])
        keys = {key: value for some in expected["keys"].values() for key, value in some.items()}
        wanted = {name: {**database, "address": node.address}
                  for name, database in expected[whole.DATABASES].items()}
        found = {**whole.databases(self.cluster, node), "ordinary": {"keys": stored.keys_of(node)}}
        self.assertEqual(whole.differences({**wanted, "ordinary": {"keys": keys}}, found), [])
        self.assertEqual(stored.lost(expected[shared.ENTRY]["config"], shared.config(node)), [])
        self.assertEqual(self.verify("--deep")["faults"], [])

    @cases(*WITH_SHARED)
    def test_the_full_backup_of_a_release_restores(self, release: str) -> None:
        self.assert_restores_the_cluster(release, stored.FULL_BACKUP)

    @cases(*WITH_SHARED)
    def test_the_continuous_backup_of_a_release_restores(self, release: str) -> None:
        self.assert_restores_the_cluster(release, stored.CONTINUOUS_BACKUP)


if __name__ == "__main__":
    unittest.main()
