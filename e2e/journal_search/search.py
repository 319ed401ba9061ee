"""The base class of the tests of the search: moves, and then the other readers of the journal."""

from collections.abc import Iterable, Iterator

from harness.backups import QUICK, BackupTest
from harness.settings import Settings
from harness.shared_config import SECONDS
from harness.single_port import SinglePortCluster
from harness.waits import node_timeout, wait_until
from journal_search import states
from journal_search.site import DURABLE, MODULE, OPTIONS, Layout, Site
from journal_search.trial import Trial

_ADVICE = "SLOTMESH_JOURNAL_SEEDS=N reruns seed N alone."


class JournalSearchTest(BackupTest):
    """Each test has its own `site`."""

    settings: Settings

    def setUp(self) -> None:
        super().setUp()
        cluster = SinglePortCluster(self.settings, self.home, 4, {**QUICK, **OPTIONS, **DURABLE})
        self.form_cluster(cluster, replicas=1)
        self.nodes += cluster.nodes
        self.site = Site(cluster, self._single_node().nodes[0])

    def _single_node(self) -> SinglePortCluster:
        cluster = self.second_cluster(1, OPTIONS)
        assert isinstance(cluster, SinglePortCluster)
        return cluster

    def search(self, layouts: Iterable[Layout], *tool_words: object) -> None:
        """Moves each layout, and compares all readers of the journal. Fails with all findings."""
        self.backup("start", "--yes")
        for primary in self.site.primaries:
            primary.await_field("persistence", "backup_state", "recording")
        findings: list[str] = []
        moved = []
        # A clean-up also reports the findings that precede an exception.
        self.addCleanup(lambda: findings and self.fail("\n".join([_ADVICE, *findings])))
        for layout in layouts:
            print(f"seed {layout.seed}", flush=True)
            lines = Trial(self.site, layout, self.home, *tool_words).run()
            findings += [f"seed {layout.seed}: {line}" for line in lines]
            moved.append(layout)
        findings.extend(self._compare_readers(moved))

    def _compare_readers(self, layouts: list[Layout]) -> Iterator[str]:
        cluster = self.site.cluster
        expected = {layout: layout.read(self.site.primaries) for layout in layouts}

        def compare(reader: str, holder: SinglePortCluster) -> list[str]:
            nodes = holder.primaries()
            return [line for layout, state in expected.items() for line in states.differences(
                f"seed {layout.seed}: {reader}", state, layout.read(nodes))]

        restored = self._single_node()
        self.restore(restored.nodes[0], "--at", self.checkpoint(), "--module", MODULE,
                     "--without-config", "--work-dir", self.home)
        yield from compare("the backup", restored)
        # Clients can read a whole database only on a primary.
        self._hand_over()
        yield from compare("the replica", cluster)
        self._hand_over()
        for primary in self.site.primaries:
            primary.call("DEBUG", "LOADAOF")
        yield from compare("the primary's AOF", cluster)
        # Either node of a shard may return as its primary, and then serves its own AOF.
        for node in self.site.replicas + self.site.primaries:
            node.stop()
            # A restarted cluster serves nothing for one such timeout.
            node.options["cluster-node-timeout"] = node_timeout(2000)
        cluster.start()
        self._await_service()
        yield from compare("the restarted node", cluster)

    def _hand_over(self) -> None:
        """Each replica and its primary swap their roles."""
        cluster = self.site.cluster
        for primary in cluster.primaries():
            replica = cluster.await_replica(primary)
            copies = int(primary.info("stats")["sync_full"])
            self.assertEqual(copies, int(primary in self.site.primaries),
                             "a full sync has replaced what the journal had written")
            replica.call("CLUSTER", "FAILOVER")
            wait_until(lambda one=primary: not one.is_primary(), SECONDS, f"{primary} steps down")
            replica.await_field("replication", "role", "master")
        self._await_service()

    def _await_service(self) -> None:
        for node in self.nodes:
            wait_until(lambda one=node: one.cluster_info()["cluster_state"] == "ok", SECONDS,
                       f"{node} serves")
        self.site.cluster.wait_healthy()
