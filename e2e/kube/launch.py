"""Resolves a container's command, environment and volumes from its pod, as the kubelet does.

Only the features that admin/kubernetes uses are known. Others raise an error.
"""

import base64
import os
import re
from collections.abc import Mapping
from pathlib import Path

from harness.network import SWITCH
from kube.api import Api, Object, beside, name_of
from kube.container import Launch, Mount
from kube.dns import DOMAIN
from kube.image import Image


def _expand(text: str, variables: Mapping[str, str]) -> str:
    """Replaces $(NAME) if NAME is defined. $$ stands for $."""
    return re.sub(r"\$\$|\$\(([^)]*)\)",
                  lambda found: "$" if found[0] == "$$" else variables.get(found[1], found[0]),
                  text)


class Resolver:
    """`folder` belongs to the pod. It holds the volumes that are not claimed."""

    def __init__(self, api: Api, pod: Object, address: str, folder: Path) -> None:
        self._api, self._pod, self._address, self._folder = api, pod, address, folder

    def launch(self, container: Object, image: Image) -> Launch:
        spec = self._pod["spec"]
        defined = self._environment(container)
        from_image = dict(text.split("=", 1) for text in image.config["Env"])
        words = container.get("command", image.config["Entrypoint"]) + container.get("args", [])
        security = {**spec["securityContext"], **container["securityContext"]}
        return Launch(
            image=image,
            hostname=spec["hostname"],
            command=[_expand(word, defined) for word in words],
            environment={**from_image, "HOSTNAME": spec["hostname"], **defined},
            user=security["runAsUser"],
            group=security["runAsGroup"],
            mounts=[*map(self._mount, container["volumeMounts"]), *self._name_files()],
        )

    def _environment(self, container: Object) -> dict[str, str]:
        found = {"KUBERNETES_SERVICE_HOST": self._api.host,
                 "KUBERNETES_SERVICE_PORT": str(self._api.port)}
        assert not self._pod["spec"]["enableServiceLinks"], "service links are not implemented"
        for variable in container.get("env", []):
            source = variable.get("valueFrom")
            if source is None:
                found[variable["name"]] = _expand(variable.get("value", ""), found)
            elif "fieldRef" in source:
                found[variable["name"]] = self._field(source["fieldRef"]["fieldPath"])
            else:
                reference = source["secretKeyRef"]
                found[variable["name"]] = self._secret(reference["name"])[reference["key"]]
        return found

    def _field(self, path: str) -> str:
        if path == "status.podIP":
            return self._address
        part, name = path.split(".")
        return self._pod[part][name]

    def _secret(self, name: str) -> dict[str, str]:
        data = self._api.get(beside(self._pod, "secrets", name))["data"]
        return {key: base64.b64decode(value).decode() for key, value in data.items()}

    def _mount(self, mount: Object) -> Mount:
        (volume,) = (v for v in self._pod["spec"]["volumes"] if v["name"] == mount["name"])
        if "persistentVolumeClaim" in volume:
            folder = self._claimed_folder(volume["persistentVolumeClaim"]["claimName"])
            return Mount(folder, mount["mountPath"], mount.get("readOnly", False))
        folder = self._folder / "volumes" / volume["name"]
        folder.mkdir(parents=True, exist_ok=True)
        for source in volume["projected"]["sources"] if "projected" in volume else [volume]:
            for name, text in self._files(source).items():
                (folder / name).write_text(text)
        return Mount(folder, mount["mountPath"], read_only=True)

    def _claimed_folder(self, claim: str) -> Path:
        bound = self._api.get(beside(self._pod, "persistentvolumeclaims", claim))["spec"]
        volume = self._api.get(f"/api/v1/persistentvolumes/{bound['volumeName']}")
        folder = Path(volume["spec"]["local"]["path"])
        # A new volume belongs to root. Only fsGroup makes it writable for the container.
        if group := self._pod["spec"]["securityContext"].get("fsGroup"):
            os.chown(folder, -1, group)
            folder.chmod(0o2775)
        return folder

    def _files(self, source: Object) -> dict[str, str]:
        if "configMap" in source:
            path = beside(self._pod, "configmaps", source["configMap"]["name"])
            return self._api.get(path)["data"]
        if "secret" in source:
            return self._secret(source["secret"]["secretName"])
        if "downwardAPI" in source:
            return {item["path"]: self._field(item["fieldRef"]["fieldPath"])
                    for item in source["downwardAPI"]["items"]}
        account = beside(self._pod, "serviceaccounts", self._pod["spec"]["serviceAccountName"])
        owner = {"kind": "Pod", "name": name_of(self._pod), "uid": self._pod["metadata"]["uid"]}
        granted = self._api.create(f"{account}/token", {"spec": {"boundObjectRef": owner}})
        return {source["serviceAccountToken"]["path"]: granted["status"]["token"]}

    def _name_files(self) -> list[Mount]:
        name, namespace = self._pod["spec"]["hostname"], self._pod["metadata"]["namespace"]
        full_name = f"{name}.{self._pod['spec']['subdomain']}.{namespace}.svc.{DOMAIN}"
        texts = {
            "hosts": f"127.0.0.1 localhost\n{self._address} {full_name} {name}\n",
            "resolv.conf": f"search {namespace}.svc.{DOMAIN} svc.{DOMAIN} {DOMAIN}\n"
                           f"nameserver {SWITCH}\noptions ndots:5\n",
        }
        for file, text in texts.items():
            (self._folder / file).write_text(text)
        return [Mount(self._folder / file, f"/etc/{file}", read_only=True) for file in texts]
