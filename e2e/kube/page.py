"""The code blocks of docs/operating/kubernetes.md, so that the tests run what the page says."""

import re
from pathlib import Path

import yaml  # type: ignore[import]
from harness.settings import ROOT
from kube.api import Object

FOLDER = Path(ROOT, "admin/kubernetes")
_PAGE = Path(ROOT, "docs/operating/kubernetes.md")


def sections() -> dict[str, str]:
    """The text under each heading."""
    parts = re.split(r"^##+ (.*)\n", _PAGE.read_text(), flags=re.MULTILINE)
    return dict(zip(parts[1::2], parts[2::2], strict=True))


def blocks(language: str = "sh") -> dict[str, list[str]]:
    """The blocks under each heading that has any."""
    found = {heading: re.findall(rf"```{language}\n(.*?)```", text, re.DOTALL)
             for heading, text in sections().items()}
    return {heading: texts for heading, texts in found.items() if texts}


def values(heading: str) -> Object:
    """The chart's values in the first example under a heading."""
    return yaml.safe_load(blocks("yaml")[heading][0])
