"""Unpacks a container image that ./package has built."""

import dataclasses
import json
from pathlib import Path

from harness.process import run
from kube.api import Object


@dataclasses.dataclass(frozen=True)
class Image:
    root: Path
    config: Object  # Entrypoint, Env, User and WorkingDir.
    tags: tuple[str, ...]


def unpack(archive: str, folder: Path) -> Image:
    root = folder / "root"
    root.mkdir(parents=True)
    run(["tar", "-xf", archive, "-C", folder])
    (manifest,) = json.loads((folder / "manifest.json").read_text())
    for layer in manifest["Layers"]:
        run(["tar", "--numeric-owner", "-xf", folder / layer, "-C", root])
    config = json.loads((folder / manifest["Config"]).read_text())["config"]
    return Image(root, config, tuple(manifest["RepoTags"]))
