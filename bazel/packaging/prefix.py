"""Lays out the files that every kind of package has, as they stand under a prefix such as /usr.

The programs find their private libraries by a relative path, so the prefix can move.
"""

from collections.abc import Sequence
from pathlib import Path

import files
import libraries
import manual
import pages
import runtime
from release import ROOT, Release, run

LIBRARIES = "lib/slotmesh"
DOCUMENTS = "share/doc/slotmesh"
LICENSES = f"{DOCUMENTS}/licenses"
_MODULE_HEADERS = ("abi*.h", "*module.h", "*.hpp", "*.inc", "module.lds")
_COMMIT_STAMP = b"@(#)commit 00000000:0"  # Defined in node/process/version.cc.


def add_programs(
    release: Release,
    prefix: Path,
    from_system: Sequence[str] = libraries.GLIBC,
    also_licensed: Sequence[Path] = (),
) -> list[libraries.DebianPackage]:
    """Adds the programs, their libraries except `from_system`, and the licences.

    `also_licensed` lists the files of Debian that the caller ships besides. Returns the Debian
    packages whose licences were added.
    """
    stamp = f"@(#)commit {release.commit}:{int(release.changed)}".encode()
    strip = f"{release.architecture.triplet}-strip"
    for name, program in (("slotmesh-node", release.node), ("slotmesh", release.cli)):
        target = prefix / "bin" / name
        files.write(target, program.read_bytes().replace(_COMMIT_STAMP, stamp), 0o755)
        if program == release.cli:  # The node keeps its symbols for its crash report.
            run(strip, target)
        run("patchelf", "--set-rpath", f"$ORIGIN/../{LIBRARIES}", target)
    from_debian = list(also_licensed)
    for name, source in libraries.needed_by(release, from_system).items():
        target = prefix / LIBRARIES / name
        if name in runtime.LIBRARIES:
            files.copy(runtime.library(release, name), target)
            run(strip, "--strip-unneeded", target)
        else:
            files.copy(source, target)
            from_debian.append(source)
        # A program's search path does not apply to the dependencies of its libraries.
        run("patchelf", "--set-rpath", "$ORIGIN", target)
    # This fails if the compiler in PATH is older than the one that has built the programs.
    for program in (prefix / "bin").iterdir():
        release.run(program, "--version", LD_LIBRARY_PATH="", LD_PRELOAD="")
    packages = libraries.debian_packages(from_debian)
    libraries.write_licenses(release, prefix / LICENSES, packages)
    return packages


def add_manual(prefix: Path) -> None:
    """Adds the pages and the files that they link to, at the paths that they have in a checkout."""
    for path in pages.with_linked_files():
        files.copy(path, prefix / DOCUMENTS / path.relative_to(ROOT))


def add_help(release: Release, prefix: Path, zsh_folder: str) -> None:
    """Adds the manual pages and the shells' completion."""
    share = prefix / "share"
    for name, text in manual.pages(release).items():
        files.write_gzip(share / "man/man1" / f"{name}.1.gz", text)
    bash, zsh = (release.run(release.cli, "completion", shell) for shell in ("bash", "zsh"))
    files.write(share / "bash-completion/completions/slotmesh", bash)
    # zsh runs this file as the function _slotmesh at the first completion. The script defines a
    # function of that name for bash's interface, and the last line calls it through zsh's adapter.
    zsh = f"#compdef slotmesh\n{zsh}_bash_complete -F _slotmesh\n"
    files.write(share / "zsh" / zsh_folder / "_slotmesh", zsh)


def add_module_sdk(prefix: Path) -> None:
    """Adds the headers for modules, their list of functions and the examples."""
    modules = ROOT / "modules"
    documents = prefix / DOCUMENTS / "modules"
    for pattern in _MODULE_HEADERS:
        for path in (modules / "sdk").glob(pattern):
            files.copy(path, prefix / "include/slotmesh" / path.name)
    for path in (modules / "sdk/api.txt", *modules.glob("examples/*.c*")):
        files.copy(path, documents / path.name)


def glibc_needed(prefix: Path) -> str:
    return libraries.glibc_needed_by([*(prefix / "bin").iterdir(), *(prefix / LIBRARIES).iterdir()])
