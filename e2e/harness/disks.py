"""Disks that are slow, hang, fail or fill up. Give a node one before it starts."""

import contextlib
import os
import subprocess
import unittest
from collections.abc import Iterator
from pathlib import Path

from harness.node import Node
from harness.preloads import build_preload


class FaultyDisk:
    """Steers the syncs of `nodes` through failing_disk.c, by files in the new `folder`."""

    def __init__(self, folder: str, *nodes: Node) -> None:
        os.makedirs(folder)
        self._folder = Path(folder)
        library = build_preload("failing_disk", folder)
        for node in nodes:
            node.environment = {**os.environ, "LD_PRELOAD": library, "FAILING_DISK": folder}

    def slow(self, milliseconds: int) -> contextlib.AbstractContextManager[None]:
        return self._marked("delay", str(milliseconds))

    def hanging(self, at_new_files: bool = False) -> contextlib.AbstractContextManager[None]:
        return self._marked("hang", "new files" if at_new_files else "")

    def failing(self) -> contextlib.AbstractContextManager[None]:
        return self._marked("fail")

    def has_hung(self) -> bool:
        return (self._folder / "hanging").exists()

    def has_synced(self, file_name: str) -> bool:
        return (self._folder / file_name).exists()

    @contextlib.contextmanager
    def _marked(self, name: str, text: str = "") -> Iterator[None]:
        (self._folder / name).write_text(text)
        try:
            yield
        finally:
            (self._folder / name).unlink()


@contextlib.contextmanager
def small_disk(folder: str, size: int) -> Iterator[None]:
    """Makes `folder` a file system of `size` bytes."""
    os.makedirs(folder, exist_ok=True)
    command = ["mount", "-t", "tmpfs", "-o", f"size={size}", "tmpfs", folder]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise unittest.SkipTest(f"mounting a small tmpfs is not permitted: {done.stderr.strip()}")
    try:
        yield
    finally:
        subprocess.run(["umount", "-l", folder], check=False)


def fill_disk(folder: str, leave: int = 0) -> str:
    """Writes a file that leaves `leave` bytes free, and returns its path."""
    path = os.path.join(folder, "ballast")
    about = os.statvfs(folder)
    with open(path, "ab", buffering=0) as file:
        file.write(bytes(about.f_bavail * about.f_frsize - leave))
    return path
