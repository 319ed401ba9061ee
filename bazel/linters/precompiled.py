"""Parses the libraries' headers once for all runs of clang-tidy, which halves their time."""

import atexit
import functools
import os
import subprocess
import tempfile
import threading
from pathlib import Path

from selection import is_test

_CLANG = "clang-22"  # It must have the version of clang-tidy.
_FOR_ALL = "bazel/precompiled/headers.cc"
_FOR_TESTS = "bazel/precompiled/test_headers.cc"
_LOCK = threading.Lock()


def sources_for(root: Path, path: str) -> tuple[str, ...]:
    """The lists of #include lines that suit the source `path`, as far as the tree has them."""
    lists = (_FOR_ALL, _FOR_TESTS) if is_test(path) else (_FOR_ALL,)
    return tuple(name for name in lists if (root / name).exists())


def header(root: Path, sources: tuple[str, ...], flags: tuple[str, ...]) -> str:
    """The path of a precompiled header, which lasts until the process ends."""
    with _LOCK:
        return _precompile(root, sources, flags)


@functools.cache
def _precompile(root: Path, sources: tuple[str, ...], flags: tuple[str, ...]) -> str:
    folder = tempfile.TemporaryDirectory(prefix="slotmesh-lint-")
    atexit.register(folder.cleanup)
    text = Path(folder.name, "prelude.h")
    text.write_bytes(b"".join((root / source).read_bytes() for source in sources))
    result = os.path.join(folder.name, "prelude.pch")
    # Clang cannot parse some templates of libstdc++ late if they come from a precompiled header.
    options = ("-xc++-header", "-fpch-instantiate-templates", "-fno-delayed-template-parsing", "-w")
    subprocess.run([_CLANG, *flags, *options, "-o", result, text], cwd=root, check=True)
    return result
