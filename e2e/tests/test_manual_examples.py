"""The examples of the README and the manual print what their pages show.

harness/transcripts.py describes their form, and harness/manual_fixtures.py what each page needs.
"""

import re
import unittest
from pathlib import Path

from harness import transcripts
from harness.manual_fixtures import FIXTURES, TESTED_ELSEWHERE
from harness.settings import E2E, ROOT
from harness.suite import E2eTest, cases, expand_cases, slotmesh_only
from harness.terminal import Terminal
from harness.transcripts import Step

DOCS = Path(ROOT, "docs")
PAGES = {
    str(path.relative_to(DOCS)): path.read_text("utf-8")
    for path in [DOCS / "../README.md", *sorted(DOCS.rglob("*.md"))]
}
# The pages that this module runs, by names such as "concepts_slot_moves".
RUNNABLE = {
    re.sub(r"\W", "_", page.removesuffix(".md").replace("..", "top")): page
    for page, text in PAGES.items()
    if page not in TESTED_ELSEWHERE and any(block.is_example for block in transcripts.blocks(text))
}
CONCEPTS = [name for name in RUNNABLE if name.startswith("concepts_")]
OPERATING = [name for name in RUNNABLE if name.startswith("operating_")]
INTRODUCTION_WORDS_MAX = 120


@slotmesh_only("its own manual")
class _Pages(E2eTest):
    def follow(self, name):
        page = RUNNABLE[name]
        with Terminal(self.settings, self.path(name)) as terminal:
            FIXTURES.get(page, Terminal.up)(terminal)
            terminal.follow(PAGES[page])


@expand_cases
class ConceptPagesTest(_Pages):
    @cases(*CONCEPTS)
    def test_page(self, name):
        self.follow(name)


@expand_cases
class OperatingPagesTest(_Pages):
    @cases(*OPERATING[::2])
    def test_page(self, name):
        self.follow(name)


@expand_cases
class MoreOperatingPagesTest(_Pages):
    @cases(*OPERATING[1::2])
    def test_page(self, name):
        self.follow(name)


@expand_cases
class OtherPagesTest(_Pages):
    @cases(*(name for name in RUNNABLE if name not in CONCEPTS + OPERATING))
    def test_page(self, name):
        self.follow(name)


def opens_with_example(page):
    blocks = transcripts.blocks(PAGES[page])
    if not blocks or len(PAGES[page].partition("```")[0].split()) > INTRODUCTION_WORDS_MAX:
        return False
    if page in TESTED_ELSEWHERE:
        return True
    if blocks[0].language == "console":
        return any(step.shown.strip(".\n") for step in transcripts.steps(blocks[0].text))
    return blocks[0].is_example


class PageOpeningsTest(unittest.TestCase):
    def test_concepts_and_operating_pages_open_with_a_tested_example(self):
        pages = [page for page in PAGES if page.startswith(("concepts/", "operating/"))]
        self.assertTrue(pages)
        self.assertFalse([page for page in pages if not opens_with_example(page)])

    def test_the_fixtures_name_pages_and_tests_that_exist(self):
        self.assertFalse(set(FIXTURES) - set(RUNNABLE.values()))
        for page, module in TESTED_ELSEWHERE.items():
            self.assertIn(page, PAGES)
            self.assertTrue(Path(E2E, "tests", f"{module}.py").exists(), module)


@slotmesh_only("its own manual")
class WrongExamplesTest(E2eTest):
    def setUp(self):
        self.terminal = self.enterContext(Terminal(self.settings, self.path(self._testMethodName)))

    def follow(self, session, language="console"):
        self.terminal.follow(f"```{language}\n{session}\n```\n")

    def test_dots_stand_for_lines_or_for_a_part_of_one(self):
        for shown in ("a 1\nb 2", "a ...\nb   2", "...\nb 2", "a 1\n...\nb 2"):
            self.assertTrue(Step("", shown).accepts(0, "a 1\nb 2\n"), shown)
        for shown in ("", "a 1", "a ...", "a .\nb 2", "b 2\na 1", "...\n2", "a 1\nb 2\nc"):
            self.assertFalse(Step("", shown).accepts(0, "a 1\nb 2\n"), shown)

    def test_a_wrong_output_fails(self):
        self.follow("$ word='a\nb'\n$ echo $word\na b")
        with self.assertRaisesRegex(AssertionError, "printed:\na b"):
            self.follow("$ true\n$ echo $word\na c")
        with self.assertRaisesRegex(AssertionError, "Got:\n +2"):
            self.follow(">>> 1 + 1\n3", "python")

    def test_an_example_that_works_only_in_a_script_fails(self):
        self.follow("$ echo '#!lua'\n#!lua")
        with self.assertRaisesRegex(AssertionError, "event not found"):
            self.follow('$ echo "#!lua"\n#!lua')

    def test_a_command_may_fail_only_if_the_page_shows_that(self):
        self.follow("$ slotmesh nonsense\nslotmesh: ...\n...\n$ false  # exit code 1")
        for command in ("false", "slotmesh nonsense", "echo '(error) ERR'", "true  # exit code 1"):
            with self.assertRaisesRegex(AssertionError, "exited with", msg=command):
                self.follow(f"$ {command}\n...")

    def test_a_write_is_not_repeated_and_a_wrong_read_fails_in_the_end(self):
        self.terminal.run("slotmesh dev up --primaries 1")
        with self.assertRaisesRegex(AssertionError, r"printed:\n\(integer\) 1"):
            self.follow("$ redis-cli -p 7000 incr visits\n(integer) 2")
        self.terminal.settle_seconds = 0
        with self.assertRaisesRegex(AssertionError, 'printed:\n"1"'):
            self.follow('$ redis-cli -p 7000 get visits\n"2"')
