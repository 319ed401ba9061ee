#!/usr/bin/python3
"""The rule on unused functions finds those without a caller in the product, and no others."""

import unittest

import rules_unused
from rules_unused import TEST_ONLY, UNUSED
from sources import Source

INCLUDE = '#include "x/a.h"\n'


def found(header, others=None):
    """The findings in the included `header` and in `others`, which maps paths to texts."""
    sources = [Source(path, text) for path, text in {"x/a.h": header, **(others or {})}.items()]
    return {finding.symbol: finding.rule for finding in rules_unused.check_all(sources)}


def caller(statement, include=INCLUDE):
    return f"{include}int main() {{ {statement}; }}\n"


class Unused(unittest.TestCase):
    def test_finds_each_kind_of_function(self):
        for header, name in (
            ("void F(int a = 1);", "F"),
            ("template <typename T>\nstd::function<void(T)> F(T a) { return {}; }", "F"),
            ("class A {\n public:\n  int size() const { return size_; }\n};", "A::size"),
            ("class A {\n  struct B {\n    static A* F();\n  };\n};", "A::B::F"),
            ("class A {\n  virtual void F() = 0;\n};", "A::F"),
        ):
            self.assertEqual(found(header), {name: UNUSED}, header)

    def test_a_call_behind_a_braced_argument_of_a_member_counts(self):
        source = INCLUDE + "B::B() : member_({.a = 1, .b = [] { return 2; }}, F()), other_(3) {}\n"
        self.assertEqual(found("int F();", {"x/b.cc": source}), {})

    def test_finds_a_local_function_of_a_source(self):
        source = "namespace {\nvoid F() {}\n}\nstatic void G() {}\nint main() {}\n"
        self.assertEqual(found("", {"x/a.cc": source}), {"F": UNUSED, "G": UNUSED})

    def test_definitions_overrides_comments_and_strings_are_no_calls(self):
        source = (
            "void A::F() {}  // F() does nothing.\n"
            "class B : public A {\n  void F() override {}\n};\n"
        )
        others = {"x/a.cc": caller('Print("F()")') + source}
        self.assertEqual(found("class A {\n  virtual void F();\n};", others), {"A::F": UNUSED})

    def test_other_things_of_the_same_name_are_no_calls(self):
        method = "class A {\n  bool open() const;\n};"
        self.assertEqual(found(method, {"b.cc": caller("bool open = x")}), {"A::open": UNUSED})
        self.assertEqual(found("void F();", {"b.cc": caller("a.F(); a->F()")}), {"F": UNUSED})
        self.assertEqual(found("void F();", {"b.cc": caller("F()", include="")}), {"F": UNUSED})

    def test_each_kind_of_use_counts(self):
        for header, statement in (
            ("void F();", "x::F()"),
            ("void F();", "Register(F)"),
            ("class A {\n  void F();\n};", "a->F()"),
            ("class A {\n  void F();\n};", "Post(&A::F)"),
            ("class A {\n  template <int n>\n  void F();\n};", "a.F<1>()"),
            ("class A {\n  static bool Less(int, int);\n};", "Sort(Less)"),
        ):
            self.assertEqual(found(header, {"b.cc": caller(statement)}), {}, statement)

    def test_each_kind_of_caller_counts(self):
        for others in (
            {"b.h": INCLUDE, "b.cc": caller("F()", include='#include "b.h"\n')},
            {"x/b.c": caller("F()", include='#include "a.h"\n')},
            {"b.h": INCLUDE + "#define CALL \\\n  F()\n"},
            {"b.h": "template <typename T>\nstruct B {\n  B(T a) { F(a); }\n};\n"},
        ):
            self.assertEqual(found("void F();", others), {}, others)

    def test_leaves_alone_what_is_called_without_its_name(self):
        header = """
            class A : public Library {
              explicit A(int a);
              virtual ~A();
              bool operator==(const A& other) const;
              explicit operator bool() const;
              void OnDone() override;
              void Copy() = delete;
              int* begin();
              friend void PrintTo(const A& a, std::ostream* out);
              std::function<void(int)> callback_;
              void (*pointer_)(int);
              int count_ ABSL_GUARDED_BY(mutex_) = Zero();
            };
            using Callback = void(int);
            static_assert(sizeof(A) > 1);
            """
        entry_points = 'extern "C" int RedisModule_OnLoad(Context* c) {}\nTEST(A, B) {}\n'
        self.assertEqual(found(header, {"x/a.cc": entry_points}), {})


class OnlyTests(unittest.TestCase):
    def test_finds_what_changes_or_makes_something(self):
        header = "void F();\nclass A {\n  static A Make();\n  void Reset();\n  int n() const;\n};"
        calls = caller("F(); A::Make().Reset(); a.n()")
        expected = {"F": TEST_ONLY, "A::Make": TEST_ONLY, "A::Reset": TEST_ONLY}
        for path in ("x/a_test.cc", "x/testing/b.cc", "x/sim/b.cc"):
            self.assertEqual(found(header, {path: calls}), expected, path)
        self.assertEqual(found(header, {"x/a_test.cc": calls, "b.cc": calls}), {})

    def test_the_build_file_says_what_is_test_code(self):
        def with_build(text):
            return found("void F();", {"x/b.cc": caller("F()"), "x/BUILD": text})

        test, library = 'cc_test(srcs = ["b.cc"])\n', 'cc_library(srcs = ["b.cc"])\n'
        self.assertEqual(with_build(test), {"F": TEST_ONLY})
        self.assertEqual(with_build(test + library), {})
        self.assertEqual(with_build(test + 'cc_library(testonly = True, hdrs = ["a.h"])\n'), {})


if __name__ == "__main__":
    unittest.main()
