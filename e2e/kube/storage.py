"""The default storage class. Like a cloud's disk, a volume is usable only in one zone.

The volume of a node without a zone is usable only on that node.
"""

import contextlib
from pathlib import Path

from kube.api import Api, Object, name_of
from kube.tasks import Tasks

ZONE_LABEL = "topology.kubernetes.io/zone"
_HOST_LABEL = "kubernetes.io/hostname"
_CLASS = "zonal"


class Storage:
    """Creates a folder and its PersistentVolume once the scheduler has chosen a claim's node."""

    def __init__(self, api: Api, tasks: Tasks, folder: Path) -> None:
        self._api, self._folder = api, folder
        folder.mkdir()
        default = {"storageclass.kubernetes.io/is-default-class": "true"}
        api.create("/apis/storage.k8s.io/v1/storageclasses", {
            "metadata": {"name": _CLASS, "annotations": default},
            "provisioner": "test/folders",
            "volumeBindingMode": "WaitForFirstConsumer",
        })
        tasks.watch(api, "/api/v1/persistentvolumeclaims", self._on_claim)

    def _on_claim(self, _: str, claim: Object) -> None:
        metadata = claim["metadata"]
        if node := metadata.get("annotations", {}).get("volume.kubernetes.io/selected-node"):
            folder = self._folder / f"{name_of(claim)}-{metadata['uid'][:8]}"
            with contextlib.suppress(FileExistsError):
                folder.mkdir()
                self._provision(claim, node, folder)

    def _provision(self, claim: Object, node: str, folder: Path) -> None:
        labels = self._api.get(f"/api/v1/nodes/{node}")["metadata"]["labels"]
        key = ZONE_LABEL if ZONE_LABEL in labels else _HOST_LABEL
        nearby = {"matchExpressions": [{"key": key, "operator": "In", "values": [labels[key]]}]}
        self._api.create("/api/v1/persistentvolumes", {
            "metadata": {"name": folder.name},
            "spec": {
                "storageClassName": _CLASS,
                "accessModes": claim["spec"]["accessModes"],
                "capacity": claim["spec"]["resources"]["requests"],
                "claimRef": {key: claim["metadata"][key] for key in ("namespace", "name", "uid")},
                "local": {"path": str(folder)},
                "nodeAffinity": {"required": {"nodeSelectorTerms": [nearby]}},
            },
        })
