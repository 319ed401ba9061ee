#!/usr/bin/python3
"""bazel/lint selects the new files, and each linter fails on a bad one."""

import re
import shutil
import tempfile
import unittest
from pathlib import Path
from unittest import mock

import checks
import selection
import tools

_REPOSITORY = Path(__file__).resolve().parents[2]
_CONFIGURATIONS = (
    ".clang-tidy",
    "ruff.toml",
    "bazel/linters/eslint.config.js",
    "bazel/linters/mypy.ini",
)
_GOOD_C = "inline double Half(int n) { return n / 2.0; }\n"
_BAD_C = "inline double Half(int n) { return 1.0 * (n / 2); }\n"
_FINDINGS = """
#include <string>
#include <vector>
#define TWICE(x) x * 2  // bugprone-macro-parentheses
int _Name;  // clang-diagnostic-reserved-identifier
namespace {
void Take(std::string&&);
size_t Size(std::string text) { return text.size(); }  // performance-unnecessary-value-param
struct Big { Big(Big&&) {} };  // performance-noexcept-move-constructor
size_t Use(std::string text, const std::string& name, const std::vector<std::string>& all) {
  Take(std::move(text));
  size_t size = text.size();  // bugprone-use-after-move
  for (std::string one : all) size += one.size();  // performance-for-range-copy
  const std::string first = name;  // performance-unnecessary-copy-initialization
  if (size > 1) { ++size; } else { ++size; }  // bugprone-branch-clone
  all.empty();  // bugprone-unused-return-value
  return size + first.size() + sizeof(all);  // bugprone-sizeof-container
}
}
"""
_BAD_SHELL = "#!/bin/bash\nls $1\n"


def _needs(program: str | Path) -> None:
    """`bazel test` may run before ./test has installed the linters."""
    if not shutil.which(program):
        raise unittest.SkipTest(f"{program} is not installed")


class Tree(unittest.TestCase):
    """A checkout without .git whose old files are the configurations and those in old/."""

    def setUp(self) -> None:
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.passed = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for path in _CONFIGURATIONS:
            self.write(path, (_REPOSITORY / path).read_text(encoding="utf-8"))
        old = (*_CONFIGURATIONS, selection.OLD_FILES, "old/a.h", "old/a.cc", "old/a.sh")
        self.write(selection.OLD_FILES, "\n".join(old))

    def write(self, path: str, text: str) -> None:
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(text, encoding="utf-8")

    def plan(self) -> list[checks.Check]:
        return checks.plan(self.root, selection.new_files(self.root))

    def failures(self, linter: str) -> str:
        planned = [check for check in self.plan() if check.linter == linter]
        self.assertTrue(planned)
        return "".join(checks.run(self.root, check, self.passed) or "" for check in planned)


