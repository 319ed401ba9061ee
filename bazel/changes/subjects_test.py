#!/usr/bin/python3
"""e2e/subjects.txt agrees with the files and the tests of the checkout."""

import fnmatch
import os
import unittest
from pathlib import Path

import e2e_tests

ROOT = Path(__file__).resolve().parents[2]
SUBJECTS = e2e_tests.read_subjects(ROOT)
NAMED = {name for _, names in SUBJECTS.rows for name in names}


def all_paths():
    for folder, folders, names in os.walk(ROOT):
        folders[:] = set(folders) - {".git", "node_modules", "__pycache__"}
        yield from (os.path.relpath(os.path.join(folder, name), ROOT) for name in names)


class Subjects(unittest.TestCase):
    def test_each_pattern_applies_to_a_file(self):
        paths = list(all_paths())
        dead = [pattern for pattern in SUBJECTS.ignored if not fnmatch.filter(paths, pattern)]
        used = [path for path in paths if not e2e_tests.matches(path, SUBJECTS.ignored)]
        for patterns, _ in SUBJECTS.rows:
            dead += [pattern for pattern in patterns if not fnmatch.filter(used, pattern)]
        self.assertEqual(dead, [], f"correct or remove these patterns of {e2e_tests.SUBJECTS}")

    def test_each_module_has_a_row(self):
        unnamed = e2e_tests.all_modules(ROOT) - {name.partition(".")[0] for name in NAMED}
        self.assertEqual(unnamed, set(), f"add these modules to rows of {e2e_tests.SUBJECTS}")

    def test_the_table_names_only_tests_that_exist(self):
        recorded = (ROOT / "e2e/runner/costs.txt").read_text().split()
        self.assertEqual(NAMED - e2e_tests.all_modules(ROOT) - set(recorded), set())


if __name__ == "__main__":
    unittest.main()
