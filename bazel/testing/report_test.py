#!/usr/bin/python3
"""./test ends with the right counts, and with each skip and its reason."""

import json
import subprocess
import tempfile
import unittest
from pathlib import Path

# Bazel writes this report for a test that writes none.
SCRIPT_REPORT = """<testsuites><testsuite><testcase name="script" status="run"/><system-out>
test_sun (__main__.Sky.test_sun) ... skipped "it's night"
test_stars (__main__.Sky.test_stars) ... ok
</system-out></testsuite></testsuites>"""


def run(*command):
    done = subprocess.run(command, env={}, capture_output=True, text=True, check=False)
    return done.returncode, done.stdout.strip()


class Report(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.xml = self.folder / "test.xml"

    def report(self, status, *more):
        """The end of a run whose only Bazel target has written self.xml."""
        outputs = [{"name": "test.xml", "uri": self.xml.as_uri()}]
        label = {"label": "//a:b"}
        events = [
            {"id": {"testResult": label}, "testResult": {"testActionOutput": outputs}},
            {"id": {"testSummary": label}, "testSummary": {"overallStatus": status}},
        ]
        (self.folder / "events").write_text("\n".join(map(json.dumps, events)))
        (self.folder / "part").write_text(run("bazel/count_tests", self.folder / "events", "0")[1])
        return run("bazel/report_tests", self.folder / "part", *more)

    def test_googletest(self):
        run("bazel/testing/sample", f"--gtest_output=xml:{self.xml}")
        expected = "Skipped (the moon is missing):\n    //a:b First.IsSkipped\n"
        expected += "Failed:\n    //a:b\n3 passed, 1 failed"
        self.assertEqual(self.report("FAILED"), (1, expected))

    def test_unittest(self):
        self.xml.write_text(SCRIPT_REPORT)
        expected = "Skipped (it's night):\n    //a:b test_sun\n1 passed, 0 failed"
        self.assertEqual(self.report("PASSED"), (0, expected))

    def test_a_part_without_a_result_fails(self):
        code, output = self.report("PASSED", self.folder / "absent")
        self.assertEqual((code, output.splitlines()[-1]), (1, "0 passed, 1 failed"))


if __name__ == "__main__":
    unittest.main()
