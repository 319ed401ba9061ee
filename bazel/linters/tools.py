"""Finds and installs the linters that do not come from Debian: ruff, actionlint and eslint.

They live in the user's cache folder, so that all checkouts share them.
"""

import functools
import hashlib
import os
import pwd
import shutil
import subprocess
import tempfile
from collections.abc import Callable
from pathlib import Path

_HERE = Path(__file__).resolve().parent
_CONDA_VERSIONS = {"ruff": "0.16.9", "actionlint": "1.7.12"}
_NPM_FILES = ("package.json", "package-lock.json")

# Bazel changes HOME and drops XDG_CACHE_HOME for tests, so the account's entry names the home.
CACHE = Path(pwd.getpwuid(os.getuid()).pw_dir, ".cache", "slotmesh-lint")


def _conda_folder(name: str) -> Path:
    return CACHE / f"{name}-{_CONDA_VERSIONS[name]}"


def _eslint_folder() -> Path:
    digest = hashlib.sha256((_HERE / "package-lock.json").read_bytes()).hexdigest()
    return CACHE / f"eslint-{digest[:16]}"


def _find(name: str) -> str | None:
    """The pinned program, else one in PATH, else None."""
    return shutil.which(name, path=_conda_folder(name) / "bin") or shutil.which(name)


def ruff() -> str | None:
    return _find("ruff")


def actionlint() -> str | None:
    return _find("actionlint")


def node_modules() -> Path:
    """The folder of eslint and of the packages that its configuration loads."""
    return _eslint_folder() / "node_modules"


def _install(folder: Path, fill: Callable[[Path], None]) -> None:
    """Creates `folder` completely or not at all."""
    if folder.exists():
        return
    print(f"Installing {folder}", flush=True)
    CACHE.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=CACHE) as scratch:
        unfinished = Path(scratch, "unfinished")
        fill(unfinished)
        if not folder.exists():
            unfinished.rename(folder)


def _fill_from_conda(package: str, folder: Path) -> None:
    # Each linter is one native program, which does not need its package's dependencies.
    command = ["micromamba", "create", "--yes", "--quiet", "--no-deps", "--prefix", str(folder)]
    command += ["--override-channels", "--channel", "conda-forge", package]
    subprocess.run(command, stdin=subprocess.DEVNULL, check=True)


def _fill_with_eslint(folder: Path) -> None:
    folder.mkdir()
    for name in _NPM_FILES:
        shutil.copy(_HERE / name, folder)
    command = ["npm", "ci", "--engine-strict", "--ignore-scripts", "--no-audit", "--no-fund"]
    subprocess.run(command, cwd=folder, stdin=subprocess.DEVNULL, check=True)


def install() -> None:
    """Installs what is missing. Raises CalledProcessError if eslint cannot be installed."""
    _install(_eslint_folder(), _fill_with_eslint)
    for name, version in _CONDA_VERSIONS.items():
        try:
            _install(_conda_folder(name), functools.partial(_fill_from_conda, f"{name}={version}"))
        except (FileNotFoundError, subprocess.CalledProcessError) as error:
            print(f"micromamba did not install {name} {version}: {error}")
