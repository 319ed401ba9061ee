"""The packages, tests and reports of ./test and .ci/run."""

import os
import re
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness.settings import ROOT

REAL = ("test", ".ci/run", ".ci/allowed_skips.txt", "bazel/binaries.sh", "bazel/report_tests",
        "e2e/releases.txt")
# Each fake records its call, and fails if the call matches $FAILING.
PROLOGUE = """#!/bin/bash
call="${0#$ROOT/bin/} $*"
echo "$call" >>"$ROOT/calls"
[[ -z $FAILING || ! $call =~ $FAILING ]] || exit 1
"""
FAKES = {
    "bin/bazel": """
        echo "$SLOTMESH_OUTSIDE_FILES" >outside
        case $* in
          info*) echo ordinary ;;
          *_symlinks=ignore*) ;;
          *--config=alone*) ln -sfn alone bazel-bin ;;
          *--config=sanitize*) ln -sfn sanitized bazel-bin ;;
          *) ln -sfn ordinary bazel-bin ;;
        esac""",
    "bin/git": "echo 1234",
    "bin/npm": "mkdir node_modules",
    "bazel/changes/select_tests": """
        echo a.cc >"$2/paths"; echo //a:test >"$2/targets"; printf "$FILTERS" >"$2/filters" """,
    "bazel/container/is_needed": "[[ $FOREIGN ]]",
    "bazel/container/run": "pwd; exit 7",
    "bazel/count_tests": """echo '{"passed": 100, "failed": '$2'}'""",
    "bazel/install_packages": "",
    "bazel/lint": """
        [[ $* == *--summary* ]] || exit 0
        [[ ! -p meeting ]] || timeout 60 cat meeting || exit
        echo '{"passed": 10}' >"${@: -1}" """,
    "e2e/build_release": "echo /releases/$1",
    "e2e/install_kubernetes": "",
    "e2e/install_valkey": "",
    "e2e/run": """
        if [[ $1 == --list ]]; then [[ $4 == *$3* ]]; exit; fi
        [[ ! -p meeting ]] || timeout 60 tee meeting </dev/null || exit
        [[ -z $INTERRUPT ]] || kill -INT $PPID $$
        readlink bazel-bin >>tested
        [[ -z $SKIP ]] || skipped='"a": "'$SKIP'"'
        echo '{"passed": 1, "skipped": {'$skipped'}, "seconds": {"faults": 61}}' >"${@: -1}" """,
}


class Checkout(unittest.TestCase):
    """Gives each test a copy of the scripts, in which the programs that they call are fakes."""

    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve() / "checkout"
        for folder in (".ci", "bin", "bazel/changes", "bazel/container", "e2e/clients/search"):
            (self.root / folder).mkdir(parents=True)
        for name in REAL:
            shutil.copy(Path(ROOT, name), self.root / name)
        for name, body in FAKES.items():
            (self.root / name).write_text(PROLOGUE + body)
            (self.root / name).chmod(0o755)
        for folder in ("e2e/clients", "e2e/clients/search"):
            (self.root / folder / "package-lock.json").touch()

    def run_script(self, line, **variables):
        """Returns the exit code and the last line."""
        (self.root / "calls").write_text("")
        done = subprocess.run(
            f"checkout/{line}".split(), cwd=self.root.parent, text=True, check=False,
            env={"PATH": f"{self.root}/bin:/usr/bin:/bin", "ROOT": str(self.root), **variables},
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            # A background job ignores SIGINT, and the script would inherit that.
            preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
        )
        self.output = done.stdout
        return done.returncode, done.stdout.strip().rpartition("\n")[2]

    def read(self, name):
        return (self.root / name).read_text().strip()

    def calls(self, pattern):
        return re.findall(pattern, self.read("calls"))

    def e2e_runs(self):
        return self.calls("e2e/run (.*) --summary")


