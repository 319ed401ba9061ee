"""Applications that cannot use a cluster run unchanged at one address of a cluster with faults.

All of them share one cluster of three primaries and three replicas, and one sequence of faults.
Each has a database of its own. With `e2e/run --peer redis` they run on one Valkey that is killed
and restarted, which shows that the same bounds on lost jobs hold there.
"""

import contextlib
import dataclasses
import importlib.metadata
import unittest

from harness.application import PROGRESS_SECONDS, PROJECTS, Application, jobs_named_in
from harness.balancer import Balancer
from harness.node import Node
from harness.settings import rounds, valkey_binary
from harness.single_port import SETTLE_SECONDS, SinglePortCluster
from harness.suite import E2eTest, cases, expand_cases
from harness.valkey import as_valkey
from harness.waits import Timeout, wait_until
from harness.wire_log import WireLog

OPTIONS = {
    "appendonly": "yes",
    "write-safety": "synced",
    "min-in-sync": 1,  # A shard of two nodes accepts writes while one is down.
    "shutdown-on-sigterm": "failover",
}
# Each application runs so many new jobs after each fault. They include every kind that it has.
JOBS_PER_PHASE = 5
# The only error replies that applications may see. A single server sends them too.
ORDINARY_ERRORS = (
    "NOSCRIPT",
    "ERR wrong number of arguments for 'mget'",  # Celery 5.2 sends no keys after some reconnects.
    # ioredis probes each connection for this feature of Redis Enterprise, and ignores the error.
    "ERR unknown subcommand 'MAINT_NOTIFICATIONS'",
)


def names(numbers):
    return ", ".join(f"job-{number:06d}" for number in sorted(numbers)) or "none"


def unusable(settings):
    """The projects that cannot run here, each with the reason."""
    reasons = {}
    if settings.kind != "slotmesh":
        reasons["sentinel_client"] = "the peer is no Sentinel"
    if importlib.metadata.version("redis") == "6.1.0":  # Debian 13 has this version.
        reasons["celery"] = "a subscriber of redis-py 6.1.0 deadlocks when it reconnects"
    return reasons


@dataclasses.dataclass(frozen=True)
class Phase:
    """One fault, until all applications have recovered from it."""

    name: str
    stopped_port: int = 0
    crash: bool = False

    def explains(self, cut):
        """After a crash, any node closes the connections that have a request under way."""
        return cut.port == self.stopped_port or (self.crash and cut.command != "")


class Run:
    """The applications behind one address. One that fails leaves the run, and the others stay."""

    def __init__(self, ports, chosen, path, cleanup):
        self.log = WireLog({command for project in PROJECTS.values() for command in project.pops})
        self.phases = {self.log.phase: Phase("start")}  # By the name that the log has.
        self.balancer = Balancer(ports, self.log)
        cleanup(self.balancer.close)
        self.applications = {
            name: Application(PROJECTS[name], self.balancer.port, database, path(name))
            for database, name in enumerate(chosen)
        }
        for application in self.applications.values():
            cleanup(application.close)
            application.start()
        self.await_progress()

    @contextlib.contextmanager
    def during(self, phase):
        self._begin(phase)
        yield
        self.await_progress()

    def working(self):
        return [one for one in self.applications.values() if not one.failure]

    def await_progress(self):
        """Waits until each application has run jobs that were submitted after this call."""
        first = {one: one.submitted for one in self.working()}

        def behind():
            for one in self.working():
                one.supervise()
            new = {one: [n for n in one.ran() if n >= first[one]] for one in self.working()}
            return [one for one, jobs in new.items() if len(jobs) < JOBS_PER_PHASE]

        try:
            wait_until(lambda: not behind(), PROGRESS_SECONDS, "it runs new jobs")
        except Timeout as error:
            for one in behind():
                one.failure = f"in phase {self.log.phase}: {error}"

    def finish(self):
        self._begin(Phase("finish"))
        for one in self.working():
            one.finish()

    def _begin(self, phase):
        name = f"{len(self.phases)}: {phase.name}"
        self.phases[name] = phase
        self.log.phase = name


def await_copies(cluster):
    def all_in_sync():
        copies = [node.info("replication").get("in_sync_copies") for node in cluster.primaries()]
        return copies == ["2"] * 3

    wait_until(all_in_sync, SETTLE_SECONDS, "each shard has its replica in sync")
    cluster.wait_healthy()


def kill_each_primary(run, cluster):
    for primary in cluster.primaries():
        with run.during(Phase(f"kill {primary}", primary.single_port, crash=True)):
            replica = cluster.replica_of(primary)
            primary.kill()
            run.log.note_crash()
            wait_until(replica.is_primary, SETTLE_SECONDS, f"{replica} has taken over")
            run.await_progress()
            primary.start()
            await_copies(cluster)


