"""A released version names one set of programs, which a digest of their sources identifies."""

import hashlib
import os
import re
from collections.abc import Callable, Mapping
from pathlib import Path

from harness import process
from harness.settings import ROOT

PATH = Path(__file__).resolve().with_name("versions.txt")
# All other files count as sources. The commit that records a release changes only these.
_NOT_IN_PROGRAMS = ("e2e/", "docs/", "*.md")


def reported_by(node_binary: str) -> str:
    return str(re.findall(r" v=(\S+)", process.run([node_binary, "--version"]))[0])


def released() -> dict[str, str]:
    """The digests, by version."""
    lines = PATH.read_text(encoding="utf-8").splitlines()
    return dict(line.split() for line in lines if not line.startswith("#"))


def digest_of_sources(checkout: str = ROOT) -> str:
    """Covers the files as they are on the disk, so also changes that are not committed."""
    names = process.run(["git", "-C", checkout, "ls-files", "-z", "--cached", "--others",
                         "--exclude-standard", *(f":!{path}" for path in _NOT_IN_PROGRAMS)])
    digest = hashlib.sha256()
    for name in sorted(names.split("\0")):
        if os.path.isfile(path := Path(checkout, name)):
            digest.update(name.encode() + b"\0" + hashlib.sha256(path.read_bytes()).digest())
    return digest.hexdigest()


def conflict(version: str, releases: Mapping[str, str],
             digest: Callable[[], str] = digest_of_sources) -> str:
    """Says why the checkout may not report `version`. Empty if it may."""
    if version not in releases or releases[version] == digest():
        return ""
    return (f"Version {version} was released with other sources. Set the next version, as in "
            "step 1 of docs/internals/releases.md.")


def record(version: str) -> None:
    if version not in released():
        with PATH.open("a", encoding="utf-8") as file:
            file.write(f"{version} {digest_of_sources()}\n")
