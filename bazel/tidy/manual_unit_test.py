#!/usr/bin/python3
"""Tests of rules_manual.py."""

import unittest

import rules_manual
from sources import Source


def _found_beside_a_full_manual(path, text):
    sources = [Source("docs/start.md", "word " * rules_manual.WORDS_MAX), Source(path, text)]
    return [finding.text for finding in rules_manual.check_all(sources)]


class ManualTest(unittest.TestCase):
    def test_all_written_pages_share_the_limit(self):
        for path in ("docs/README.md", "docs/internals/a.md", "docs/reference/deeper/a.md"):
            self.assertEqual(_found_beside_a_full_manual(path, " \n"), [])
            self.assertEqual(len(_found_beside_a_full_manual(path, "word")), 1)

    def test_generated_pages_and_other_files_do_not_count(self):
        for path in ("docs/reference/tool.md", "docs/chart.svg", "README.md"):
            self.assertEqual(_found_beside_a_full_manual(path, "word"), [])

    def test_only_white_space_separates_words(self):
        (text,) = _found_beside_a_full_manual("docs/a.md", "| [a-b](c/d) |\n\n```\n5\tµs\n```\n")
        self.assertIn(f"have {rules_manual.WORDS_MAX + 7} words", text)


if __name__ == "__main__":
    unittest.main()
