"""One production cluster with all features and full memory, under moves, kills and rotations.

SLOTMESH_SOAK_MINUTES sets the length, and SLOTMESH_SEED the choices. The file `timeline` in the
test's folder lists each change, and each sample of the resources.
"""

import collections
import os
import threading
import time

from harness import network
from harness.settings import rounds
from harness.suite import E2eTest, slotmesh_only
from harness.waits import retry_unless, wait_until
from soak.changes import Disturbances, Moves
from soak.client import Client
from soak.deployment import (
    BANK_DATABASE,
    CACHE_DATABASE,
    LIMITED_USER,
    SINGLE_PORT_OFFSET,
    Deployment,
)
from soak.levels import levels_of
from soak.loops import Loops
from soak.restores import BASE_SECONDS, KEEP_SECONDS, Restores
from soak.timeline import Timeline
from soak.traffic import Bank, Cache, Flood

MINUTES = float(os.environ.get("SLOTMESH_SOAK_MINUTES") or rounds(10, nightly=60))
SEED = int(os.environ.get("SLOTMESH_SEED") or 1)
# The backup grows until the nodes first prune it.
WARM_UP_SECONDS = KEEP_SECONDS + 2 * BASE_SECONDS
# An emptied node may use this much more memory than a new one, as for its events and statistics.
RESIDUE_BYTES = 8 << 20
# Its bus connections may hold this much besides, because gRPC keeps read buffers after a slot move.
BUS_BUFFER_BYTES = 6 << 20


@slotmesh_only("slotmesh's tool")
class SoakTest(E2eTest):
    def setUp(self):
        self.assertGreater(MINUTES * 60, WARM_UP_SECONDS + 30, "the run ends during its warm-up")
        network.join()
        self.cluster = cluster = Deployment(self.settings, self.folder)
        self.addCleanup(cluster.close)
        cluster.start()
        self.memory_when_new = cluster.survivors_memory()
        self.timeline = Timeline(cluster.folder / "timeline")
        self.failed = threading.Event()
        self.samples = []
        ordinary, single = cluster.endpoints(), cluster.endpoints(7000 + SINGLE_PORT_OFFSET)
        removed = cluster.removed
        self.banks = (Bank(Client(ordinary, removed), 40, SEED),
                      Bank(Client(single, removed, BANK_DATABASE), 12, SEED))
        self.caches = (Cache(Client(ordinary, removed)),
                       Cache(Client(single, removed, CACHE_DATABASE)))
        self.flood = Flood(Client(cluster.endpoints(user=LIMITED_USER), removed))
        self.applications = (*self.banks, *self.caches, self.flood)
        wait_until(self.fill_memory, 60, "each primary evicts")

    def fill_memory(self):
        for _ in range(200):
            self.caches[0].turn()
        return all(self.cluster.evictions())

    def await_traffic(self):
        """Waits until each application has begun and finished a turn."""
        wanted = {one: one.turns + 2 for one in self.applications}
        wait_until(lambda: self.failed.is_set() or all(one.turns >= wanted[one] for one in wanted),
                   30, "all applications are served")

    def sample(self):
        self.samples.append((time.monotonic(), self.cluster.resources()))
        self.timeline.note(str(self.samples[-1][1]))

    def soak(self):
        restores = Restores(self.settings, self.cluster, self.timeline, self.banks, SEED)
        moves = Moves(self.cluster, self.timeline, self.banks[0].accounts, SEED)
        disturbances = Disturbances(self.cluster, self.timeline, moves, self.await_traffic, SEED)
        with Loops(self.failed) as traffic, Loops(self.failed) as operators:
            for application in self.applications:
                traffic.repeat(application.turn, 0.2)
            operators.repeat(moves.turn, 7)
            operators.repeat(disturbances.turn, 17)
            operators.repeat(restores.turn, 50)
            operators.repeat(self.sample, 3)
            self.failed.wait(MINUTES * 60)
        counts = self.timeline.counts()
        print(", ".join(f"{count} {name}" for name, count in counts.most_common()))
        self.assertLessEqual({"restore", *Moves.NAMES, *disturbances.names}, set(counts))

    def check_data(self):
        for bank in self.banks:
            for account in bank.accounts:
                bank.check(account)
        steps = sum(account.steps for bank in self.banks for account in bank.accounts)
        retries = sum((one.client.retries for one in self.applications), collections.Counter())
        cursors = [bank.cursors for bank in self.banks]
        print(f"{steps} synced steps, {sum(cursors)} cursors; retries: {dict(retries)}")
        self.assertNotIn(0, cursors)

    def check_levels(self):
        warm = self.samples[0][0] + WARM_UP_SECONDS
        levels = levels_of([sample for taken, sample in self.samples if taken > warm])
        print("; ".join(map(str, levels)))
        self.assertEqual([level for level in levels if level.grows], [])

    def await_residue_below(self, limit):
        def has_returned():
            residue = self.cluster.survivors_memory() - self.memory_when_new
            retry_unless(residue < limit, f"{residue} bytes remain, and the limit is {limit}")
            return f"{residue / 1e6:.1f} MB"

        return wait_until(has_returned, 5, "the memory is free")

    def check_memory_returns(self):
        """A full node makes room for a leak by evicting, so only an emptied one shows it."""
        for node in self.cluster.nodes("primary"):
            self.cluster.admin(node).call("FLUSHALL", "SYNC")
        self.banks[1].client.route("")("FLUSHALL", "SYNC")
        before = self.await_residue_below(RESIDUE_BYTES + BUS_BUFFER_BYTES)
        self.cluster.reconnect_bus()
        after = self.await_residue_below(RESIDUE_BYTES)
        print(f"an emptied node has {before} more than a new one, and {after} after reconnecting")

    def test_no_write_is_lost_each_moment_restores_and_resources_stay_level(self):
        self.soak()
        for check in (self.check_data, self.check_levels, self.check_memory_returns):
            with self.subTest(check.__name__):
                check()
