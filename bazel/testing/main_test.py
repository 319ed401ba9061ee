#!/usr/bin/python3
"""A shared test program runs exactly the cases of the sources that it is given."""

import re
import subprocess
import unittest

FIRST = "--source=bazel/testing/first_sample.cc"
SECOND = "--source=bazel/testing/second_sample.cc"
NUMBERS = {"Two/Numbers.Pass/0", "Two/Numbers.Pass/1"}
OF_FIRST = {"First.Passes", "First.IsSkipped", *NUMBERS}


def run(*arguments):
    """The exit code, and the cases that ran."""
    command = ["bazel/testing/sample", *arguments]
    done = subprocess.run(command, env={}, capture_output=True, text=True, check=False)
    return done.returncode, set(re.findall(r"\[ RUN +\] (\S+)", done.stdout))


class Sources(unittest.TestCase):
    def test_a_source_selects_its_cases(self):
        self.assertEqual(run(FIRST), (0, OF_FIRST))
        self.assertEqual(run(SECOND), (1, {"Second.Fails"}))

    def test_all_sources_or_none_select_all_cases(self):
        self.assertEqual(run(FIRST, SECOND), (1, {*OF_FIRST, "Second.Fails"}))
        self.assertEqual(run(), run(FIRST, SECOND))

    def test_a_filter_narrows_the_choice(self):
        self.assertEqual(run(FIRST, "--gtest_filter=Two*:Second*"), (0, NUMBERS))
        self.assertEqual(run(FIRST, "--gtest_filter=-First*"), (0, NUMBERS))

    def test_a_source_without_cases_fails(self):
        self.assertEqual(run("--source=bazel/testing/main.cc"), (1, set()))


if __name__ == "__main__":
    unittest.main()
