"""What an idle member keeps running, and what still answers while its disk hangs."""

from harness.cluster import Cluster
from harness.disks import FaultyDisk
from harness.node import Node
from harness.suite import E2eTest, slotmesh_only
from harness.threads import threads_of
from harness.waits import retry_unless, wait_until

# The engine, control, its disk, signals, HTTP, the bus's listener, and gRPC's deferred tasks. The
# threads of libraries have other names, and gRPC varies their number.
OWN_THREADS = 7
# gRPC starts these by the number of cores, unless the bus avoids them.
POOLS = {"event_engine", "nexting_thread"}


@slotmesh_only("its threads")
class IdleTest(E2eTest):
    def test_threads_end_with_their_work(self):
        cluster = self.form_cluster(Cluster(self.settings, self.path("threads")))

        def names_of(pid):
            return {thread.id: thread.name for thread in threads_of(pid)}

        def has_only_its_own(pid):
            names = names_of(pid)
            retry_unless(list(names.values()).count(names[pid]) == OWN_THREADS, names)
            return True

        for node in cluster.nodes:
            pid = node.process.pid
            self.assertEqual(POOLS.intersection(names_of(pid).values()), set())
            wait_until(lambda pid=pid: has_only_its_own(pid), 10,
                       f"the other threads of {node} have ended")
            self.assertEqual(POOLS.intersection(names_of(pid).values()), set())

    def test_the_admin_service_answers_while_the_ledgers_disk_hangs(self):
        node = Node(self.settings, self.path("disk"))
        self.addCleanup(node.release)
        disk = FaultyDisk(self.path("faults"), node)
        node.start()
        cluster = Cluster.of(self.settings, [node])
        node.call("CLUSTER", "ADDSLOTSRANGE", 1, 16383)
        with node.connect() as connection:
            with disk.hanging():
                connection.send("CLUSTER", "ADDSLOTS", 0)
                wait_until(disk.has_hung, 10, "a sync hangs")
                self.assertIn("Ready to accept connections", cluster.slotmesh("logs"))
            self.assertEqual(connection.read(), "OK")
