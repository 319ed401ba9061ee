"""What is being packaged: the two programs, their version and their commit."""

import dataclasses
import os
import shutil
import subprocess
from pathlib import Path

from architecture import Architecture, architecture_of

SOURCES = Path(__file__).resolve().parent
ROOT = SOURCES.parent.parent


class PackageError(Exception):
    """A failure whose message tells the user the cause."""


def run(*command: str | Path, **environment: str) -> str:
    """Returns the program's standard output. `environment` adds to that of this process."""
    if not shutil.which(command[0]):
        raise PackageError(f"{command[0]} is missing: install bazel/packaging/packages.txt")
    variables = {**os.environ, "LC_ALL": "C", **environment}
    done = subprocess.run(command, capture_output=True, text=True, env=variables)
    if done.returncode != 0:
        raise PackageError(f"{' '.join(map(str, command))} failed:\n{done.stderr}")
    return done.stdout


def _git(*words: str) -> str:
    """Returns an empty text if the sources are not a git checkout."""
    if not (ROOT / ".git").exists() or not shutil.which("git"):
        return ""
    return run("git", "-C", ROOT, *words).strip()


@dataclasses.dataclass(frozen=True)
class Release:
    node: Path
    cli: Path
    architecture: Architecture
    version: str  # As the programs report it. It is stored in node/process/version.cc.
    commit: str  # Eight digits, all zero outside a git checkout.
    changed: bool  # True if tracked files differ from the commit.
    time: int  # Seconds since 1970. Every packaged file has this time.

    @staticmethod
    def of(node: Path, cli: Path) -> "Release":
        node, cli = node.resolve(strict=True), cli.resolve(strict=True)
        architecture = architecture_of(node)
        if not architecture or architecture != architecture_of(cli):
            raise PackageError(f"{node} and {cli} must both be programs for x86-64 or for arm64")
        of_node, of_cli = (run(*architecture.emulator, p, "--version").split() for p in (node, cli))
        version = "".join(of_cli[1:2])
        if of_node[:3] != ["slotmesh", "server", f"v={version}"]:
            raise PackageError(f"{node} and {cli} are not the server and the tool of one version")
        time = os.environ.get("SOURCE_DATE_EPOCH") or _git("log", "-1", "--format=%ct")
        if time and not time.isdecimal():
            raise PackageError(f"SOURCE_DATE_EPOCH must be a number of seconds, not {time}")
        return Release(
            node=node,
            cli=cli,
            architecture=architecture,
            version=version,
            commit=_git("rev-parse", "HEAD")[:8] or "00000000",
            changed=bool(_git("status", "--porcelain", "--untracked-files=no")),
            time=int(time or (ROOT / "node/process/version.cc").stat().st_mtime),
        )

    def run(self, program: Path, *words: str | Path, **environment: str) -> str:
        """Runs a program of the release's architecture, and returns its standard output."""
        return run(*self.architecture.emulator, program, *words, **environment)