class StagesTest(Checkout):
    def test_a_plain_run_installs_and_runs_only_core_and_names_the_other_stages(self):
        self.assertEqual(self.run_script("test"), (0, "101 passed, 0 failed"))
        self.assertEqual(self.calls(r"\S*packages.txt"), ["bazel/packages.txt", "e2e/packages.txt"])
        self.assertEqual(self.calls("bazel/lint|kubernetes|redisvl|build_release"), [])
        self.assertEqual(self.calls("--build_tests_only .*filters=(.*)"), ["-lint //..."])
        self.assertEqual(self.e2e_runs(), ["--stage=core"])
        others = re.findall(r"\n +(\w+)", self.output.partition("Other stages")[2])
        self.assertEqual(others,
                         ["lint", "faults", "deploy", "sanitize", "upgrade", "platforms", "soak"])

    def test_the_stages_of_one_call_overlap_and_have_their_times(self):
        os.mkfifo(self.root / "meeting")  # The linters and e2e/run wait for each other there.
        outcome = self.run_script("test --stage deploy lint faults")
        self.assertEqual(outcome, (0, "111 passed, 0 failed"))
        self.assertEqual(self.e2e_runs(), ["--stage=faults --stage=deploy"])
        self.assertEqual(self.calls("filters=(.*)"), ["lint //..."])
        self.assertRegex(self.output, r"faults +1 min  1 s\n +lint +\d+ min.*\n +total ")

    def test_nightly_runs_all_stages_and_compiles_each_source_alone(self):
        self.assertEqual(self.run_script("test --nightly")[0], 0)
        first, *upgrades, sanitize, platforms, soak = self.e2e_runs()
        self.assertEqual(first, "--nightly --stage=core --stage=faults --stage=deploy")
        self.assertEqual(sanitize, "--nightly --stage=core --sanitized")
        self.assertEqual(platforms, "--nightly --stage=platforms")
        self.assertEqual(soak, "--nightly --stage=soak")
        self.assertEqual(self.read("tested").split(),
                         ["ordinary"] * (1 + len(upgrades)) + ["sanitized", "ordinary", "ordinary"])
        self.assertTrue(upgrades)
        self.assertEqual(self.calls(r"--stage=upgrade --old-node-binary /releases/(\w+)"),
                         self.calls(r"build_release (\w+)"))
        self.assertEqual(len(self.calls(r"bazel build .*=alone .* //\.\.\.")), 1)

    def test_nightly_runs_stage_by_stage(self):
        for words in ("--nightly --stage faults", "--stage faults --nightly"):
            self.assertEqual(self.run_script(f"test {words}"), (0, "1 passed, 0 failed"))
            self.assertEqual(self.e2e_runs(), ["--nightly --stage=faults"])
            self.assertEqual(self.calls("=alone"), [])

    def test_only_the_nightly_lint_compiles_each_source_alone(self):
        for words, builds in (("--nightly --stage lint", 1), ("--stage lint", 0)):
            self.assertEqual(self.run_script(f"test {words}")[0], 0)
            self.assertEqual(len(self.calls("=alone")), builds)
            self.assertEqual(os.readlink(self.root / "bazel-bin"), "ordinary")

    def test_soak_runs_last_and_needs_only_the_packages_of_core(self):
        self.assertEqual(self.run_script("test --stage soak core"), (0, "102 passed, 0 failed"))
        self.assertEqual(self.e2e_runs(), ["--stage=core", "--stage=soak"])
        self.assertEqual(self.calls(r"\S*packages.txt"), ["bazel/packages.txt", "e2e/packages.txt"])

    def test_another_system_leaves_all_work_to_the_container(self):
        outcome = self.run_script("test --stage lint", FOREIGN="yes")
        self.assertEqual(outcome, (7, str(self.root.parent)))
        self.assertEqual(self.calls("container/run (.*)"), [f"test {self.root}/test --stage lint"])
        self.assertEqual(self.calls("install"), [])
        self.assertEqual(self.run_script(".ci/run", FOREIGN="yes"), (7, str(self.root)))

    def test_sanitize_tests_its_own_build_and_restores_the_link_even_if_interrupted(self):
        for interrupt, code in (("", 0), ("yes", -signal.SIGINT)):
            self.assertEqual(self.run_script("test --stage sanitize", INTERRUPT=interrupt)[0], code)
            self.assertEqual(self.calls("filters=(.*)"), ["-lint,-python,-no-sanitizer //..."])
            self.assertEqual(self.read("tested"), "sanitized")
            self.assertEqual(os.readlink(self.root / "bazel-bin"), "ordinary")

    def test_any_step_that_fails_makes_the_run_fail(self):
        for step in ("=-lint //", "=lint", "-python", "count_tests", "build.*keep_going",
                     "build //node", "build.*alone", "build.*sanitize", "lint --summary",
                     "build_release", "=faults", "=upgrade", "--sanitized", "=platforms", "=soak"):
            with self.subTest(step):
                code, last = self.run_script("test --nightly", FAILING=step)
                self.assertEqual(code, 1)
                self.assertRegex(last, r"^\d+ passed, [1-9] failed$")

    def test_no_e2e_runs_the_unit_tests_and_the_linters(self):
        self.assertEqual(self.run_script("test --no-e2e"), (0, "210 passed, 0 failed"))
        self.assertEqual(self.calls("e2e/run|npm|kubernetes"), [])

    def test_changed_installs_only_for_the_stages_of_its_selection(self):
        for filters, passed, lists in (("", 110, []), ("core", 111, []), ("soak", 110, []),
                                       ("deploy", 111, ["deploy"])):
            outcome = self.run_script("test --changed main", FILTERS=filters)
            self.assertEqual(outcome, (0, f"{passed} passed, 0 failed"))
            self.assertEqual(self.calls(r"e2e/(?!container)(\w+)_packages.txt"), lists)
            self.assertEqual(self.calls("--stage=(faults|deploy)"), lists)
            self.assertEqual(self.calls(r"bazel test .* (\S+)"), ["//a:test"])

    def test_wrong_arguments_start_nothing(self):
        for words in ("--stage", "--stage lint fault", "--changed --nightly", "lint",
                      "--changed a b", "--summary", "--stage @", "--stage lint --changed"):
            self.assertEqual((self.run_script(f"test {words}")[0], self.read("calls")), (2, ""))


