"""GCC's runtime libraries. Every package has them, because Debian's are too old for the programs.

They come from the compiler that has built the programs, wherever it is installed.
"""

import re
from pathlib import Path

from release import SOURCES, PackageError, Release, run

# The loader's name of each library, and a name under which the compiler finds its own copy.
LIBRARIES = {
    "libstdc++.so.6": "libstdc++.so",
    "libgcc_s.so.1": "libgcc_s.so.1",
    "libatomic.so.1": "libatomic.so",
}
NOTICE = SOURCES / "gcc-runtime.copyright"
LICENSE = "GPL-3"  # Its name among Debian's common licences.
# The exception is the same for all versions of GCC, so Debian's copy serves.
_DEBIAN_NOTICE = Path("/usr/share/doc/libgcc-s1/copyright")
_EXCEPTION = r"(?ms)^GCC RUNTIME LIBRARY EXCEPTION$.*?of the license of GCC\.\n"


def _ask_compiler(release: Release, option: str) -> str:
    architecture = release.architecture
    return run(f"{architecture.triplet}-gcc" if architecture.foreign else "gcc", option).strip()


def library(release: Release, name: str) -> Path:
    """The compiler's file for a key of LIBRARIES."""
    path = Path(_ask_compiler(release, f"-print-file-name={LIBRARIES[name]}"))
    if not path.is_absolute():
        raise PackageError(f"gcc has no shared {LIBRARIES[name]}")
    return path


def notice() -> str:
    """The copyright notice, with the text of the runtime library exception."""
    exception = re.search(_EXCEPTION, _DEBIAN_NOTICE.read_text(encoding="utf-8"))
    if not exception:
        raise PackageError(f"{_DEBIAN_NOTICE} lacks the GCC Runtime Library Exception")
    return f"{NOTICE.read_text(encoding='utf-8')}\n{exception[0]}"


def index_entry(release: Release) -> str:
    """Says who has built the libraries, and where their sources are."""
    # The line reads "gcc (DISTRIBUTOR AND REVISION) VERSION".
    build = _ask_compiler(release, "--version").splitlines()[0].partition(" ")[2]
    version = _ask_compiler(release, "-dumpfullversion")
    entry = f"{NOTICE.stem}: built from GCC {build}\n"
    entry += f"  https://ftp.gnu.org/gnu/gcc/gcc-{version}/\n"
    if "conda-forge" in build:
        entry += "  https://github.com/conda-forge/ctng-compilers-feedstock (recipe and patches)\n"
    return entry
