"""Builds one package for Debian 12 and 13.

GCC's runtime and the libraries whose names differ between the releases are private to the package.
"""

import email.utils
import hashlib
import os
import re
import time
from pathlib import Path

import files
import libraries
import prefix
from release import ROOT, SOURCES, PackageError, Release, run

_DEBIAN = SOURCES / "debian"
# Both releases have these libraries under the same name, and Debian's security updates cover them.
_FROM_SYSTEM = (*libraries.GLIBC, "libssl.so.3", "libcrypto.so.3", "libz.so.1", libraries.CURL)
_NODE_UNIT = ROOT / "node" / "slotmesh-node.service"


def _template_unit() -> str:
    """The unit for several nodes. It takes every other setting from the unit for one node."""
    unit = _NODE_UNIT.read_text(encoding="utf-8")
    for pattern, replacement in (
        (r"\A(#.*\n)+", "# A cluster node on a given port: systemctl enable --now slotmesh@7000\n"),
        (r"^Description=.*", "Description=slotmesh cluster node on port %i"),
        (r"^After=.*", r"\g<0>\nPartOf=slotmesh.target"),
        (r"^(StateDirectory|WorkingDirectory)=.*", r"\g<0>/%i"),
        (r"^RuntimeDirectory=.*", r"\g<0>-%i"),
        (r"^ExecStart=", r"ExecStartPre=/usr/libexec/slotmesh/configure-node %i\n\g<0>"),
        (r"/slotmesh\.conf", "/%i.conf"),
    ):
        unit, count = re.subn(pattern, replacement, unit, flags=re.M)
        if not count:
            raise PackageError(f"no line of {_NODE_UNIT} matches {pattern}: update {__file__}")
    return unit


def _add_service(root: Path) -> None:
    units = root / "usr/lib/systemd/system"
    files.copy(_NODE_UNIT, units / _NODE_UNIT.name)
    files.write(units / "slotmesh@.service", _template_unit())
    files.copy(_DEBIAN / "slotmesh.target", units / "slotmesh.target")
    files.copy(_DEBIAN / "configure-node", root / "usr/libexec/slotmesh/configure-node", 0o755)
    # These are conffiles. If a release changes one, even in a comment, dpkg interrupts the upgrade
    # of every user who has edited it.
    for name in ("slotmesh.conf", "cluster.conf"):
        files.copy(_DEBIAN / name, root / "etc/slotmesh" / name)
    files.copy(_DEBIAN / "logrotate", root / "etc/logrotate.d/slotmesh")


def _add_documents(release: Release, root: Path, version: str, maintainer: str) -> None:
    documents = root / "usr/share/doc/slotmesh"
    files.copy(_DEBIAN / "copyright", documents / "copyright")
    files.write_gzip(
        documents / "changelog.gz",
        f"slotmesh ({version}) unstable; urgency=medium\n\n"
        f"  * Built from commit {release.commit}.\n\n"
        f" -- {maintainer}  {email.utils.formatdate(release.time).replace('-0000', '+0000')}\n",
    )
    files.copy(_DEBIAN / "lintian-overrides", root / "usr/share/lintian/overrides/slotmesh")


def _add_control(release: Release, root: Path, version: str, maintainer: str) -> None:
    content = {
        str(path.relative_to(root)): path.read_bytes()
        for path in sorted(root.rglob("*"))
        if path.is_file()
    }
    control = (_DEBIAN / "control").read_text(encoding="utf-8").format(
        version=version,
        architecture=release.architecture.debian,
        maintainer=maintainer,
        kilobytes=sum(len(data) // 1024 + 1 for data in content.values()),
        glibc=prefix.glibc_needed(root / "usr"),
    )
    folder = root / "DEBIAN"
    files.write(folder / "control", control)
    settings = [name for name in content if name.startswith("etc/")]
    files.write(folder / "conffiles", "".join(f"/{name}\n" for name in settings))
    sums = {name: hashlib.md5(content[name]).hexdigest() for name in content}
    files.write(folder / "md5sums", "".join(f"{sums[n]}  {n}\n" for n in sums if n not in settings))
    files.copy(_DEBIAN / "templates", folder / "templates")
    for script in ("postinst", "prerm", "postrm"):
        files.copy(_DEBIAN / script, folder / script, 0o755)


def build(release: Release, scratch: Path) -> Path:
    # The time orders the packages of one version, so that apt upgrades to a later commit.
    stamp = time.strftime("%Y%m%d%H%M%S", time.gmtime(release.time))
    version = f"{release.version}+{stamp}.g{release.commit}"
    name = os.environ.get("DEBFULLNAME", "slotmesh maintainers")
    maintainer = f"{name} <{os.environ.get('DEBEMAIL', 'slotmesh@example.org')}>"
    root = scratch / "content"
    prefix.add_programs(release, root / "usr", _FROM_SYSTEM)
    prefix.add_help(release, root / "usr", "vendor-completions")
    prefix.add_module_sdk(root / "usr")
    prefix.add_manual(root / "usr")
    _add_service(root)
    _add_documents(release, root, version, maintainer)
    _add_control(release, root, version, maintainer)
    for path in (root, *root.rglob("*")):
        os.utime(path, (release.time, release.time))
    result = scratch / f"slotmesh_{release.version}_{release.architecture.debian}.deb"
    run("dpkg-deb", "--root-owner-group", "-Zgzip", "-z6", "--build", root, result,
        SOURCE_DATE_EPOCH=str(release.time))
    return result
