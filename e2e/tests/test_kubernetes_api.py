"""`slotmesh pod-zone` accepts the API servers that kubectl accepts.

The stop hook uses the same HTTPS client. The server is a stand-in on loopback.
"""

import http.server
import json
import ssl
import threading
from pathlib import Path

from harness import EMPTY_ENV
from harness.process import run
from harness.suite import E2eTest, slotmesh_only
from kube.storage import ZONE_LABEL

# The root signs two intermediate authorities. Only `issuer` signs the server's certificate.
MAKE_CERTIFICATES = """
issue() {
  name=$1 && shift
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 \
    -subj "/CN=$name" -keyout "$name.key" -out "$name.crt" "$@"
}
issue root
issue issuer -CA root.crt -CAkey root.key
issue sibling -CA root.crt -CAkey root.key
issue server -CA issuer.crt -CAkey issuer.key -addext basicConstraints=CA:FALSE \
  -addext subjectAltName=IP:127.0.0.1,DNS:localhost
cat server.crt issuer.crt >chain.crt
"""
DIRECTIVE = 'availability-zone "north-1"\n'


class NodeHandler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = json.dumps({"metadata": {"labels": {ZONE_LABEL: "north-1"}}}).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


@slotmesh_only("slotmesh's command line")
class KubernetesApiTest(E2eTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        run(["sh", "-ec", MAKE_CERTIFICATES], folder=cls.folder)
        Path(cls.folder, "token").write_text("token-of-the-test")

    def serve(self, server_name):
        """Returns the port of a server that needs this SNI. None means a handshake without SNI."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.path("chain.crt"), self.path("server.key"))
        context.sni_callback = lambda _socket, name, _context: (
            None if name == server_name else ssl.ALERT_DESCRIPTION_UNRECOGNIZED_NAME)
        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), NodeHandler))
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        self.addCleanup(server.shutdown)
        return server.server_port

    def pod_zone(self, trusted, host="127.0.0.1", server_name=None):
        """What the command prints if the pod's ca.crt has only the authority `trusted`."""
        Path(self.path("ca.crt")).write_text(Path(self.path(f"{trusted}.crt")).read_text())
        return run([*EMPTY_ENV, f"KUBERNETES_SERVICE_HOST={host}",
                    f"KUBERNETES_SERVICE_PORT={self.serve(server_name)}", self.settings.cli_binary,
                    "pod-zone", "machine", "--service-account", self.folder], check=False)

    def test_an_intermediate_authority_is_trusted_without_its_root(self):
        self.assertEqual(self.pod_zone("issuer"), DIRECTIVE)

    def test_another_intermediate_authority_of_the_same_root_is_not_enough(self):
        self.assertIn("certificate verify failed", self.pod_zone("sibling"))

    def test_a_host_name_is_sent_as_the_server_name(self):
        self.assertEqual(self.pod_zone("root", "localhost", server_name="localhost"), DIRECTIVE)

    def test_an_address_is_not_sent_as_the_server_name(self):
        self.assertEqual(self.pod_zone("root"), DIRECTIVE)
