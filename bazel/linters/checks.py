"""Builds the linters' command lines for a set of files, and runs them."""

import collections
import contextlib
import dataclasses
import functools
import hashlib
import os
import re
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

import precompiled
import tools
from selection import INCLUDE_FOLDERS, Includes, Language, is_test, language_of
from source_groups import group_of

_CLANG_TIDY = "clang-tidy-22"  # Each version has other checks.
_COMPILER_FLAGS = [f"-I{folder}" for folder in INCLUDE_FOLDERS]
_COMPILER_FLAGS += ["-isystem/usr/include/luajit-2.1", "-Wreserved-identifier", "-Wthread-safety"]
_LANGUAGE_FLAGS = {
    Language.C: ["-std=gnu23"],
    # Most of the time goes to the libraries' templates. The flag skips those that nothing uses.
    Language.CXX: ["-std=c++23", "-fdelayed-template-parsing"],
    Language.HEADER: ["-xc++", "-std=c++23"],
}
# The linters' own code and settings.
_SETTINGS_FILES = {"bazel/lint", ".clang-tidy", "ruff.toml"}
_SETTINGS_FOLDERS = ("bazel/common/", "bazel/linters/")
# In a command, this stands for a temporary source that includes the sources of a group.
_GROUP = "GROUP.cc"
_FLAKE8 = ("/usr/bin/flake8", "--max-line-length=100", "--extend-ignore=E203")
_MYPY = ("/usr/bin/mypy", "--config-file=bazel/linters/mypy.ini")


@dataclasses.dataclass(frozen=True)
class Check:
    """One run of one linter, with the repository's root as its working folder."""

    linter: str
    paths: tuple[str, ...]
    command: tuple[str, ...]
    # All project files that decide the result. Empty if the result is not cached.
    inputs: tuple[str, ...] = ()
    # Sources that only include libraries. clang-tidy gets them as a precompiled header.
    prelude: tuple[str, ...] = ()


def is_affected(check: Check, changed: set[str]) -> bool:
    """True if a change to these paths can change the check's result."""
    if any(path in _SETTINGS_FILES or path.startswith(_SETTINGS_FOLDERS) for path in changed):
        return True
    if check.linter == "mypy":  # It follows imports into other folders.
        return any(path.endswith(".py") for path in changed) or not changed.isdisjoint(check.paths)
    # A header in bazel-bin is generated from the .proto file of the same name.
    stems = tuple(f"bazel-bin/{p.removesuffix('proto')}" for p in changed if p.endswith(".proto"))
    return any(path in changed or path.startswith(stems) for path in check.paths + check.inputs)


def plan(root: Path, paths: list[str]) -> list[Check]:
    """The checks that cover `paths`. They report nothing about other files."""
    files: dict[Language | None, list[str]] = {language: [] for language in (*Language, None)}
    for path in paths:
        files[language_of(root, path)].append(path)
    return [*_script_checks(files), *_clang_tidy_checks(root, files)]


def _script_checks(files: dict[Language | None, list[str]]) -> Iterator[Check]:
    if python := tuple(files[Language.PYTHON]):
        if ruff := tools.ruff():
            yield Check("ruff", python, (ruff, "check", "--no-cache", "--quiet", *python))
        else:
            yield Check("flake8", python, (*_FLAKE8, *python))
    # One run of mypy takes each module name once, and names repeat only across folders.
    typed = [path for path in python if not is_test(path)]
    for folder in sorted({os.path.dirname(path) for path in typed}):
        group = tuple(path for path in typed if os.path.dirname(path) == folder)
        cache = f"--cache-dir={tools.CACHE / 'mypy' / folder}"
        yield Check("mypy", group, (*_MYPY, cache, *group))
    if scripts := tuple(files[Language.JAVASCRIPT]):
        eslint = str(tools.node_modules() / ".bin" / "eslint")
        options = ("--config=bazel/linters/eslint.config.js", "--max-warnings=0")
        yield Check("eslint", scripts, (eslint, *options, *scripts))
    if scripts := tuple(files[Language.SHELL]):
        yield Check("shellcheck", scripts, ("shellcheck", "--external-sources", *scripts))
    if workflows := tuple(files[Language.WORKFLOW]):
        yield Check("actionlint", workflows, (tools.actionlint() or "actionlint", *workflows))