class Selection(Tree):
    def paths(self, linter: str) -> list[tuple[str, ...]]:
        return [check.paths for check in self.plan() if check.linter == linter]

    def test_skips_old_files_packages_and_links(self) -> None:
        for path in ("old/a.sh", "old/b.sh", "e2e/node_modules/p/a.js", ".git/hooks/a.sh"):
            self.write(path, _BAD_SHELL)
        (self.root / "bazel-bin").symlink_to(self.root / "old")
        (self.root / "link.sh").symlink_to(self.root / "old/a.sh")
        self.assertEqual(selection.new_files(self.root), ["old/b.sh"])

    def test_shebang_decides_without_a_suffix(self) -> None:
        for line, language in (
            ("#!/usr/bin/python3", selection.Language.PYTHON),
            ("#!/usr/bin/env bash", selection.Language.SHELL),
            ("#!/bin/sh", selection.Language.SHELL),
            ("#!/usr/bin/env node", selection.Language.JAVASCRIPT),
            ("#!lua name=library", None),
            ("bash", None),
        ):
            self.write("tool", line + "\n")
            self.assertEqual(selection.language_of(self.root, "tool"), language, line)

    def test_ruff_reads_tests_and_mypy_does_not(self) -> None:
        paths = ("a.py", "a_test.py", "e2e/harness/a.py", "test_a.py")
        for path in paths:
            self.write(path, "")
        with mock.patch.object(tools, "ruff", return_value="ruff"):
            self.assertEqual(self.paths("ruff"), [paths])
        self.assertEqual(self.paths("mypy"), [("a.py",)])

    def test_header_runs_alone_only_if_no_new_source_includes_it(self) -> None:
        self.write("a_test.cc", '#include "old/a.h"\n')
        self.write("old/a.h", '#include "new/used.h"\n')
        self.write("old/a.cc", '#include "new/alone.h"\n')
        self.write("new/used.h", "")
        self.write("new/alone.h", "")
        self.assertEqual(self.paths("clang-tidy"), [("a_test.cc", "new/used.h"), ("new/alone.h",)])

    def test_a_folder_has_one_group_of_sources_and_one_of_tests(self) -> None:
        for path in ("x/a.cc", "x/b.cc", "x/a_test.cc", "x/b_test.cc", "y/a.cc"):
            self.write(path, "")
        self.write("x/main.cc", "int main() {}\n")
        self.assertCountEqual(
            self.paths("clang-tidy"),
            [("x/a.cc", "x/b.cc"), ("x/a_test.cc", "x/b_test.cc"), ("y/a.cc",), ("x/main.cc",)],
        )

    def test_a_change_affects_the_checks_that_read_the_file(self) -> None:
        self.write("x/a.cc", '#include "old/a.h"\n#include "p.pb.h"\n')
        for path in ("old/a.h", "bazel-bin/p.pb.h", "y/a.cc", "tool.sh"):
            self.write(path, "")

        def affected(path: str) -> set[str]:
            return {check.paths[0] for check in self.plan() if checks.is_affected(check, {path})}

        self.assertEqual(affected("old/a.h"), {"x/a.cc"})
        self.assertEqual(affected("tool.sh"), {"tool.sh"})
        self.assertIn("x/a.cc", affected("p.proto"))
        self.assertEqual(affected("README.md"), set())
        self.assertEqual(affected("bazel/lint_notes.md"), set())
        for path in (".clang-tidy", "bazel/lint", "bazel/linters/mypy.ini", "bazel/common/a.py"):
            self.assertEqual(affected(path), {"x/a.cc", "y/a.cc", "tool.sh"}, path)


