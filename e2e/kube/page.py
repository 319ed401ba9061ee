"""The code blocks of admin/kubernetes/README.md, so that the tests run what the page says."""

import re
from pathlib import Path

from harness.settings import ROOT

FOLDER = Path(ROOT, "admin/kubernetes")


def blocks(language: str = "sh") -> dict[str, list[str]]:
    """The blocks under each heading that has any."""
    sections = re.split(r"^##+ (.*)\n", (FOLDER / "README.md").read_text(), flags=re.MULTILINE)
    found = {heading: re.findall(rf"```{language}\n(.*?)```", text, re.DOTALL)
             for heading, text in zip(sections[1::2], sections[2::2], strict=True)}
    return {heading: texts for heading, texts in found.items() if texts}
