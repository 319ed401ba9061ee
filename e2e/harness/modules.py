"""The test modules of modules/testing, as Bazel builds them."""

import os

from harness.settings import ROOT


def module(name: str) -> str:
    """The path of a module."""
    return os.path.join(ROOT, "bazel-bin", "modules", "testing", f"{name}.so")
