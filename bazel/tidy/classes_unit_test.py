#!/usr/bin/python3
"""The rule on the length of classes sums the methods of one class, and of no other."""

import unittest

import rules_classes
import tidy
from sources import Source


def function(head, lines):
    return f"{head} {{\n" + "  G();\n" * (lines - 2) + "}\n"


def check(*texts):
    sources = [Source(f"folder{index}/a.cc", text) for index, text in enumerate(texts)]
    return list(rules_classes.check_all(sources))


def too_long(*texts):
    return [finding.symbol for finding in check(*texts)]


class ClassLength(unittest.TestCase):
    def test_the_limit_is_600_lines_in_all_files(self):
        first = function("void A::F()", 300)
        self.assertEqual(too_long(first, function("void A::G()", 300)), [])
        (finding,) = check(first, function("void A::G()", 301))
        self.assertIn("`A`: 601 lines of methods in 2 files", finding.text)

    def test_every_form_of_definition_counts(self):
        for text in (
            function("A::A(int a) : a_{a}, b_(a)", 2),
            function("A::~A()", 2),
            function("bool A::operator<(const A& other) const", 2),
            function("int A::operator()(int a)", 2),
            function("std::function<void(int)> A::G(int a = 1)", 2),
            function("template <typename T>\nconst B::C& A<T>::G()", 2),
            "class A final : public B {\n public:\n" + function("int G() const", 2) + "};\n",
        ):
            self.assertEqual(too_long(function("void A::F()", 599), text), ["A"], text)

    def test_declarations_and_free_functions_do_not_count(self):
        others = "class A {\n  void G();\n};\n" + function("A::B Make(A::C c)", 700)
        self.assertEqual(too_long(function("void A::F()", 600), others), [])

    def test_a_nested_class_counts_by_itself(self):
        inner = "class A::Impl {\n" + function("void F()", 400) + "};\n"
        self.assertEqual(too_long(inner, function("void A::F()", 400)), [])
        self.assertEqual(too_long(inner, function("void A::Impl::G()", 400)), ["A::Impl"])

    def test_classes_of_one_name_are_apart_in_different_namespaces(self):
        def within(namespace):
            return f"namespace {namespace} {{\n{function('void A::F()', 400)}}}\n"

        self.assertEqual(too_long(within("x"), within("x")), ["A"])
        self.assertEqual(too_long(within("x"), within("y")), [])
        self.assertEqual(too_long(within(""), within("")), [])

    def test_an_exception_names_the_class(self):
        (finding,) = check(function("void A::F()", 601))
        self.assertTrue(tidy.Allowances("class-length A  # one job").covers(finding))
        for other in ("B", finding.path):
            self.assertFalse(tidy.Allowances(f"class-length {other}  # one job").covers(finding))


if __name__ == "__main__":
    unittest.main()