class Linters(Tree):
    def assert_finds(self, linter: str, path: str, good: str, bad: str, finding: str) -> None:
        self.write(path, good)
        self.assertEqual(self.failures(linter), "")
        self.write(path, bad)
        self.assertIn(finding, self.failures(linter))
        self.write(path, good)

    def test_clang_tidy(self) -> None:
        _needs("clang-tidy-22")
        for path in ("a.c", "a.cc", "a.h"):
            self.assert_finds("clang-tidy", path, _GOOD_C, _BAD_C, "bugprone-integer-division")
        self.assert_finds("clang-tidy", "a.cc", "", "int _Name;\n", "reserved-identifier")

    def test_clang_tidy_finds_in_a_group_what_it_finds_alone(self) -> None:
        _needs("clang-tidy-22")
        self.write("b.cc", _FINDINGS)
        alone = set(re.findall(r"b\.cc(:\d+:\d+: error.*)", self.failures("clang-tidy")))
        self.write("a.cc", _GOOD_C.replace("Half", "Other"))
        grouped = set(re.findall(r"b\.cc(:\d+:\d+: error.*)", self.failures("clang-tidy")))
        self.assertEqual(grouped, alone)
        for check in re.findall(r"// (\S+)", _FINDINGS):
            self.assertIn(f"[{check},", "".join(grouped))

    def test_clang_tidy_finds_the_same_with_a_precompiled_header(self) -> None:
        _needs("clang-tidy-22")
        self.write("b.cc", _FINDINGS)
        plain = self.failures("clang-tidy")
        self.write("bazel/precompiled/headers.cc", "#include <string>\n#include <vector>\n")
        self.assertEqual(self.failures("clang-tidy"), plain)
        self.write("b.cc", "std::string Name();\n")  # Only that header declares the type.
        self.assertEqual(self.failures("clang-tidy"), "")

    def test_clang_tidy_checks_lock_annotations(self) -> None:
        _needs("clang-tidy-22")
        text = 'struct [[clang::capability("mutex")]] M {} m;\n'
        text += "int a __attribute__((guarded_by(m)));\n"
        self.assert_finds("clang-tidy", "a.cc", text, text + "void F() { a = 1; }", "holding mutex")

    def test_clang_tidy_reads_a_lone_header_as_cxx23(self) -> None:
        _needs("clang-tidy-22")
        self.write("old/a.h", "struct A { void Use(this A& self); };\n")
        self.write("new/b.h", '#include "old/a.h"\n')
        self.assertEqual(self.failures("clang-tidy"), "")

    def test_clang_tidy_reports_new_headers_only(self) -> None:
        _needs("clang-tidy-22")
        self.write("old/a.h", _BAD_C.replace("Half", "Old"))
        self.write("a.cc", '#include "new/b.h"\n#include "old/a.h"\n')
        self.assert_finds("clang-tidy", "new/b.h", _GOOD_C, _BAD_C, "new/b.h:1")

    def test_ruff(self) -> None:
        _needs(tools.ruff() or "ruff")
        self.assert_finds("ruff", "a_test.py", "A = 1\n", "import os\n", "F401")
        self.assert_finds("ruff", "tool", "#!/usr/bin/python3\n", "#!/usr/bin/python3\nb\n", "F821")

    def test_actionlint(self) -> None:
        _needs(tools.actionlint() or "actionlint")
        good = "on: push\njobs: {a: {runs-on: ubuntu-24.04, steps: [run: ls]}}\n"
        bad = good.replace("push", "shove")
        self.assert_finds("actionlint", ".github/workflows/a.yml", good, bad, "shove")

    def test_flake8_replaces_a_missing_ruff(self) -> None:
        _needs("/usr/bin/flake8")
        with mock.patch.object(tools, "ruff", return_value=None):
            self.assert_finds("flake8", "a.py", "A = 1\n", "import os\n", "F401")

    def test_mypy(self) -> None:
        _needs("/usr/bin/mypy")
        good, bad = "def f() -> None: ...\n", "def f(): ...\n"
        with mock.patch.object(tools, "CACHE", self.passed):
            self.assert_finds("mypy", "a.py", good, bad, "no-untyped-def")

    def test_eslint(self) -> None:
        _needs(tools.node_modules() / ".bin" / "eslint")
        shebang = "#!/usr/bin/env node\n"
        for path in ("a.js", "tool"):
            good, bad = shebang + 'require("fs");\n', shebang + "unknown();\n"
            self.assert_finds("eslint", path, good, bad, "no-undef")

    def test_shellcheck(self) -> None:
        _needs("shellcheck")
        self.write("old/a.sh", _BAD_SHELL)
        self.assert_finds("shellcheck", "tool", '#!/bin/bash\nls "$1"\n', _BAD_SHELL, "SC2086")

    def test_missing_linter_fails(self) -> None:
        check = checks.Check("absent", ("a.c",), (str(self.root / "absent"),))
        self.assertIsNotNone(checks.run(self.root, check, self.passed))


class Cache(Tree):
    def runs(self) -> int:
        """Lints the tree and returns how often clang-tidy read a file."""
        with mock.patch.object(checks.subprocess, "run", wraps=checks.subprocess.run) as run:
            self.failures("clang-tidy")
        return sum("--quiet" in call.args[0] for call in run.call_args_list)

    def test_pass_holds_until_an_input_changes(self) -> None:
        _needs("clang-tidy-22")
        self.write("a.cc", '#include "old/a.h"\n')
        self.write("old/a.h", "")
        self.assertEqual([self.runs(), self.runs()], [1, 0])
        for path in ("a.cc", "old/a.h", ".clang-tidy"):
            self.write(path, (self.root / path).read_text(encoding="utf-8") + "\n")
            self.assertEqual([self.runs(), self.runs()], [1, 0], path)
        with mock.patch.object(checks, "_version", return_value=b"version 99"):
            self.assertEqual(self.runs(), 1)

    def test_failure_is_not_cached(self) -> None:
        _needs("clang-tidy-22")
        self.write("a.cc", _BAD_C)
        self.assertEqual([self.runs(), self.runs()], [1, 1])


if __name__ == "__main__":
    unittest.main()
