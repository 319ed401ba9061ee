"""The real etcd, API server, controller manager and scheduler, on the switch of the test's network.

The node lifecycle controller is off. It would take a test that lacks CPU for a lost machine.
"""

import contextlib
import json
import os
import secrets
from pathlib import Path

from harness import network
from harness.process import Process, run
from harness.waits import wait_until
from kube import programs
from kube.api import Api

_PORT = 6443
_ETCD = "http://127.0.0.1:2379"
_CONTROLLERS = (
    "statefulset", "disruption", "endpointslice", "garbage-collector", "serviceaccount",
    "root-ca-certificate-publisher", "persistentvolume-binder", "persistentvolumeclaim-protection",
    "persistentvolume-protection",
)


class ControlPlane:
    """REQUIRES: this process has called network.join(). `stack` ends the programs."""

    def __init__(self, folder: Path, stack: contextlib.ExitStack) -> None:
        self._folder, self._stack = folder, stack
        folder.mkdir()
        # One key signs service account tokens, and serves the API and the kubelet's port.
        self.certificate, self.key = folder / "server.crt", folder / "server.key"
        run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
             "-nodes", "-days", "2", "-subj", "/CN=kubernetes", "-addext",
             f"subjectAltName=IP:{network.SWITCH},DNS:kubernetes.default.svc",
             "-keyout", self.key, "-out", self.certificate])
        token = secrets.token_hex(16)
        (folder / "tokens.csv").write_text(f"{token},admin,admin,system:masters\n")
        self.kubeconfig = self._write_kubeconfig(token)
        self.api = Api(network.SWITCH, _PORT, str(self.certificate), token)
        self._start_api_server()
        self._start_controllers()

    def _write_kubeconfig(self, token: str) -> Path:
        server = {"server": f"https://{network.SWITCH}:{_PORT}",
                  "certificate-authority": str(self.certificate)}
        path = self._folder / "kubeconfig"
        path.touch(0o600)
        path.write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": server}],
            "users": [{"name": "test", "user": {"token": token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
        }))
        return path

    def _start(self, package: str, program: str, *options: str) -> Process:
        environment = {"PATH": os.defpath, "GOGC": "400", "ETCD_UNSUPPORTED_ARCH": "arm64"}
        process = Process([f"{programs.folder(package)}/{program}", *options], str(self._folder),
                          f"{program}.log", environment)
        process.start()
        self._stack.callback(process.kill)
        return process

    def _start_api_server(self) -> None:
        self._start(programs.ETCD, "etcd", "--data-dir=etcd", "--unsafe-no-fsync", "--logger=zap",
                    f"--listen-client-urls={_ETCD}", f"--advertise-client-urls={_ETCD}",
                    "--listen-peer-urls=http://127.0.0.1:2380")
        server = self._start(
            programs.SERVER, "kube-apiserver", f"--etcd-servers={_ETCD}", f"--secure-port={_PORT}",
            f"--bind-address={network.SWITCH}", f"--advertise-address={network.SWITCH}",
            f"--tls-cert-file={self.certificate}", f"--tls-private-key-file={self.key}",
            "--token-auth-file=tokens.csv", "--authorization-mode=RBAC",
            "--service-account-issuer=https://kubernetes.default.svc",
            f"--service-account-key-file={self.certificate}",
            f"--service-account-signing-key-file={self.key}",
            "--service-cluster-ip-range=10.96.0.0/24,fd00:96::/112",
            "--enable-priority-and-fairness=false",
            "--kubelet-preferred-address-types=InternalIP",
            # Only the node lifecycle controller would remove this plugin's taint.
            "--disable-admission-plugins=TaintNodesByCondition",
            # `kubectl exec` then reaches the kubelet as a WebSocket instead of SPDY.
            "--feature-gates=TranslateStreamCloseWebsocketRequests=false")
        server.wait_ready(lambda: self.api.request("GET", "/readyz"), 30, "the API server is ready")

    def _start_controllers(self) -> None:
        common = (f"--kubeconfig={self.kubeconfig}", "--leader-elect=false", "--secure-port=0")
        self._start(programs.SERVER, "kube-scheduler", *common)
        self._start(programs.SERVER, "kube-controller-manager", *common,
                    f"--root-ca-file={self.certificate}",
                    f"--controllers={','.join(f'{name}-controller' for name in _CONTROLLERS)}",
                    "--pvclaimbinder-sync-period=1s", "--kube-api-qps=200", "--kube-api-burst=200")
        wait_until(lambda: self.api.get("/api/v1/namespaces/default/serviceaccounts/default"), 30,
                   "the controllers run")
