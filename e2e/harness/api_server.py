"""A stand-in for the Kubernetes API server, on loopback, with a pod's service account."""

import http.server
import json
import os
import ssl
import threading

from harness.tls import DAY, issue_certificate

TOKEN = "token-of-the-test"
STATEFUL_SET = "/apis/apps/v1/namespaces/shop/statefulsets/db"


class ApiServer:
    """Serves `objects` by path: the StatefulSet "db", and two machines of which one has a zone."""

    def __init__(self, folder: str, replicas: int) -> None:
        os.makedirs(folder)
        files = issue_certificate(os.path.join(folder, "ca"), DAY)
        for name, text in (("token", TOKEN), ("namespace", "shop")):
            with open(os.path.join(folder, name), "w", encoding="utf-8") as file:
                file.write(text)
        self.objects: dict[str, object] = {
            "/api/v1/nodes/machine-a": {
                "metadata": {"labels": {"topology.kubernetes.io/zone": "north-1"}}
            },
            "/api/v1/nodes/machine-b": {"metadata": {}},
        }
        self.scale(replicas)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(files["tls-cert-file"], files["tls-key-file"])
        self._server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), _handler(self.objects))
        self._server.socket = context.wrap_socket(self._server.socket, server_side=True)
        threading.Thread(target=self._server.serve_forever, daemon=True).start()
        self.folder = folder
        self.options = ["--service-account", folder]
        self.variables = {
            "KUBERNETES_SERVICE_HOST": "127.0.0.1",
            "KUBERNETES_SERVICE_PORT": str(self._server.server_port),
        }

    def scale(self, replicas: int) -> None:
        self.objects[STATEFUL_SET] = {"metadata": {}, "spec": {"replicas": replicas}}

    def close(self) -> None:
        self._server.shutdown()
        self._server.server_close()


def _handler(objects: dict[str, object]) -> type[http.server.BaseHTTPRequestHandler]:
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:  # noqa: N802
            status = 200 if self.path in objects else 404
            if self.headers["Authorization"] != f"Bearer {TOKEN}":
                status = 403
            body = json.dumps(objects[self.path] if status == 200 else {}).encode()
            self.send_response(status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_: object) -> None:
            pass

    return Handler
