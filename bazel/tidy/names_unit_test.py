#!/usr/bin/python3
"""The rule on file-local names finds what would clash in a group, and nothing else."""

import unittest

import rules_names
from sources import Source


def local(text):
    return f"namespace slotmesh {{\nnamespace {{\n{text}\n}}\n}}\n"


def flagged(**files):
    """The files with a finding. In a keyword, `_cc` and `_h` stand for suffixes, `__` for `/`."""
    paths = {".".join(key.replace("__", "/").rsplit("_", 1)): text for key, text in files.items()}
    sources = [Source(path, text) for path, text in paths.items()]
    return sorted({finding.path for finding in rules_names.check_all(sources)})


class LocalNames(unittest.TestCase):
    def test_finds_each_kind_of_declaration(self):
        for text in (
            "int Name(int a) { return a; }",
            "template <typename T>\nstd::map<T, std::function<void(T)>> Name(T) { return {}; }",
            "constexpr int Name = 1;",
            "const Row Name[] = {{1}};",
            "const Type Name(true);",
            "struct Name final : Base { int a; };",
            "enum class Name : uint8_t { kA };",
            "using Name = int;",
        ):
            other = local("void Name(char) {}")
            self.assertEqual(flagged(a_cc=local(text), b_cc=other), ["a.cc", "b.cc"], text)

    def test_finds_a_static_overload_of_a_public_function(self):
        self.assertEqual(flagged(a_cc="static void F(int) {}", b_cc="void F(char) {}"), ["a.cc"])

    def test_finds_a_name_that_hides_one_of_a_header(self):
        files = {"a_cc": local("void F(int) {}"), "x__y_h": "void F(long);"}
        self.assertEqual(flagged(**files, b_cc="void G() { F(1); }"), ["a.cc"])
        self.assertEqual(flagged(**files, b_cc="void G() { x.F(1); x->F(1); X::F(1); }"), [])

    def test_other_folders_tests_and_programs_are_apart(self):
        text = local("void F() {}")
        program = text + "int main() {}\n"
        self.assertEqual(flagged(a_cc=text, x__a_cc=text, a_test_cc=text, main_cc=program), [])

    def test_members_cases_and_equal_aliases_do_not_clash(self):
        for text in ("void A::F() {}", "TEST(A, B) {}", "using B = int;", "using std::swap;"):
            self.assertEqual(flagged(a_cc=local(text), b_cc=local(text)), [], text)


if __name__ == "__main__":
    unittest.main()
