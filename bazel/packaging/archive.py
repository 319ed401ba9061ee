"""Builds the portable archive. It needs only glibc from the system."""

from pathlib import Path

import files
import prefix
from release import SOURCES, Release


def build(release: Release, scratch: Path) -> Path:
    top = scratch / "content" / f"slotmesh-{release.version}"
    prefix.add_programs(release, top)
    prefix.add_help(release, top, "site-functions")
    prefix.add_module_sdk(top)
    prefix.add_manual(top)
    files.copy(SOURCES / "install.sh", top / "install.sh", 0o755)
    print(f"The archive runs with glibc {prefix.glibc_needed(top)} or later.")
    result = scratch / f"{top.name}-{release.architecture.name}.tar.gz"
    files.tar(top.parent, scratch / "plain.tar", release.time)
    files.compress(scratch / "plain.tar", result)
    return result
