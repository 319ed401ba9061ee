#!/usr/bin/python3
"""`./test --changed` selects the tests that depend on a change."""

import tempfile
import unittest
from pathlib import Path

import bazel_tests
import e2e_tests

ALWAYS = {"//bazel/changes:subjects_test", "//bazel/tidy:tidy_test"}


def rule(kind, label, *inputs, tag="", output=""):
    parts = [f'<rule-input name="{name}"/>' for name in inputs]
    parts += [f'<list name="tags"><string value="{tag}"/></list>'] if tag else []
    parts += [f'<rule-output name="{output}"/>'] if output else []
    return f'<rule class="{kind}" name="{label}">{"".join(parts)}</rule>'


RULES = (
    rule("cc_library", "//a:x", "//a:x.cc", "//a:pch_inputs", "//a:x.pb.h"),
    rule("cc_library", "//a:y", "//a:y.cc", "//a:pch_inputs"),
    rule("cc_library", "//a:pch_inputs", "//a:x.cc", "//a:y.cc", tag="headers-only"),
    rule("genrule", "//a:proto", "//a:x.proto", output="//a:x.pb.h"),
    rule("sh_test", "//a:y_test", "//a:y", "//a:corpus/one"),
    rule("sh_test", "//a/b:x_test", "//a:x"),
    rule("sh_test", "//a/b:large_test", "//a:x", tag="manual"),
    rule("sh_test", "//c:other_test"),
    *(rule("sh_test", label) for label in ALWAYS),
)


class BazelTests(unittest.TestCase):
    def selected(self, path, deleted=False):
        graph = bazel_tests.Graph(f"<query>{''.join(RULES)}</query>")
        found = graph.tests([path], {path} if deleted else set())
        self.assertLessEqual(ALWAYS, found)
        return sorted(found - ALWAYS)

    def test_a_file_selects_its_dependents_and_not_those_of_a_precompiled_header(self):
        self.assertEqual(self.selected("a/x.cc"), ["//a/b:x_test"])
        self.assertEqual(self.selected("a/x.proto"), ["//a/b:x_test"])
        self.assertEqual(self.selected("a/corpus/one"), ["//a:y_test"])
        self.assertEqual(self.selected("README.md"), [])

    def test_a_build_file_or_a_deleted_file_selects_the_dependents_of_its_package(self):
        self.assertEqual(self.selected("a/BUILD"), ["//a/b:x_test", "//a:y_test"])
        self.assertEqual(self.selected("a/corpus/two", deleted=True), self.selected("a/BUILD"))

    def test_a_macro_selects_all(self):
        self.assertEqual(len(self.selected("bazel/groups.bzl")), 3)


class EndToEndTests(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for path, text in {
            "subjects.txt": "# Text.\nignore *_test.cc\n  *.md\n*.py:\nx/*: test_a.One\n"
                            "x/y*: test_b\n  test_c\nx/z*: test_a\n",
            "harness/low.py": "",
            "harness/high.py": "from harness import low\n",
            "tests/test_a.py": "from harness.high import name\n",
            "tests/test_b.py": "import test_a\n",
            "tests/test_c.py": "",
        }.items():
            (self.root / "e2e" / path).parent.mkdir(parents=True, exist_ok=True)
            (self.root / "e2e" / path).write_text(text)

    def selected(self, *paths):
        return sorted(e2e_tests.tests(self.root, list(paths)))

    def test_python_selects_what_imports_it(self):
        self.assertEqual(self.selected("e2e/harness/low.py"), ["test_a", "test_b"])
        self.assertEqual(self.selected("e2e/tests/test_b.py"), ["test_b"])

    def test_every_matching_row_applies(self):
        self.assertEqual(self.selected("x/w.cc"), ["test_a.One"])
        self.assertEqual(self.selected("x/y.cc"), ["test_a.One", "test_b", "test_c"])

    def test_a_module_replaces_its_classes(self):
        self.assertEqual(self.selected("x/z.cc"), ["test_a"])

    def test_an_ignored_path_selects_nothing(self):
        self.assertEqual(self.selected("x/y_test.cc", "new/README.md"), [])

    def test_a_path_without_a_row_selects_all(self):
        self.assertEqual(self.selected("new/z.cc"), ["test_a", "test_b", "test_c"])


if __name__ == "__main__":
    unittest.main()
