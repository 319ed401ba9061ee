"""Reports a pod's state to the API server."""

import time

from kube.api import CONFLICT, NOT_FOUND, Api, ApiError, Object, beside, name_of


class PodStatus:
    """Reports have no effect once the pod is gone, even if another pod has its name."""

    def __init__(self, api: Api, pod: Object) -> None:
        self._api, self._pod = api, pod
        self._path = beside(pod, "pods", name_of(pod))
        self._uid = pod["metadata"]["uid"]
        self._reported: tuple[list[str], bool] | None = None

    def report(self, addresses: list[str], ready: bool) -> None:
        if (addresses, ready) == self._reported:
            return
        self._reported = (addresses, ready)
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        containers = [
            {"name": one["name"], "image": one["image"], "imageID": "", "restartCount": 0,
             "ready": ready, "state": {"running": {}}} for one in self._pod["spec"]["containers"]
        ]
        conditions = [{"type": kind, "status": str(ready), "lastTransitionTime": now}
                      for kind in ("ContainersReady", "Ready")]
        status = {"phase": "Running", "conditions": conditions, "containerStatuses": containers,
                  "podIP": addresses[0],
                  "podIPs": [{"$patch": "replace"}, *({"ip": one} for one in addresses)]}
        self._send("PATCH", f"{self._path}/status",
                   {"metadata": {"uid": self._uid}, "status": status})

    def remove(self) -> None:
        """Confirms that the pod's processes have ended."""
        self._send("DELETE", self._path,
                   {"gracePeriodSeconds": 0, "preconditions": {"uid": self._uid}})

    def _send(self, method: str, path: str, body: Object) -> None:
        try:
            self._api.request(method, path, body)
        except ApiError as error:
            if error.status not in (NOT_FOUND, CONFLICT) and "metadata.uid" not in str(error):
                raise
