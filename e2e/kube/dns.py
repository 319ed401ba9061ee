"""Answers the names of headless services and their pods through dnsmasq.

The records follow the EndpointSlices of the real controller. Only ready endpoints have records.
"""

import contextlib
import os
import signal
from pathlib import Path

from harness.network import SWITCH
from harness.process import Process
from kube.api import Api, Object
from kube.tasks import Tasks

DOMAIN = "cluster.local"
DNSMASQ = "/usr/sbin/dnsmasq"


def ready_endpoints(endpoint_slice: Object) -> list[Object]:
    return [one for one in endpoint_slice["endpoints"] or [] if one["conditions"].get("ready")]


def _records(endpoint_slice: Object) -> str:
    metadata = endpoint_slice["metadata"]
    if "service.kubernetes.io/headless" not in metadata["labels"]:
        return ""
    service = f"{metadata['labels']['kubernetes.io/service-name']}.{metadata['namespace']}.svc"
    return "".join(
        f"{one['addresses'][0]} {one['hostname']}.{service}.{DOMAIN} {service}.{DOMAIN}\n"
        for one in ready_endpoints(endpoint_slice)
    )


class Dns:
    def __init__(self, api: Api, tasks: Tasks, folder: Path, stack: contextlib.ExitStack) -> None:
        folder.mkdir()
        self._hosts = folder / "hosts"
        self._hosts.touch()
        self._records: dict[str, str] = {}  # By the slice's uid.
        self._server = Process(
            [DNSMASQ, "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts",
             "--address=/#/", f"--listen-address={SWITCH}", "--bind-interfaces",
             f"--addn-hosts={self._hosts}"], str(folder))
        self._server.start()
        stack.callback(self._server.kill)
        # SIGHUP would end dnsmasq before it has installed its handler.
        self._server.wait_ready(lambda: str(self._hosts) in self._server.log(), 10, "dnsmasq runs")
        tasks.watch(api, "/apis/discovery.k8s.io/v1/endpointslices", self._on_slice)

    def _on_slice(self, kind: str, item: Object) -> None:
        self._records[item["metadata"]["uid"]] = "" if kind == "DELETED" else _records(item)
        new = self._hosts.with_suffix(".new")
        new.write_text("".join(self._records.values()))
        new.replace(self._hosts)
        os.kill(self._server.pid, signal.SIGHUP)
