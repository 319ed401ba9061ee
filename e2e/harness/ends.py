"""The record of unexpected ends of slotmesh's programs, and the evidence that reveals them.

An end is recorded instead of raised, because a thread or an `except` would swallow an
exception. E2eTest turns the record into a failure. Any thread may call these functions.
"""

import contextlib
import os
import re
import signal
import threading
from collections.abc import Sequence

from harness.settings import from_environment

_CRASH_REPORT = "=== SLOTMESH BUG REPORT START"
_REPORT = re.compile("|".join((
    _CRASH_REPORT,
    r"ERROR: \w+Sanitizer",
    r": runtime error: (?<!panic: runtime error: )",  # UBSan, but not a program in Go.
    r"does not stop by itself: killing it",  # slotmesh dev down
)))
_QUOTED_CHARACTERS = 8000
# A shell, or process 1 of a container, exits with 128 plus the signal.
_CRASH_CODES = {128 + number for number in (
    signal.SIGABRT, signal.SIGBUS, signal.SIGFPE, signal.SIGILL, signal.SIGSEGV, signal.SIGSYS,
    signal.SIGTRAP,
)}
_OUR_NAME = re.compile(r"(^|[\s/(])slotmesh(-node)?($|\s)")

_lock = threading.RLock()
_recorded: list[str] = []
_scanned_bytes: dict[str, int] = {}


def record(text: str) -> None:
    with _lock:
        _recorded.append(text)


def raise_recorded() -> None:
    """Raises AssertionError if anything was recorded since the last call."""
    with _lock:
        text = "\n\n".join(_recorded)
        _recorded.clear()
    if text:
        raise AssertionError(f"unexpected end: {text}")


def describe(code: int) -> str:
    return f"signal {-code} ({signal.strsignal(-code)})" if code < 0 else f"exit code {code}"


def scan_text(source: str, text: str, crash_expected: bool = False) -> None:
    """Records the first report in `text`. A sanitizer's report is never expected."""
    for match in _REPORT.finditer(text):
        if not (crash_expected and match[0] == _CRASH_REPORT):
            start = text.rfind("\n", 0, match.start()) + 1
            record(f"{source} reports:\n{text[start : start + _QUOTED_CHARACTERS]}")
            return


def scan_log(path: str, crash_expected: bool = False) -> None:
    """Scans the lines that the file has gained since the last call, if it exists."""
    path = os.path.abspath(path)
    with _lock, contextlib.suppress(FileNotFoundError, IsADirectoryError):
        start = _scanned_bytes.pop(path, 0)
        if start > os.path.getsize(path):  # The file was truncated or replaced.
            start = 0
        with open(path, "rb") as log:
            log.seek(start)
            lines, newline, _ = log.read().rpartition(b"\n")
        _scanned_bytes[path] = start + len(lines) + len(newline)
        scan_text(path, lines.decode(errors="replace"), crash_expected)


def scan_folder(folder: str) -> None:
    """Scans each `log` and `*.log` below `folder`. This covers daemons and pods."""
    for parent, _, names in os.walk(folder):
        for name in names:
            if name == "log" or name.endswith(".log"):
                scan_log(os.path.join(parent, name))


def _runs_ours(words: Sequence[str]) -> bool:
    """True if a command line names the server or the tool, also by a link or within a script."""
    settings = from_environment()
    programs = {os.path.realpath(path) for path in (settings.node_binary, settings.cli_binary)}
    return any(_OUR_NAME.search(word) or os.path.realpath(word) in programs for word in words)


def judge_command(words: Sequence[str], code: int, output: str) -> None:
    """Records the crash of a command that has ended. The caller judges ordinary exit codes."""
    crashed = code < 0 or code in _CRASH_CODES
    if (crashed or _REPORT.search(output)) and _runs_ours(words):
        command = " ".join(words)
        if crashed:
            record(f"{command} ended with {describe(code)}:\n{output[-2000:]}")
        scan_text(command, output)
