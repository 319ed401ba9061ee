#!/usr/bin/python3
"""Tests the choice of cases and the verdicts of `e2e/bench --pressure`, without any server."""

import itertools
import unittest

from benchmark.pressure.cases import DIMENSIONS, Case, select
from benchmark.pressure.pairwise import covering
from benchmark.pressure.verdicts import Measure, Outcome, Verdict, compare, judge, lasting, summary

CASE = Case("plain", "save", "tiny")


class CasesTest(unittest.TestCase):
    def test_every_two_choices_meet(self) -> None:
        for dimensions, seed in itertools.product((DIMENSIONS, dict.fromkeys("abcdef", "xyz")),
                                                  range(3)):
            rows = covering(dimensions, seed)
            for one, other in itertools.combinations(dimensions, 2):
                self.assertEqual({(row[one], row[other]) for row in rows},
                                 set(itertools.product(dimensions[one], dimensions[other])))

    def test_the_two_widest_dimensions_decide_the_number_of_cases(self) -> None:
        self.assertEqual(len(select("", 1, 1)), len(DIMENSIONS["event"]) * len(DIMENSIONS["hot"]))

    def test_the_seed_decides_the_rows(self) -> None:
        self.assertEqual(covering(DIMENSIONS, 1), covering(DIMENSIONS, 1))
        self.assertNotEqual(covering(DIMENSIONS, 1), covering(DIMENSIONS, 2))

    def test_a_large_case_runs_only_by_its_name(self) -> None:
        self.assertFalse(any(case.large_keys for case in select("save", 1, 1)))
        self.assertEqual([case.keys for case in select("5m-keys", 1, 0.1)], [500_000] * 2)


class VerdictsTest(unittest.TestCase):
    def test_a_count_has_no_tolerance(self) -> None:
        self.assertEqual([judge(CASE, Measure.EVICTED, ours, 100) for ours in (100, 101)],
                         [Verdict.OK, Verdict.BEHIND])

    def test_a_wait_is_at_most_valkeys_or_short(self) -> None:
        pairs = ((9, 1), (11, 1), (50, 50), (54, 50), (56, 50))
        self.assertEqual([judge(CASE, Measure.TAIL, *pair) for pair in pairs],
                         [Verdict.OK, Verdict.BEHIND, Verdict.OK, Verdict.CLOSE, Verdict.BEHIND])

    def test_valkey_does_not_excuse_a_fixed_goal(self) -> None:
        case = Case("strict", "save", "tiny", safety="synced", fixed_tail_goal=True)
        self.assertIs(judge(case, Measure.LOST, 1, 5), Verdict.BEHIND)
        self.assertIs(judge(case, Measure.TAIL, 11, 50), Verdict.BEHIND)

    def test_one_bad_round_counts_for_harm_but_not_for_a_wait(self) -> None:
        good = Outcome({Measure.EVICTED: 0, Measure.TAIL: 1})
        bad = Outcome({Measure.EVICTED: 5, Measure.TAIL: 99}, failure="late")
        self.assertEqual(summary([good, bad, good]),
                         Outcome({Measure.EVICTED: 5, Measure.TAIL: 1}, failure="late"))

    def test_a_finding_lasts_if_it_exceeds_a_tenth_in_each_round(self) -> None:
        theirs = Outcome({Measure.MEMORY: 100, Measure.TAIL: 20, Measure.EVICTED: 0})
        first = Outcome({Measure.MEMORY: 109, Measure.TAIL: 30, Measure.EVICTED: 1})
        second = Outcome({Measure.MEMORY: 120, Measure.TAIL: 23, Measure.EVICTED: 0})
        self.assertEqual(lasting(CASE, [(first, theirs), (second, theirs)]), [Measure.TAIL])

    def test_an_unfinished_event_is_a_finding(self) -> None:
        self.assertEqual(compare(CASE, Outcome(failure="late"), Outcome())[1], ["unfinished: late"])
        self.assertEqual(compare(CASE, Outcome(), Outcome(failure="late"))[1], [])


if __name__ == "__main__":
    unittest.main()
