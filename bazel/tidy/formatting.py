"""C++ and protocol files as clang-format writes them."""

import concurrent.futures
import os
import platform
import re
import shutil
import subprocess

from sources import Finding

PROGRAM = "clang-format-14"  # Other versions format some code differently.
_BATCH = 8
_WARNING = re.compile(r"^(?P<path>[^:\n]+):(?P<line>\d+):\d+: \w+: code should be")


def is_installed():
    return bool(shutil.which(PROGRAM, path="/usr/bin:/bin"))


def is_unavailable():
    """True if the program is missing and apt cannot install it. Only Debian 12 has it."""
    return not is_installed() and platform.freedesktop_os_release().get("VERSION_ID") != "12"


def check_all(root, paths):
    """The first finding of each of `paths` (relative to `root`). One program runs per core."""
    if not paths or is_unavailable():
        return []
    if not is_installed():
        text = f"{PROGRAM} is missing: run ./test --stage lint"
        return [Finding(".clang-format", 0, "format", text)]
    batches = [paths[start : start + _BATCH] for start in range(0, len(paths), _BATCH)]
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count() or 1) as pool:
        results = pool.map(lambda batch: _run(root, batch), batches)
    return [finding for result in results for finding in result]


def _run(root, paths):
    command = [f"/usr/bin/{PROGRAM}", "--style=file", "--dry-run", "--ferror-limit=0", "--Werror"]
    done = subprocess.run(
        command + paths, cwd=root, capture_output=True, text=True, check=False, timeout=120
    )
    first = {}
    for line in done.stderr.splitlines():
        match = _WARNING.match(line)
        if match:
            first.setdefault(match.group("path"), int(match.group("line")))
    if done.returncode != 0 and not first:
        return [Finding(paths[0], 0, "format", done.stderr.strip()[:200] or "clang-format failed")]
    text = f"not as {PROGRAM} writes it: {PROGRAM} -i <file>"
    return [Finding(path, line, "format", text) for path, line in first.items()]
