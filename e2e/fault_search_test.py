#!/usr/bin/python3
"""The parts of the fault search that need no processes: its scenarios, promises and histories."""

import unittest

from fault_search import promise
from fault_search.draw import scenario_of
from fault_search.history import History, Write
from fault_search.scenario import (
    PRESSURES,
    Cut,
    Mishap,
    NodeFault,
    Port,
    Scenario,
    primaries,
    replicas,
)

NIGHTLY = [scenario_of(seed) for seed in range(1, 301)]


class Draws(unittest.TestCase):
    def test_a_seed_repeats_its_scenario(self):
        self.assertEqual(NIGHTLY[:50], [scenario_of(seed) for seed in range(1, 51)])

    def test_faults_name_members_that_exist_and_strike_each_once(self):
        for scenario in map(scenario_of, range(5000)):
            members = {*primaries(scenario.shards), *replicas(scenario.shards)}
            for fault in scenario.faults:
                self.assertTrue(fault.members and members.issuperset(fault.members), scenario)
            struck = scenario.struck_by(*Mishap)
            self.assertEqual(len(struck), len(set(struck)), scenario)

    def test_a_night_has_each_fault_except_pressures_alone_and_in_a_pair(self):
        for count in (1, 2):
            faults = [fault for one in NIGHTLY if len(one.faults) == count for fault in one.faults]
            kinds = {fault.port if isinstance(fault, Cut) else fault.mishap for fault in faults}
            self.assertEqual(kinds, {*Port, *Mishap} - {*PRESSURES})

    def test_four_seeds_have_all_pressures_and_allow_no_disturbance(self):
        for seed, kind in enumerate(PRESSURES, 1001):
            self.assertTrue(scenario_of(seed).struck_by(kind))
            self.assertEqual(promise.promise_for(scenario_of(seed)), promise.UNDISTURBED)


class Promises(unittest.TestCase):
    def promised(self, *faults, shards=3):
        return promise.promise_for(Scenario(faults, shards))

    def test_a_cluster_survives_a_minority_of_its_primaries_or_all_replicas(self):
        def survives(members, shards):
            return bool(self.promised(NodeFault(Mishap.KILLED, tuple(members)), shards=shards))

        self.assertTrue(survives(primaries(3), shards=7))
        self.assertFalse(survives(primaries(2), shards=4))
        self.assertTrue(survives(replicas(3), shards=3))
        self.assertFalse(survives(["p1", "r1"], shards=7))

    def test_a_cluster_survives_one_link_in_either_direction(self):
        link = Cut((("p0", "p1"), ("p1", "p0")))
        self.assertEqual(self.promised(link), promise.AROUND_A_LINK)
        self.assertIsNone(self.promised(Cut((("p0", "p1"), ("p0", "p2")))))
        self.assertIsNone(self.promised(link, NodeFault(Mishap.KILLED, ("r1",))))


class Histories(unittest.TestCase):
    def setUp(self):
        self.history = History()
        for time, address in ((1, "a"), (2, "a"), (6, "b"), (7, "a"), (8, "a")):
            self.history.writes.append(Write(f"k{time}", time, address))

    def test_a_silence_counts_from_the_write_before_the_period_until_its_end(self):
        self.assertEqual(self.history.longest_silence(5, 8), 4)
        self.assertEqual(self.history.longest_silence(6, 8), 1)
        self.assertEqual(self.history.longest_silence(6, 20), 12)
        self.assertEqual(self.history.longest_silence(3, 5), 3)

    def test_each_turn_of_a_primary_counts(self):
        self.assertEqual(self.history.primaries(3, 9), ["a", "b", "a"])
        self.assertEqual(self.history.keys_of_last_primary(0), {"k7", "k8"})


if __name__ == "__main__":
    unittest.main()
