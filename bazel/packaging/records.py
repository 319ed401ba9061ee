"""Writes the files from which scanners learn the image's system and its packages.

The layout is that of distroless images: one file of dpkg's fields for each package, and no dpkg.
"""

from collections.abc import Iterable
from pathlib import Path

import files
import prefix
from architecture import Architecture
from libraries import DebianPackage

# Syft identifies the system by the first file, and Trivy by the second.
SYSTEM_FILES = (Path("/etc/os-release"), Path("/etc/debian_version"))


def _record(package: DebianPackage, architecture: Architecture) -> str:
    # Debian's advisories name source packages, so a scanner needs the field Source.
    fields = {
        "Package": package.name,
        "Status": "install ok installed",
        "Maintainer": package.maintainer,
        # A cross-build knows dash, tini and base-files only from this machine's own packages.
        "Architecture": "all" if package.architecture == "all" else architecture.debian,
        "Source": f"{package.source} ({package.source_version})",
        "Version": package.version,
        "Description": "the part of this package that slotmesh uses",
    }
    return "".join(f"{name}: {value}\n" for name, value in fields.items())


def write(root: Path, packages: Iterable[DebianPackage], architecture: Architecture) -> None:
    """REQUIRES: prefix.add_programs has written the licences of `packages` under `root`/usr."""
    for path in SYSTEM_FILES:
        files.copy(path, root / path.relative_to("/"))
    for package in packages:
        files.write(root / "var/lib/dpkg/status.d" / package.name, _record(package, architecture))
        # Scanners read a package's licence at the path that it has on Debian.
        link = root / "usr/share/doc" / package.name / "copyright"
        link.parent.mkdir()
        link.symlink_to(f"../../../{prefix.LICENSES}/{package.name}.copyright")
