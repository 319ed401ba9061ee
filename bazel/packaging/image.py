"""Builds the container image from this machine's Debian packages, with no registry and no root.

The result has the layout of `docker save`, which podman and Docker both load. Unlike the OCI
layout, it can carry a health check. The image has glibc, dash, tini and CAs besides slotmesh.
"""

import hashlib
import json
import time
from pathlib import Path

import files
import libraries
import prefix
import records
from release import SOURCES, PackageError, Release

_USER = 999  # As in the images of Redis and Valkey, so that their volumes remain writable.
_SECOND = 10**9  # A health check's durations are in nanoseconds.
# Debian's programs in the image, by their path there.
_PROGRAMS = {"bin/sh": Path("/bin/dash"), "usr/bin/tini": Path("/usr/bin/tini")}
# The folder of each script in container/. The script `slotmesh` precedes the tool in PATH.
_SCRIPTS = {"slotmesh-entrypoint": "usr/bin", "slotmesh-health": "usr/bin",
            "slotmesh": "usr/local/bin", "own-port": "usr/libexec/slotmesh"}
# This machine's own bundle may have private CAs, which the image must not trust.
_PUBLIC_CAS = Path("/usr/share/ca-certificates/mozilla")


def _add_ca_bundle(root: Path) -> Path:
    """Returns one of the files that the bundle consists of."""
    certificates = sorted(_PUBLIC_CAS.glob("*.crt"))
    if not certificates:
        raise PackageError(f"{_PUBLIC_CAS} is missing: install bazel/packaging/packages.txt")
    files.write(root / "etc/ssl/certs/ca-certificates.crt",
                b"".join(path.read_bytes().rstrip() + b"\n" for path in certificates))
    return certificates[0]


def _fill(release: Release, root: Path) -> None:
    architecture = release.architecture
    system = [Path("/lib", architecture.triplet, name) for name in libraries.GLIBC]
    system.append(architecture.loader)
    for path in system:
        files.copy(path, root / path.relative_to("/"), 0o755)
    for target, native in _PROGRAMS.items():
        if not native.exists():
            raise PackageError(f"{native} is missing: install bazel/packaging/packages.txt")
        # bazel/arm64 unpacks the foreign programs there.
        foreign = Path("/usr", architecture.triplet, "bin", native.name)
        files.copy(foreign if architecture.foreign else native, root / target, 0o755)
    from_debian = [*system, *_PROGRAMS.values(), *records.SYSTEM_FILES, _add_ca_bundle(root)]
    packages = prefix.add_programs(release, root / "usr", also_licensed=from_debian)
    records.write(root, packages, architecture)
    prefix.add_module_sdk(root / "usr")
    prefix.add_manual(root / "usr")
    for script, folder in _SCRIPTS.items():
        files.copy(SOURCES / "container" / script, root / folder / script, 0o755)
    files.write(root / "etc/passwd", f"root:x:0:0::/:\nslotmesh:x:{_USER}:{_USER}::/data:\n")
    files.write(root / "etc/group", f"root:x:0:\nslotmesh:x:{_USER}:\n")
    files.write(root / "etc/nsswitch.conf", "hosts: files dns\n")
    for folder, mode in (("data", 0o755), ("tmp", 0o1777)):
        (root / folder).mkdir()
        (root / folder).chmod(mode)


def _configuration(release: Release, layer_digest: str) -> dict[str, object]:
    created = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(release.time))
    return {
        "architecture": release.architecture.debian,
        "os": "linux",
        "created": created,
        "history": [{"created": created, "created_by": "./package"}],
        "rootfs": {"type": "layers", "diff_ids": [f"sha256:{layer_digest}"]},
        "config": {
            "User": f"{_USER}:{_USER}",
            "Env": ["PATH=/usr/local/bin:/usr/bin:/bin"],
            "Entrypoint": ["/usr/bin/slotmesh-entrypoint"],
            "WorkingDir": "/data",
            "Volumes": {"/data": {}},
            "ExposedPorts": {"6379/tcp": {}},
            "StopSignal": "SIGTERM",
            "Healthcheck": {
                "Test": ["CMD", "/usr/bin/slotmesh-health"],
                "Interval": 10 * _SECOND,
                "Timeout": 5 * _SECOND,
                "StartPeriod": 300 * _SECOND,
                "Retries": 3,
            },
            "Labels": {
                "org.opencontainers.image.title": "slotmesh",
                "org.opencontainers.image.version": release.version,
                "org.opencontainers.image.revision": release.commit,
            },
        },
    }


def build(release: Release, scratch: Path) -> Path:
    root, content = scratch / "root", scratch / "content"
    _fill(release, root)
    layer = scratch / "layer.tar"
    files.tar(root, layer, release.time, owners={"data": _USER})
    digest = hashlib.sha256(layer.read_bytes()).hexdigest()
    files.write(content / "config.json", json.dumps(_configuration(release, digest)))
    # Only the layer is compressed, because podman 4.3 fails to load this archive through gzip.
    files.compress(layer, content / "layer.tar.gz")
    tags = [f"localhost/slotmesh:{tag}" for tag in (release.version, "latest")]
    manifest = [{"Config": "config.json", "RepoTags": tags, "Layers": ["layer.tar.gz"]}]
    files.write(content / "manifest.json", json.dumps(manifest))
    result = scratch / f"slotmesh-{release.version}-image.tar"
    files.tar(content, result, release.time)
    return result
