#!/usr/bin/python3
"""The rule on links finds dead files and anchors, and accepts what GitHub can follow."""

import tempfile
import unittest
from pathlib import Path

import rules_links
from sources import read_tree

_TREE = {
    "README.md": "# Top\n",
    "docs/other.md": "# Other page\n## The `check` command\n```\n# No heading\n```\n",
    "docs/part/README.md": "## Inside\n",
    "docs/a b.png": "\0",
    "node/table.h": "",
}


def _dead(text: str) -> list[tuple[int, str]]:
    """The line and the target of each dead link, if `text` is a page in the folder docs."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "outside.txt").touch()
        root = Path(folder, "repository")
        for path, content in {**_TREE, "docs/page.md": text}.items():
            (root / path).parent.mkdir(parents=True, exist_ok=True)
            (root / path).write_text(content)
        findings = rules_links.check_all(str(root), read_tree(str(root)))
        return [(finding.line, finding.text.split("`")[1]) for finding in findings]


class Links(unittest.TestCase):
    def test_accepts_what_exists(self):
        for target in (
            "other.md", "./other.md#the-check-command", "../README.md#top", "/README.md", "#own",
            "part", "part/#inside", "..#top", "a%20b.png", "<a b.png>", 'other.md "Title"',
            "../node/table.h#L3-L5", "https://example.org/gone.md#gone", "mailto:a@example.org",
        ):
            self.assertEqual(_dead(f"# Own\n[text]({target})\n"), [], target)

    def test_finds_dead_files_and_anchors(self):
        for target in (
            "gone.md", "Other.md", "README.md", "../../outside.txt", "", "gone/", "#other-page",
            "other.md#gone", "other.md#Other-page", "other.md#no-heading", "other.md#L3",
            "part#gone", "../node#top", "../node/table.h#top",
        ):
            self.assertEqual(_dead(f"# Own\n[text]({target})\n"), [(2, target)], target)

    def test_finds_every_form_of_link(self):
        for text in (
            "\n![picture](gone)", "[two\nlines](gone)", "\n[`code`](gone)", "\n[name]: gone",
            '\n<img src="gone">', "\n| `a` | [b](gone) | `c` |", "`code\nspan` [a](gone)",
        ):
            self.assertEqual(_dead(text), [(2, "gone")], text)

    def test_ignores_code_and_comments_but_not_what_follows(self):
        for text in (
            "`[a](no)`\n\n", "``` sh\n[a](no)\n```", "  ~~~\n[a](no)\n  ~~~", "<!--\n[a](no)\n-->",
            "````\n``` [a](no)\n````", "``a ` [a](no)``\n\n", "A lone `\n\n", "\\[a\\](no)\n\n",
        ):
            self.assertEqual(_dead(f"{text}\n[a](gone) `b`\n"), [(4, "gone")], text)

    def test_anchors_are_those_of_github(self):
        for page, anchors in (
            ("## What's new? (2.0)", {"whats-new-20"}),
            ("# `--tls` and `a_b`: **A** & _B_ ##", {"--tls-and-a_b-a--b"}),
            ("# `_id` of [a page](other.md)", {"_id-of-a-page"}),
            ("# Größe", {"größe"}),
            ("# A\n## A\n### A", {"a", "a-1", "a-2"}),
            ("Title\n=====\n\n#hash\n\n| a |\n|---|", {"title"}),
            ('<a id="kept"></a> `<a id="code">`', {"kept"}),
        ):
            self.assertEqual(rules_links.anchors_of(page), anchors, page)


if __name__ == "__main__":
    unittest.main()
