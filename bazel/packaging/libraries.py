"""Finds the shared libraries that the programs need, and the licences of those libraries."""

import os
import re
import shutil
import sys
from collections.abc import Iterable
from pathlib import Path

import files
from release import PackageError, Release, run

# The parts of glibc. They must match the system's dynamic loader.
GLIBC = ("libc.so.6", "libm.so.6")
CXX_RUNTIME = ("libstdc++.so.6", "libgcc_s.so.1")
COMMON_LICENSES = Path("/usr/share/common-licenses")
# One header of each library whose code is inside the programs, and in no shared library.
_HEADERS = ("boost/asio.hpp", "CLI/CLI.hpp", "fmt/core.h", "jemalloc/jemalloc.h",
            "nlohmann/json.hpp", "spdlog/spdlog.h")
# This build of the C++ runtime needs only glibc 2.17. It is newer than Debian 13's, so it also
# serves modules that were compiled there.
_PORTABLE_VERSION = "15.2.0"


def needed_by(release: Release) -> dict[str, Path]:
    """The files of the direct and indirect dependencies, by the name that the loader looks for."""
    # ldd runs the loader in the same way, but cannot use an emulator.
    listing = "".join(
        release.run(release.architecture.loader, "--list", p, LD_LIBRARY_PATH="", LD_PRELOAD="")
        for p in (release.node, release.cli)
    )
    found = re.findall(r"^\s*([^/\s]+) => (/\S+)", listing, re.M)
    return {name: Path(path) for name, path in sorted(found)}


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


def _debian_packages(paths: Iterable[Path]) -> list[str]:
    # dpkg knows a file under /lib or under /usr/lib, but not under both.
    patterns = [f"*{str(path.resolve()).removeprefix('/usr')}" for path in paths]
    owners = re.findall(r"^([^:\s]+)(?::\w+)?: /", run("dpkg-query", "--search", *patterns), re.M)
    return sorted(set(owners))


def write_licenses(folder: Path, paths: Iterable[Path], runtime: Path | None) -> None:
    """Writes the notices for the files in `paths`, for the header libraries and for `runtime`."""
    index = "These packages have code in slotmesh. The copyright files are in this folder.\n\n"
    common = set()
    for package in _debian_packages([*paths, *(Path("/usr/include", name) for name in _HEADERS)]):
        notice = Path("/usr/share/doc", package, "copyright").read_text(encoding="utf-8")
        files.write(folder / f"{package}.copyright", notice)
        common.update(re.findall(rf"{COMMON_LICENSES}/([\w.-]*\w)", notice))
        source = run("dpkg-query", "--show", "-f${source:Package} ${source:Version}", package)
        index += f"{package}: built from Debian's source package {source}\n"
    if runtime:
        exception = runtime / "share/licenses/libstdc++/RUNTIME.LIBRARY.EXCEPTION"
        files.copy(exception, folder / "libstdcxx-libgcc.exception")
        common.add("GPL-3")
        index += f"libstdcxx, libgcc: conda-forge's build of GCC {_PORTABLE_VERSION}, "
        index += "under GPL-3 with the runtime library exception\n"
    for name in common:
        if (COMMON_LICENSES / name).is_file():
            files.copy(COMMON_LICENSES / name, folder / COMMON_LICENSES.name / name)
    files.write(folder / "INDEX", index)
