"""Builds the C files of this folder as libraries for LD_PRELOAD."""

import os

from harness.process import run
from harness.settings import E2E


def build_preload(name: str, folder: str) -> str:
    """Compiles the C file called `name` into `folder`, and returns the library's path."""
    library = os.path.join(folder, f"{name}.so")
    source = os.path.join(E2E, "harness", f"{name}.c")
    run(["gcc", "-O1", "-Wall", "-shared", "-fPIC", "-o", library, source, "-ldl"])
    return library
