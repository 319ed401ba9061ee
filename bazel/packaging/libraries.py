"""Finds the shared libraries that the programs need, and the licences of those libraries."""

import dataclasses
import re
import urllib.parse
from collections.abc import Container, Iterable
from pathlib import Path

import files
import runtime
from release import Release, run

# The parts of glibc. They must match the system's dynamic loader. Modules and libraries that were
# built for a glibc before 2.34 name the last three.
GLIBC = ("libc.so.6", "libm.so.6", "libresolv.so.2", "libpthread.so.0", "libdl.so.2", "librt.so.1")
# The programs load it with dlopen. A system's own build may not fit the OpenSSL that they bring.
CURL = "libcurl.so.4"
COMMON_LICENSES = Path("/usr/share/common-licenses")
# One header of each library whose code is inside the programs, and in no shared library.
_HEADERS = ("boost/asio.hpp", "CLI/CLI.hpp", "hwy/highway.h", "jemalloc/jemalloc.h",
            "nlohmann/json.hpp", "rapidjson/reader.h")
_EMBEDDED = Path("/usr/share/javascript/chart.js/chart.min.js")  # A part of the console.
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


def write_licenses(release: Release, folder: Path, packages: Iterable[DebianPackage]) -> None:
    """Writes the notices of `packages` and of GCC's runtime, and says where their sources are."""
    index = _INDEX_HEAD
    common = {runtime.LICENSE}
    for package in packages:
        notice = Path("/usr/share/doc", package.name, "copyright").read_text(encoding="utf-8")
        files.write(folder / f"{package.name}.copyright", notice)
        common.update(re.findall(rf"{COMMON_LICENSES}/([\w.-]*\w)", notice))
        index += f"{package.name}: built from Debian's source package "
        index += f"{package.source} {package.source_version}\n  {package.source_address}\n"
    files.write(folder / runtime.NOTICE.name, runtime.notice())
    index += runtime.index_entry(release)
    for name in common:
        if (COMMON_LICENSES / name).is_file():
            files.copy(COMMON_LICENSES / name, folder / COMMON_LICENSES.name / name)
    files.write(folder / "INDEX", index)
