#!/usr/bin/python3
"""Which classes e2e/run starts and in which order, and the tables behind that."""

import random
import re
import tempfile
import unittest
from pathlib import Path

from runner import costs, schedule, stages
from runner.costs import Cost


class Order(unittest.TestCase):
    def test_the_longest_start_first(self):
        plan = schedule.Schedule({"short": Cost(1, 0), "long": Cost(9, 0), "mid": Cost(5, 0)}, 2)
        self.assertEqual([plan.start(), plan.start()], [["long", "mid"], []])
        plan.finish("mid")
        self.assertEqual(plan.start(), ["short"])

    def test_a_class_that_computes_takes_a_core(self):
        places = schedule.PLACES_PER_CORE
        plan = schedule.Schedule({"computes": Cost(9, 9), "waits": Cost(5, 0)}, places)
        self.assertEqual(plan.start(), ["computes"])

    def test_each_class_runs_once_for_any_costs_and_places(self):
        for seed in range(50):
            draw = random.Random(seed)
            table = {str(i): Cost(draw.uniform(0, 9), draw.uniform(0, 30)) for i in range(20)}
            results = list(schedule.run(table, draw.randint(1, 8), int))
            self.assertCountEqual(results, [(name, int(name)) for name in table], seed)


class Table(unittest.TestCase):
    def test_a_record_replaces_measured_rows_and_drops_classes_that_are_gone(self):
        with tempfile.NamedTemporaryFile() as file:
            costs.record({"a": Cost(1, 1), "b": Cost(2, 2), "c": Cost(3, 3)}, "abc", file.name)
            costs.record({"a": Cost(7, 0.5)}, "abd", file.name)
            self.assertEqual(costs.read(file.name), {"a": Cost(7, 0.5), "b": Cost(2, 2)})

    def test_a_class_that_grows_at_night_starts_first_and_keeps_its_places(self):
        recorded = costs.read()
        nightly = costs.nightly(recorded)
        places = sum(schedule.places_of(recorded[name]) for name in costs.NIGHTLY_MINUTES)
        ordinary = stages.select({name: [] for name in nightly}, stages.ORDINARY, stages.read())
        plan = schedule.Schedule({name: nightly[name] for name in ordinary}, places)
        self.assertCountEqual(plan.start(), costs.NIGHTLY_MINUTES)

    def test_the_slowest_come_first(self):
        table = costs.slowest({"a": Cost(1, 1), "b": Cost(3, 0), "c": Cost(2, 2)}, 2)
        self.assertEqual([line.split()[-1] for line in table.splitlines()[1:]], ["b", "c"])


class Stages(unittest.TestCase):
    def read(self, text):
        path = Path(self.enterContext(tempfile.TemporaryDirectory()), "stages.txt")
        path.write_text(text)
        return stages.read(path)

    def test_the_row_of_a_class_overrides_that_of_its_module_and_the_rest_is_core(self):
        table = self.read("# Text.\n\ndeploy a.One\nfaults a\ncore a.Two\n")
        tests = {name: ["test"] for name in ("a.One", "a.Two", "a.Three", "ab.One")}
        self.assertEqual(
            {stage: list(stages.select(tests, [stage], table)) for stage in stages.ORDINARY},
            dict(core=["a.Two", "ab.One"], faults=["a.Three"], deploy=["a.One"], upgrade=[]),
        )

    def test_a_stage_does_not_lose_a_module_that_cannot_be_imported(self):
        (failure,) = unittest.TestLoader().loadTestsFromName("test_absent")
        name, method = failure.id().rsplit(".", 1)
        self.assertIn(name, stages.select({name: [method]}, ["faults"], {"test_absent": "faults"}))

    def test_a_row_that_would_lose_or_repeat_a_test_is_refused(self):
        for text in ("fault a", "faults", "faults a b", "faults a\ndeploy a"):
            with self.subTest(text), self.assertRaises(ValueError):
                self.read(text)

    def test_each_row_names_a_module_or_a_class_that_exists(self):
        known = set()
        for path in stages.PATH.parent.glob("tests/test_*.py"):
            classes = re.findall(r"^class (\w+)", path.read_text(encoding="utf-8"), re.MULTILINE)
            known |= {path.stem, *(f"{path.stem}.{name}" for name in classes)}
        self.assertEqual(set(stages.read()) - known, set())


if __name__ == "__main__":
    unittest.main()
