#!/usr/bin/python3
"""Writes the generated pages of docs/reference. Bazel runs it beside the files of `TABLES`."""

import json
import os
import subprocess
import tempfile
from pathlib import Path
from typing import Any

import commands_page
import directives_page
import findings_page
import metrics_page
import tool_page
import yaml  # type: ignore[import]
from written_notes import Notes

FOLDER = Path("docs/reference")
REWRITE = "bazel run //bazel/reference:rewrite"
NOTICE = f"<!-- Generated. Do not edit this page; run `{REWRITE}`. -->"


def _printed_by(program: str) -> Any:
    with tempfile.TemporaryDirectory() as folder:
        return json.loads(subprocess.check_output([Path(program).resolve()], cwd=folder))


def _load(path: str | Path) -> Any:
    return yaml.safe_load(Path(path).read_text(encoding="utf-8"))


def read_tables() -> dict[str, Any]:
    """Everything that the pages are made from."""
    return {
        **_printed_by("node/app/print_tables"),
        "tool": _printed_by("admin/cli/print_subcommands"),
        "alerts": _load("admin/monitoring/alerts.yml"),
        "directive_notes": _load("node/config/directive_notes.yml"),
        "meanings": _load("bazel/reference/meanings.yml"),
        "notes": {path.name: path.read_text("utf-8") for path in FOLDER.glob("notes/*.md")},
    }


def render(tables: dict[str, Any]) -> dict[str, str]:
    """The text of each page by its file name. Raises ValueError if a note is missing or unused."""
    meanings = tables["meanings"]
    notes = {page: Notes(page, text) for page, text in tables["notes"].items()}
    pages = {
        "commands.md": commands_page.blocks(tables["commands"], notes["commands.md"]),
        "directives.md": directives_page.blocks(
            tables["directives"], tables["directive_notes"], notes["directives.md"]),
        "findings.md": findings_page.blocks(
            tables["findings"], meanings["findings"], notes["findings.md"]),
        "metrics.md": metrics_page.blocks(tables["metrics"], tables["alerts"], meanings["alerts"]),
        "tool.md": tool_page.blocks(tables["tool"], notes["tool.md"]),
    }
    for page_notes in notes.values():
        page_notes.check_all_linked()
    return {name: "\n\n".join([NOTICE, *blocks]) + "\n" for name, blocks in pages.items()}


def main() -> None:
    folder = os.environ["BUILD_WORKSPACE_DIRECTORY"] / FOLDER
    for name, text in render(read_tables()).items():
        (folder / name).write_text(text, encoding="utf-8")


if __name__ == "__main__":
    main()
