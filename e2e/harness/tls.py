"""An authority with one certificate for everybody, and nodes that are reached by TLS alone."""

import glob
import os
import ssl

from harness.node import Node
from harness.process import run

# As an operator would make them. From version 3.13 on, Python demands the keyUsage of an authority.
_MAKE = """
cd "$0"
openssl req -x509 -newkey rsa:2048 -nodes -days "$2" -subj /CN=authority -keyout ca.key \
  -out ca.crt -addext keyUsage=critical,keyCertSign,cRLSign
openssl req -newkey rsa:2048 -nodes -subj /CN=node -keyout node.key -out node.csr
echo "subjectAltName=$1" > names
openssl x509 -req -in node.csr -CA ca.crt -CAkey ca.key -CAcreateserial -days "$2" -extfile names \
  -out node.crt
"""
DAY = 86400


def issue_certificate(stem: str, seconds_left: int) -> dict[str, str]:
    """Writes the self-signed STEM.crt for 127.0.0.1 and STEM.key, and returns their directives.

    `seconds_left` may be negative. openssl counts whole days, so it runs with an earlier clock.
    """
    days = max(seconds_left // DAY, 0) + 2
    library = glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")[0]
    clock = [f"LD_PRELOAD={library}", f"FAKETIME=-{days * DAY - seconds_left}"]
    request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes".split()
    names = ["-subj", f"/CN={os.path.basename(stem)}", "-addext", "subjectAltName=IP:127.0.0.1"]
    files = ["-keyout", f"{stem}.key", "-out", f"{stem}.crt"]
    run(["env", *clock, "openssl", *request, "-days", days, *names, *files])
    return {"tls-cert-file": f"{stem}.crt", "tls-key-file": f"{stem}.key"}


class Certificates:
    """Files in `folder`. The certificate is valid for the IP addresses `hosts`."""

    def __init__(self, folder, hosts=("127.0.0.1",), days=2):
        os.makedirs(folder, exist_ok=True)
        self.folder = folder
        run(["sh", "-ec", _MAKE, folder, ",".join(f"IP:{host}" for host in hosts), days])
        self.ca, self.certificate, self.key = (
            os.path.join(folder, name) for name in ("ca.crt", "node.crt", "node.key")
        )

    def options(self):
        """Directives of a node."""
        return {
            "tls-cert-file": self.certificate,
            "tls-key-file": self.key,
            "tls-ca-cert-file": self.ca,
        }

    def slotmesh_cli(self) -> list[str]:
        """Words for the slotmesh command."""
        files = ["--tls-cert", self.certificate, "--tls-key", self.key, "--tls-ca", self.ca]
        return ["--tls", *files]

    def redis_cli(self):
        """Words for redis-cli."""
        return ["--tls", "--cert", self.certificate, "--key", self.key, "--cacert", self.ca]

    def context(self):
        """For the harness's own connections."""
        context = ssl.create_default_context(cafile=self.ca)
        context.load_cert_chain(self.certificate, self.key)
        return context

    def environment(self):
        """Of the client programs, which then use TLS."""
        return dict(os.environ, SLOTMESH_E2E_TLS=self.folder)


class TlsNode(Node):
    """A node without a port in clear text; other nodes reach it by TLS, too."""

    def __init__(self, certificates, settings, folder, options=None, cluster=True):
        super().__init__(settings, folder, options, cluster)
        self._certificates = certificates
        self.options.update(certificates.options())
        self.options.update({"port": 0, "tls-port": self.port, "tls-replication": "yes"})
        if cluster:
            self.options["tls-cluster"] = "yes"

    def connect(self, timeout=10.0, protocol=2):
        return super().connect(timeout, protocol, tls=self._certificates.context())