class ContinuousIntegrationTest(Checkout):
    def test_the_nightly_workflow_has_every_stage(self):
        self.run_script("test --help")
        stages = re.findall(r"\n +(\w+)", self.output.partition("Stages:")[2])
        workflow = Path(ROOT, ".github/workflows/nightly.yml").read_text()
        self.assertIn(f"stage: [{', '.join(stages)}]", workflow)

    def test_the_last_line_counts_all_stages(self):
        self.assertEqual(self.run_script(".ci/run"), (0, "212 passed, 0 failed"))
        self.assertEqual(self.e2e_runs(), ["--stage=core", "--stage=faults --stage=deploy"])

    def test_later_stages_run_after_a_failure(self):
        self.assertEqual(self.run_script(".ci/run", FAILING="=core"), (1, "211 passed, 1 failed"))

    def test_a_failed_installation_fails(self):
        outcome = self.run_script(".ci/run", FAILING="deploy_packages")
        self.assertEqual(outcome, (1, "101 passed, 1 failed"))

    def test_a_missing_peer_fails_only_there_and_a_missing_privilege_does_not(self):
        peer = "e2e/install_valkey installs Valkey"
        self.assertEqual(self.run_script("test", SKIP=peer)[0], 0)
        self.assertEqual(self.run_script(".ci/run", SKIP=peer), (1, "212 passed, 1 failed"))
        self.assertEqual(self.run_script(".ci/run", SKIP="network namespaces need root")[0], 0)

    def test_it_names_the_outside_files_if_they_exist_and_the_caller_named_none(self):
        self.run_script(".ci/run")
        self.assertEqual(self.read("outside"), "")
        (self.root.parent / "shared/reference").mkdir(parents=True)
        self.run_script(".ci/run")
        self.assertEqual(self.read("outside"), str(self.root.parent / "shared"))
        self.run_script(".ci/run", SLOTMESH_OUTSIDE_FILES="/other")
        self.assertEqual(self.read("outside"), "/other")
