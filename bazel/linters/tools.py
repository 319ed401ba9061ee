"""Finds and installs the two linters that do not come from Debian: ruff and eslint.

Both live in the user's cache folder, so that all checkouts share them.
"""

import hashlib
import os
import pwd
import shutil
import subprocess
import tempfile
from collections.abc import Callable
from pathlib import Path

_HERE = Path(__file__).resolve().parent
_RUFF_PACKAGE = "ruff=0.16.9"  # As conda-forge names it.
_NPM_FILES = ("package.json", "package-lock.json")

# Bazel changes HOME and drops XDG_CACHE_HOME for tests, so the account's entry names the home.
CACHE = Path(pwd.getpwuid(os.getuid()).pw_dir, ".cache", "slotmesh-lint")


def _ruff_folder() -> Path:
    return CACHE / _RUFF_PACKAGE.replace("=", "-")


def _eslint_folder() -> Path:
    digest = hashlib.sha256((_HERE / "package-lock.json").read_bytes()).hexdigest()
    return CACHE / f"eslint-{digest[:16]}"


def ruff() -> str | None:
    """The pinned ruff, else one in PATH, else None."""
    return shutil.which("ruff", path=_ruff_folder() / "bin") or shutil.which("ruff")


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


def _fill_with_ruff(folder: Path) -> None:
    # ruff is one native program. It does not need the Python that its package depends on.
    command = ["micromamba", "create", "--yes", "--quiet", "--no-deps", "--prefix", str(folder)]
    command += ["--override-channels", "--channel", "conda-forge", _RUFF_PACKAGE]
    subprocess.run(command, stdin=subprocess.DEVNULL, check=True)


def _fill_with_eslint(folder: Path) -> None:
    folder.mkdir()
    for name in _NPM_FILES:
        shutil.copy(_HERE / name, folder)
    command = ["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund"]
    subprocess.run(command, cwd=folder, stdin=subprocess.DEVNULL, check=True)


def install() -> None:
    """Installs what is missing. Raises CalledProcessError if eslint cannot be installed."""
    _install(_eslint_folder(), _fill_with_eslint)
    try:
        _install(_ruff_folder(), _fill_with_ruff)
    except (FileNotFoundError, subprocess.CalledProcessError) as error:
        print(f"micromamba did not install {_RUFF_PACKAGE}: {error}")