def _clang_tidy_checks(root: Path, files: dict[Language | None, list[str]]) -> Iterator[Check]:
    """Each group of sources is checked together with the new headers that it includes. A header
    gets a run of its own only if no earlier run includes it."""
    includes = Includes(root)
    headers = set(files[Language.HEADER])
    covered: set[str] = set()
    for language, flags in _LANGUAGE_FLAGS.items():
        groups = collections.defaultdict(list)
        for path in files[language]:
            text = (root / path).read_text(encoding="utf-8", errors="replace")
            groups[group_of(path, text) if language == Language.CXX else path].append(path)
        closures = {
            tuple(group): set().union(*map(includes.closure, group)) for group in groups.values()
        }
        # A header that includes another has the larger closure, so it runs first.
        for group, closure in sorted(closures.items(), key=lambda item: -len(item[1])):
            if covered.issuperset(group):
                continue
            covered |= closure
            paths = (*group, *sorted((closure & headers) - {*group}))
            pattern = "|".join(map(re.escape, paths))
            source = group[0] if len(group) == 1 else _GROUP
            options = ("--quiet", "--config-file=.clang-tidy", f"--header-filter=(^|/)({pattern})$")
            compiler = (*flags, *_COMPILER_FLAGS, f"--gcc-install-dir={_gcc_folder()}")
            command = (_CLANG_TIDY, *options, source, "--", *compiler)
            prelude = precompiled.sources_for(root, group[0]) if language == Language.CXX else ()
            yield Check("clang-tidy", paths, command, (".clang-tidy", *sorted(closure)), prelude)


@functools.cache
def _gcc_folder() -> str:
    """Tells Clang which standard library the build uses. By itself, it would take Debian's."""
    library = subprocess.check_output(["gcc", "-print-libgcc-file-name"], text=True)
    return os.path.dirname(os.path.normpath(library.strip()))


@functools.cache
def _version(program: str) -> bytes:
    output = subprocess.run([program, "--version"], capture_output=True, check=True).stdout
    return b"".join(line for line in output.splitlines() if b"version" in line)


def _key(root: Path, check: Check) -> str:
    digest = hashlib.sha256(_version(check.command[0]))
    digest.update(repr((check.command, check.inputs)).encode())
    for path in check.inputs:
        digest.update(hashlib.sha256((root / path).read_bytes()).digest())
    return digest.hexdigest()


@contextlib.contextmanager
def _command_line(check: Check) -> Iterator[list[str]]:
    """The check's command. If it has a group, the group's source exists until the context ends."""
    if _GROUP not in check.command:
        yield list(check.command)
        return
    with tempfile.NamedTemporaryFile("w", suffix=".cc") as group:
        lines = (f'#include "{path}"  // NOLINT\n' for path in check.paths if path.endswith(".cc"))
        group.writelines(lines)
        group.flush()
        yield [group.name if word == _GROUP else word for word in check.command]


def _execute(root: Path, check: Check) -> subprocess.CompletedProcess[str]:
    environment = {**os.environ, "NODE_PATH": str(tools.node_modules())}
    with _command_line(check) as command:
        if check.prelude:
            flags = check.command[check.command.index("--") + 1 :]
            command += ["-include-pch", precompiled.header(root, check.prelude, flags)]
        return subprocess.run(
            command, cwd=root, env=environment, capture_output=True, text=True, check=False
        )


def run(root: Path, check: Check, passed: Path) -> str | None:
    """Returns the linter's output if the check fails, else None. A missing linter fails.

    The folder `passed` gets an empty file for each cacheable check that passed. Such a check does
    not run again until its linter, its command or one of its inputs changes.
    """
    try:
        mark = passed / _key(root, check) if check.inputs else None
        if mark and mark.exists():
            return None
        result = _execute(root, check)
    except FileNotFoundError as error:
        return str(error)
    if result.returncode != 0:
        return result.stdout + result.stderr
    # A file that was edited during the run must be checked again.
    if mark and mark.name == _key(root, check):
        passed.mkdir(parents=True, exist_ok=True)
        mark.touch()
    return None
