"""Writes files and tar archives whose bytes do not depend on the user or the clock."""

import gzip
import shutil
import tarfile
from collections.abc import Mapping
from pathlib import Path

_GZIP_LEVEL = 6


def write(path: Path, content: str | bytes, mode: int = 0o644) -> None:
    """Creates the file's folders too."""
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content.encode() if isinstance(content, str) else content)
    path.chmod(mode)


def write_gzip(path: Path, text: str) -> None:
    write(path, gzip.compress(text.encode(), compresslevel=9, mtime=0))


def copy(source: Path, target: Path, mode: int = 0o644) -> None:
    write(target, source.read_bytes(), mode)


def tar(folder: Path, target: Path, time: int, owners: Mapping[str, int] | None = None) -> None:
    """Archives the content of `folder`. Root owns every path that `owners` does not list."""
    with tarfile.open(target, "w", format=tarfile.GNU_FORMAT) as archive:
        for path in sorted(folder.rglob("*")):
            entry = archive.gettarinfo(path, str(path.relative_to(folder)))
            entry.uid = entry.gid = (owners or {}).get(entry.name, 0)
            entry.uname = entry.gname = ""
            entry.mtime = time
            if entry.isreg():
                with path.open("rb") as content:
                    archive.addfile(entry, content)
            else:
                archive.addfile(entry)


def compress(plain: Path, target: Path) -> None:
    with plain.open("rb") as source, gzip.GzipFile(target, "wb", _GZIP_LEVEL, mtime=0) as packed:
        shutil.copyfileobj(source, packed)
