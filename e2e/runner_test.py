#!/usr/bin/python3
"""The order in which e2e/run starts classes, and the table behind it."""

import random
import tempfile
import unittest

from runner import costs, schedule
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

    def test_the_slowest_come_first(self):
        table = costs.slowest({"a": Cost(1, 1), "b": Cost(3, 0), "c": Cost(2, 2)}, 2)
        self.assertEqual([line.split()[-1] for line in table.splitlines()[1:]], ["b", "c"])


if __name__ == "__main__":
    unittest.main()
