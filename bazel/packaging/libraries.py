"""Finds the shared libraries that the programs need, and the licences of those libraries."""

import dataclasses
import os
import re
import shutil
import sys
import urllib.parse
from collections.abc import Container, Iterable
from pathlib import Path

import files
from release import PackageError, Release, run

# The parts of glibc. They must match the system's dynamic loader.
GLIBC = ("libc.so.6", "libm.so.6", "libresolv.so.2")
# The programs load it with dlopen. A system's own build may not fit the OpenSSL that they bring.
CURL = "libcurl.so.4"
CXX_RUNTIME = ("libstdc++.so.6", "libgcc_s.so.1")
COMMON_LICENSES = Path("/usr/share/common-licenses")
# One header of each library whose code is inside the programs, and in no shared library.
_HEADERS = ("boost/asio.hpp", "CLI/CLI.hpp", "hwy/highway.h", "jemalloc/jemalloc.h",
            "nlohmann/json.hpp", "rapidjson/reader.h")
_EMBEDDED = Path("/usr/share/javascript/chart.js/chart.min.js")  # A part of the console.
# This build of the C++ runtime needs only glibc 2.17. It is newer than Debian 13's, so it also
# serves modules that were compiled there.
_PORTABLE_VERSION = "15.2.0"
_INDEX_HEAD = """\
These packages have code or files in slotmesh. The copyright files are in this folder.

The address under each package has the sources of exactly that version. On Debian,
`apt-get source NAME=VERSION` fetches them too, while that version is current.

"""


@dataclasses.dataclass(frozen=True, order=True)
class DebianPackage:
    """A package that is installed on this machine."""

    name: str
    version: str
    architecture: str
    source: str
    source_version: str
    maintainer: str

    @property
    def source_address(self) -> str:
        version = urllib.parse.quote(self.source_version)
        return f"https://snapshot.debian.org/package/{self.source}/{version}/"


def needed_by(release: Release, from_system: Container[str]) -> dict[str, Path]:
    """The files of the direct and indirect dependencies, by the name that the loader looks for."""
    curl = {} if CURL in from_system else {CURL: Path("/lib", release.architecture.triplet, CURL)}
    # ldd runs the loader in the same way, but cannot use an emulator.
    listing = "".join(
        release.run(release.architecture.loader, "--list", p, LD_LIBRARY_PATH="", LD_PRELOAD="")
        for p in (release.node, release.cli, *curl.values())
    )
    found = re.findall(r"^\s*([^/\s]+) => (/\S+)", listing, re.M)
    return {name: Path(path) for name, path in sorted(found) if name not in from_system} | curl


def glibc_needed_by(paths: Iterable[Path]) -> str:
    """The oldest version of glibc that has all symbols that the files use."""
    minors = re.findall(r"Name: GLIBC_2\.(\d+)", run("readelf", "--version-info", *paths))
    return f"2.{max(map(int, minors))}"


def portable_runtime() -> Path | None:
    """The folder of conda-forge's C++ runtime. None if micromamba is missing or fails."""
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    folder = cache / "slotmesh-package" / f"libstdcxx-{_PORTABLE_VERSION}"
    if not folder.exists() and shutil.which("micromamba"):
        unfinished = Path(f"{folder}.{os.getpid()}")
        try:
            run("micromamba", "create", "--yes", "--quiet", "--prefix", unfinished,
                "--override-channels", "--channel", "conda-forge",
                f"libstdcxx={_PORTABLE_VERSION}", f"libgcc={_PORTABLE_VERSION}")
            if not folder.exists():
                unfinished.rename(folder)
        except PackageError as error:
            print(f"package: {error}", file=sys.stderr)
        shutil.rmtree(unfinished, ignore_errors=True)
    return folder if folder.exists() else None


def debian_packages(paths: Iterable[Path]) -> list[DebianPackage]:
    """The packages of the files in `paths`, and those whose code is inside the programs."""
    paths = [*paths, _EMBEDDED, *(Path("/usr/include", name) for name in _HEADERS)]
    # dpkg knows a file under /lib or under /usr/lib, but not under both.
    patterns = [f"*{str(path.resolve()).removeprefix('/usr')}" for path in paths]
    owners = re.findall(r"^([^:\s]+(?::\w+)?): /", run("dpkg-query", "--search", *patterns), re.M)
    fields = ("Package", "Version", "Architecture", "source:Package", "source:Version",
              "Maintainer")
    form = "\t".join(f"${{{field}}}" for field in fields)
    rows = run("dpkg-query", "--show", f"--showformat={form}\n", *set(owners)).splitlines()
    # A machine that cross-builds has some packages for two architectures.
    packages = sorted(DebianPackage(*row.split("\t")) for row in rows)
    return list({package.name: package for package in packages}.values())


def write_licenses(folder: Path, packages: Iterable[DebianPackage], runtime: Path | None) -> None:
    """Writes the notices of `packages` and of `runtime`, and says where their sources are."""
    index = _INDEX_HEAD
    common = set()
    for package in packages:
        notice = Path("/usr/share/doc", package.name, "copyright").read_text(encoding="utf-8")
        files.write(folder / f"{package.name}.copyright", notice)
        common.update(re.findall(rf"{COMMON_LICENSES}/([\w.-]*\w)", notice))
        index += f"{package.name}: built from Debian's source package "
        index += f"{package.source} {package.source_version}\n  {package.source_address}\n"
    if runtime:
        exception = runtime / "share/licenses/libstdc++/RUNTIME.LIBRARY.EXCEPTION"
        files.copy(exception, folder / "libstdcxx-libgcc.exception")
        common.add("GPL-3")
        index += f"libstdcxx, libgcc: conda-forge's build of GCC {_PORTABLE_VERSION}, "
        index += "under GPL-3 with the runtime library exception\n"
        index += f"  https://ftp.gnu.org/gnu/gcc/gcc-{_PORTABLE_VERSION}/\n"
    for name in common:
        if (COMMON_LICENSES / name).is_file():
            files.copy(COMMON_LICENSES / name, folder / COMMON_LICENSES.name / name)
    files.write(folder / "INDEX", index)