def move_each_database(run, cluster):
    primaries = cluster.primaries()
    with run.during(Phase("move the databases")):
        rows = cluster.databases()
        if len(rows) < len(run.working()):
            raise AssertionError(f"the list lacks the database of an application: {rows}")
        for row in rows:
            source = cluster.owner_of(row["number"])
            target = primaries[primaries.index(source) - 1]
            cluster.move_database(row["number"], target)
            wait_until(lambda row=row, target=target: cluster.owner_of(row["number"]) is target,
                       SETTLE_SECONDS, f"{target} owns database {row['number']}")


def restart_each_node(run, cluster):
    for node in cluster.nodes:
        with run.during(Phase(f"restart {node}", node.single_port)):
            if node.stop() != 0:
                raise AssertionError(f"{node} did not stop cleanly:\n{node.process.log()[-3000:]}")
            node.start()
            await_copies(cluster)


@expand_cases
class ApplicationTest(E2eTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.outcome = cls.run_on_cluster() if cls.settings.kind == "slotmesh" else cls.run_on_peer()
        cls.outcome.finish()

    @classmethod
    def start_applications(cls, ports):
        chosen = [name for name in PROJECTS if name not in unusable(cls.settings)]
        return Run(ports, chosen, lambda name: f"{cls.folder}/{name}", cls.addClassCleanup)

    @classmethod
    def run_on_cluster(cls):
        cluster = SinglePortCluster(cls.settings, cls.folder, 6, OPTIONS)
        cls.addClassCleanup(cluster.close)
        cluster.start()
        cluster.form(replicas=1)
        await_copies(cluster)
        run = cls.start_applications([node.single_port for node in cluster.nodes])
        for _ in range(rounds(1, 10)):
            kill_each_primary(run, cluster)
            move_each_database(run, cluster)
            restart_each_node(run, cluster)
        return run

    @classmethod
    def run_on_peer(cls):
        if not valkey_binary():
            raise unittest.SkipTest("e2e/install_valkey installs Valkey")
        options = {"appendonly": "yes", "appendfsync": "always"}
        server = Node(as_valkey(cls.settings), cls.folder, options, cluster=False)
        cls.addClassCleanup(server.release)
        server.start()
        run = cls.start_applications([server.port])
        for _ in range(rounds(5, 50)):
            with run.during(Phase("kill", server.port, crash=True)):
                run.balancer.ports = []  # Until it has loaded its data.
                server.kill()
                server.start()
                run.balancer.ports = [server.port]
        return run

    @cases(*PROJECTS)
    def test_runs_its_jobs_through_faults(self, name):
        if reason := unusable(self.settings).get(name):
            self.skipTest(reason)
        application = self.outcome.applications[name]
        errors = self.events_of(application, self.outcome.log.errors)
        self.assertEqual([e for e in errors if not e.text.startswith(ORDINARY_ERRORS)][:5], [])
        if application.failure:
            self.fail(application.failure)
        self.check_jobs(application)

    def test_running_nodes_close_only_connections_whose_request_met_a_crash(self):
        cuts, phases = self.outcome.log.cuts, self.outcome.phases
        self.assertNotEqual(cuts, [])
        self.assertEqual([cut for cut in cuts if not phases[cut.phase].explains(cut)], [])

    def events_of(self, application, events):
        return [event for event in events if event.database == application.database]

    def check_jobs(self, application):
        log = self.outcome.log
        pops = application.project.pops
        cuts = len(self.events_of(application, log.cuts))
        cut_pops = sum(e.command in pops for e in self.events_of(application, log.interrupted))
        popped = [e.text for e in self.events_of(application, log.replies) if e.command in pops]
        delivered = jobs_named_in("".join(popped))
        missing = set(application.acknowledged) - application.ran()
        never_delivered = missing - delivered
        # The worker received these jobs. It then lost a connection, and gave up on them.
        dropped = missing & delivered
        print(f"{len(application.acknowledged)} of {application.submitted} jobs acknowledged")
        self.assertEqual(names(application.wrong_results), "none")
        if not pops:
            self.assertEqual(names(missing), "none")
            return
        print(f"lost with the replies of {cut_pops} interrupted pops: {names(never_delivered)}")
        print(f"dropped by the worker after {cuts} closed connections: {names(dropped)}")
        self.assertLessEqual(len(never_delivered), cut_pops)
        self.assertLessEqual(len(dropped), cuts)
        self.assertLessEqual(application.worker_exits, cuts)


if __name__ == "__main__":
    unittest.main()
