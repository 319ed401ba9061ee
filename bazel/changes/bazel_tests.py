"""Finds the Bazel tests that depend on changed files.

It follows the dependencies that the BUILD files state. A precompiled header would make a folder
depend on others that it does not use, so it leaves those inputs out.
"""

import collections
import os
import xml.etree.ElementTree
from collections.abc import Iterable

from reachability import reachable

QUERY = ("bazel", "query", "--noshow_progress", "--noimplicit_deps", "--output=xml", "//...")
# These tests read the whole checkout, and do not declare their inputs.
_ALWAYS = {"//bazel/changes:subjects_test", "//bazel/tidy:tidy_test"}
_DEFINES_THE_BUILD = ("WORKSPACE", ".bazelrc", ".bzl")


def _package(label: str) -> str:
    return label.removeprefix("//").partition(":")[0]


class Graph:
    """The rules in the output of QUERY."""

    def __init__(self, query_output: str) -> None:
        self._tests: set[str] = set()
        self._rules_of: dict[str, set[str]] = collections.defaultdict(set)
        self._dependents: dict[str, set[str]] = collections.defaultdict(set)
        for rule in xml.etree.ElementTree.fromstring(query_output).iter("rule"):
            label = rule.attrib["name"]
            tags = {tag.attrib["value"] for tag in rule.findall("list[@name='tags']/string")}
            if "headers-only" in tags:
                continue
            self._rules_of[_package(label)].add(label)
            if rule.attrib["class"].endswith("_test") and "manual" not in tags:
                self._tests.add(label)
            for source in rule.iter("rule-input"):
                self._dependents[source.attrib["name"]].add(label)
            for output in rule.iter("rule-output"):
                self._dependents[label].add(output.attrib["name"])

    def tests(self, changed: Iterable[str], deleted: set[str]) -> set[str]:
        """The tests that depend on the `changed` paths, of which `deleted` no longer exist."""
        starts: list[str] = []
        for path in changed:
            if path.endswith(_DEFINES_THE_BUILD):
                return set(self._tests)
            package = self._package_of(path)
            # A deleted file may have been in any glob of its package.
            if os.path.basename(path) == "BUILD" or path in deleted:
                starts += self._rules_of[package]
            else:
                starts.append(f"//{package}:{os.path.relpath(path, package or '.')}")
        reached = reachable(starts, lambda label: self._dependents[label])
        return (reached | _ALWAYS) & self._tests

    def _package_of(self, path: str) -> str:
        folder = os.path.dirname(path)
        while folder and folder not in self._rules_of:
            folder = os.path.dirname(folder)
        return folder
