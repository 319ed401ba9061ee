#!/usr/bin/python3
"""The rule on references finds names that lead nowhere and accepts those that exist."""

import unittest

import rules_references
from sources import Source

_TREE = {
    "node/db/table.h": "class Table { void Grow(); };\nconstexpr int kRowsMax = 1;  // kGhost*\n",
    "node/db/other.h": "void Shrink();\n",
    "node/db/wire.proto": "",
    "docs/internals/safety.md": "| | Rule |\n|-|-|\n| 1 | One |\n| 2 | Two |\n",
    "docs/internals/style.md": "## Style rules\n### Shape\n1. One\n2. Two\n## Releases\n3. Three\n",
}


def _findings(path: str, text: str, outside: str = "") -> list[tuple[int, str]]:
    """The line and the name of each finding."""
    tree = {**_TREE, path: text, rules_references.OUTSIDE_NAMES: outside}
    findings = rules_references.check_all([Source(*item) for item in tree.items()])
    return [(finding.line, finding.text.split("`")[1]) for finding in findings]


def _names(comment: str) -> list[str]:
    return [name for _, name in _findings("node/app/user.cc", f"// {comment}\n")]


class References(unittest.TestCase):
    def test_accepts_what_exists(self) -> None:
        for comment in (
            "See table.h, db/table.h, node/db/table.h and ../db/table.h.",
            "wire.pb.h, wire.grpc.pb.h, style.md",
            "kRowsMax, Table::Grow(), Table::~Table, Table::Gr*",
            "SAFETY 1, 2; style rules 1 and 2",
        ):
            self.assertEqual(_names(comment), [], comment)

    def test_ignores_what_is_no_reference(self) -> None:
        comment = "<sys/mman.h> *_test.cc std::vector https://example.org/a.md WRITE-SAFETY 9 kB"
        self.assertEqual(_names(comment), [])

    def test_finds_what_does_not_exist(self) -> None:
        for name in ("gone.h", "app/table.h", "able.h", "DESIGN.md", "kGhost", "Table::Shrink"):
            self.assertEqual(_names(f"See {name}."), [name])

    def test_finds_unknown_rule_numbers(self) -> None:
        self.assertEqual(_names("(SAFETY 1, 2 to 7)"), ["SAFETY 7"])
        self.assertEqual(_names("(SAFETY\n// 3)"), ["SAFETY 3"])
        self.assertEqual(_names("Style rules 2 and 3"), ["style rule 3"])
        self.assertEqual(_names("STYLE 1, DESIGN section 3"), ["STYLE 1", "DESIGN section 3"])

    def test_reads_comments_and_pages_but_no_literals(self) -> None:
        for path, text, line in (
            ("a.cc", 'auto s = "// a.h";\nauto r = R"(\n// b.h)";\n/* gone.h */\n', 4),
            ("a.py", 'A = "# a.h"\nB = """b.h"""\ndef f():\n    """gone.h"""\n', 4),
            ("a.py", '#!/usr/bin/python3\n"""gone.h"""\n', 2),
            ("tool", "#!/bin/bash\ncat a.h  # gone.h\n", 2),
            ("a.md", "Text\n\n[page](gone.h)\n", 3),
        ):
            self.assertEqual(_findings(path, text), [(line, "gone.h")], text)

    def test_outside_names_must_be_needed(self) -> None:
        self.assertEqual(_findings("a.md", "lua.h", "lu*.h  # Lua\n"), [])
        self.assertEqual(_findings("a.md", "", "# Lua\nlua.h\n"), [(2, "lua.h")])


if __name__ == "__main__":
    unittest.main()
