"""A client of the Kubernetes API server. Objects are the dictionaries of their JSON."""

import http.client
import json
import ssl
from collections.abc import Iterator
from typing import Any

from harness.waits import PATIENCE, NotYet

Object = dict[str, Any]

NOT_FOUND = 404
CONFLICT = 409
_REQUEST_SECONDS = 10 * PATIENCE


class ApiError(NotYet):
    """An error reply of the API server. A wait retries after it."""

    def __init__(self, status: int, text: str) -> None:
        super().__init__(f"{status}: {text}")
        self.status = status


def name_of(item: Object) -> str:
    return item["metadata"]["name"]


def beside(item: Object, resource: str, name: str) -> str:
    """The path of a core object in the namespace of `item`."""
    return f"/api/v1/namespaces/{item['metadata']['namespace']}/{resource}/{name}"


class Api:
    """Thread-safe, because each request has its own connection."""

    def __init__(self, host: str, port: int, certificate: str, token: str) -> None:
        self.host, self.port = host, port
        self._tls = ssl.create_default_context(cafile=certificate)
        self._token = token

    def _connect(self, timeout: float | None) -> http.client.HTTPSConnection:
        return http.client.HTTPSConnection(self.host, self.port, timeout=timeout, context=self._tls)

    def _send(
        self, connection: http.client.HTTPSConnection, method: str, path: str, body: Object | None
    ) -> http.client.HTTPResponse:
        form = "strategic-merge-patch+json" if method == "PATCH" else "json"
        headers = {"Authorization": f"Bearer {self._token}", "Content-Type": f"application/{form}"}
        connection.request(method, path, None if body is None else json.dumps(body), headers)
        response = connection.getresponse()
        if response.status >= 300:
            raise ApiError(response.status, f"{method} {path}: {response.read().decode()}")
        return response

    def request(self, method: str, path: str, body: Object | None = None) -> bytes:
        connection = self._connect(_REQUEST_SECONDS)
        try:
            return self._send(connection, method, path, body).read()
        finally:
            connection.close()

    def get(self, path: str) -> Object:
        return json.loads(self.request("GET", path))

    def items(self, path: str) -> list[Object]:
        return self.get(path)["items"]

    def create(self, path: str, item: Object) -> Object:
        return json.loads(self.request("POST", path, item))

    def patch(self, path: str, changes: Object) -> None:
        self.request("PATCH", path, changes)

    def watch(self, path: str) -> Iterator[tuple[str, Object]]:
        """Yields ADDED for each present object, then each change, until the server ends."""
        connection = self._connect(None)
        try:
            query = "watch=true&resourceVersion=0&timeoutSeconds=86400"
            for line in self._send(connection, "GET", f"{path}?{query}", None):
                event = json.loads(line)
                yield event["type"], event["object"]
        finally:
            connection.close()
