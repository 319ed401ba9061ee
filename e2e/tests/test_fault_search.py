"""Clusters under seeded faults lose no write, serve as the manual says, and report what fails.

SLOTMESH_FAULT_SEEDS="7 20-40" selects the seeds. e2e/fault_search/trial.py has the rules.
"""

import os
import unittest

from fault_search import trial
from fault_search.draw import scenario_of
from fault_search.scenario import Cut, Mishap, NodeFault, Scenario
from harness import network
from harness.settings import rounds
from harness.suite import E2eTest, cases, expand_cases, slotmesh_only


def seeds() -> list[int]:
    default = rounds("1-2 1001-1004", nightly="1-300 1001-1040")
    words = os.environ.get("SLOTMESH_FAULT_SEEDS", default).split()
    bounds = [[int(number) for number in word.split("-")] for word in words]
    return [seed for ends in bounds for seed in range(ends[0], ends[-1] + 1)]


class TrialTest(E2eTest):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        network.join()

    def assert_survives(self, scenario: Scenario) -> None:
        print(scenario)
        folder = self.path(self._testMethodName)
        if violations := trial.run(self.settings, folder, scenario):
            self.fail("\n".join([str(scenario), *violations, f"See {folder}/diary"]))


# Only classes run in parallel. In one class, the nightly seeds would take two hours.
@slotmesh_only("its ledger and its diagnosis")
@expand_cases
class SeededEvenTest(TrialTest):
    @cases(*(seed for seed in seeds() if seed % 2 == 0))
    def test_seed(self, seed: int) -> None:
        self.assert_survives(scenario_of(seed))


@slotmesh_only("its ledger and its diagnosis")
@expand_cases
class SeededOddTest(TrialTest):
    @cases(*(seed for seed in seeds() if seed % 2 == 1))
    def test_seed(self, seed: int) -> None:
        self.assert_survives(scenario_of(seed))


@slotmesh_only("its ledger and its diagnosis")
class AvailabilityTest(TrialTest):
    def test_seven_shards_serve_after_three_primaries_die(self) -> None:
        self.assert_survives(Scenario((NodeFault(Mishap.KILLED, ("p0", "p1", "p2")),), shards=7))

    def test_a_primary_that_cannot_hear_the_leader_does_not_stop_its_shard(self) -> None:
        self.assert_survives(Scenario((Cut((("p0", "p1"),)),)))


@slotmesh_only("its ledger and its diagnosis")
class IdentityTest(TrialTest):
    def test_a_replica_with_a_wrong_secret_cannot_recover_the_quorum(self) -> None:
        fault = NodeFault(Mishap.WRONG_SECRET, ("r1",))
        self.assert_survives(Scenario((fault,), synced=False, adviser="r1"))

    def test_a_copy_of_a_running_primary_is_refused(self) -> None:
        fault = NodeFault(Mishap.COPIED, ("p1",))
        self.assert_survives(Scenario((fault,), synced=False, adviser="p0"))

    def test_a_replica_that_was_rolled_back_catches_up(self) -> None:
        self.assert_survives(Scenario((NodeFault(Mishap.ROLLED_BACK, ("r0",)),)))

    def test_a_primary_that_was_rolled_back_loses_no_synced_write(self) -> None:
        fault = NodeFault(Mishap.ROLLED_BACK, ("p1",))
        self.assert_survives(Scenario((fault,), appendfsync="always"))

    def test_a_primary_rolled_back_at_another_port_loses_no_replicated_write(self) -> None:
        fault = NodeFault(Mishap.ROLLED_BACK, ("p1",))
        self.assert_survives(Scenario((fault,), synced=False, moves=True))


if __name__ == "__main__":
    unittest.main()
