#!/usr/bin/python3
"""Which classes e2e/run starts and in which order, and the tables behind that."""

import random
import re
import shutil
import subprocess
import sys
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


class OwnLoad(unittest.TestCase):
    def test_a_class_counts_the_cores_that_the_others_use(self):
        self.assertEqual(schedule.cores_beside("a", {"a": Cost(9, 9)}, 8), 0)
        self.assertEqual(schedule.cores_beside("a", {"a": Cost(9, 9), "b": Cost(8, 2)}, 8), 0.25)

    def test_only_those_count_that_fit_beside_it(self):
        table = {"waits": Cost(9, 0)} | {name: Cost(9, 9) for name in "abcd"}
        self.assertEqual(schedule.cores_beside("waits", table, 8), 1.75)
        self.assertEqual(schedule.cores_beside("a", table, 8), 1)
        self.assertEqual(schedule.cores_beside("a", table, 1), 0)


class Program(unittest.TestCase):
    """Runs a copy of e2e/run whose only test needs no server."""

    def run_copy(self, statement, *arguments):
        copy = Path(self.enterContext(tempfile.TemporaryDirectory()))
        source = Path(__file__).parent
        for name in ("harness", "runner"):
            shutil.copytree(source / name, copy / name)
        for name in ("run", "stages.txt"):
            shutil.copy(source / name, copy)
        (copy / "tests").mkdir()
        (copy / "tests/test_one.py").write_text(
            "import os, unittest\nfrom harness import waits\n"
            f"class One(unittest.TestCase):\n  def test(self): {statement}\n")
        return subprocess.run(
            [sys.executable, copy / "run", "--peer", "redis", *arguments], capture_output=True,
            text=True, check=False, env={"TMPDIR": str(copy), "SLOTMESH_E2E_SLOWNESS": "1.5"})

    def test_one_failed_repetition_fails_the_run_and_only_its_folder_stays(self):
        done = self.run_copy("assert not os.environ['SLOTMESH_E2E_LOGS'].endswith('-2')",
                             "--repeat", "3")
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn("e2e: 2 passed, 1 failed", done.stdout)
        (kept,) = map(Path, re.findall(r"folders: (.*)", done.stdout))
        self.assertEqual([one for one in kept.parent.iterdir() if one.is_dir()], [kept])

    def test_a_count_below_one_is_refused(self):
        self.assertIn("must be at least 1", self.run_copy("pass", "--repeat", "0").stderr)

    def test_limits_grow_only_if_classes_run_at_the_same_time(self):
        for jobs, comparison in (("1", "=="), ("8", ">")):
            done = self.run_copy(f"assert waits.SLOWNESS {comparison} 1.5", "--repeat", "2",
                                 "--jobs", jobs)
            self.assertIn("e2e: 2 passed, 0 failed", done.stdout)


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
