#!/usr/bin/python3
"""Tests of rules_folders.py."""

import unittest

import rules_folders
from rules_include import LAYERS
from sources import Source


def _found(paths, text=""):
    return [finding.path for finding in rules_folders.check_all([Source(p, text) for p in paths])]


class FoldersTest(unittest.TestCase):
    def test_only_production_files_count_towards_the_limit(self):
        full = [f"slots/a{n}.h" for n in range(rules_folders.FOLDER_FILES_MAX)]
        others = ["slots/a_test.cc", "slots/testing/b.h", "slots/ledger/c.h", "slots/BUILD"]
        self.assertEqual(_found(full + others), [])
        self.assertEqual(_found([*full, "slots/b.cc"]), ["slots/a0.h"])

    def test_fakes_and_simulators_lie_in_testing(self):
        misplaced = ["slots/fake_disk.h", "slots/disk_sim.cc"]
        placed = ["slots/testing/fake_disk.h", "slots/disk_sim_test.cc"]
        self.assertEqual(_found(misplaced + placed), misplaced)

    def test_the_page_lists_every_layer_in_order(self):
        rows = [f"| `{x}` | `Other` |\n" for x in LAYERS if not x.startswith("node/commands/")]
        page = ["ARCHITECTURE.md"]
        self.assertEqual(_found(page, "".join(rows)), [])
        self.assertEqual(_found(page, "".join(rows[1:])), page)
        self.assertEqual(_found(page, "".join(reversed(rows))), page)


if __name__ == "__main__":
    unittest.main()
