"""Serves `kubectl exec` and `kubectl logs`, which the API server forwards to a node's kubelet.

An exec request is a WebSocket (RFC 6455) with the protocol v5.channel.k8s.io. The first byte of
each message names its channel. The command starts when its input has ended, and its output is sent
when it ends.
"""

import base64
import contextlib
import hashlib
import http.server
import itertools
import json
import ssl
import struct
import subprocess
import urllib.parse
from typing import Any

from harness import ends
from harness.network import SWITCH
from kube.api import Object
from kube.control_plane import ControlPlane
from kube.kubelet import PORT, Kubelet
from kube.pod import Pod
from kube.tasks import Tasks

_KEY_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"
_BINARY_FRAME, _CLOSE_FRAME = 0x82, 0x88
_NORMAL_CLOSURE = struct.pack(">H", 1000)
_STDIN, _STDOUT, _STDERR, _RESULT, _END_OF_CHANNEL = b"\0", b"\1", b"\2", b"\3", b"\xff"


def _frame(kind: int, payload: bytes) -> bytes:
    size = len(payload)
    if size < 126:
        return struct.pack(">BB", kind, size) + payload
    if size < 1 << 16:
        return struct.pack(">BBH", kind, 126, size) + payload
    return struct.pack(">BBQ", kind, 127, size) + payload


def _result(exit_code: int) -> Object:
    if exit_code == 0:
        return {"status": "Success"}
    return {"status": "Failure", "reason": "NonZeroExitCode",
            "details": {"causes": [{"reason": "ExitCode", "message": str(exit_code)}]}}


class _Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def __init__(self, kubelet: Kubelet, *arguments: Any) -> None:
        self._kubelet = kubelet
        super().__init__(*arguments)

    def do_GET(self) -> None:
        self.close_connection = True
        url = urllib.parse.urlsplit(self.path)
        _, action, _, name, _ = url.path.split("/")
        pod = self._kubelet.pods().get(name)
        if pod and pod.address and action == "exec":
            query = urllib.parse.parse_qs(url.query)
            self._execute(pod, query["command"], has_input="input" in query)
        elif pod and action == "containerLogs":
            self.send_response(200)
            self.end_headers()
            self.wfile.write(pod.log.read_bytes())
        else:
            self.send_error(404)

    def _read_input(self) -> bytes:
        """REQUIRES: each message is one frame, and has fewer than 126 bytes."""
        text = b""
        while True:
            size = self.rfile.read(2)[1] & 0x7F
            mask = itertools.cycle(self.rfile.read(4))
            message = bytes(byte ^ next(mask) for byte in self.rfile.read(size))
            if message == _END_OF_CHANNEL + _STDIN:
                return text
            text += message[1:] if message.startswith(_STDIN) else b""

    def _execute(self, pod: Pod, command: list[str], has_input: bool) -> None:
        assert pod.container
        digest = hashlib.sha1(f"{self.headers['Sec-WebSocket-Key']}{_KEY_SUFFIX}".encode()).digest()
        self.send_response(101)
        self.send_header("Upgrade", "websocket")
        self.send_header("Connection", "Upgrade")
        self.send_header("Sec-WebSocket-Accept", base64.b64encode(digest).decode())
        self.send_header("Sec-WebSocket-Protocol", "v5.channel.k8s.io")
        self.end_headers()
        text = self._read_input() if has_input else b""
        process = pod.container.spawn(command, stdin=subprocess.PIPE)
        output, errors = process.communicate(text)
        ends.judge_command(command, process.returncode, errors.decode(errors="replace"))
        result = json.dumps(_result(process.returncode)).encode()
        for channel, data in ((_STDOUT, output), (_STDERR, errors), (_RESULT, result)):
            if data:
                self.wfile.write(_frame(_BINARY_FRAME, channel + data))
        self.wfile.write(_frame(_CLOSE_FRAME, _NORMAL_CLOSURE))
        # Closing with unread input would reset the connection, and kubectl could lose the result.
        with contextlib.suppress(OSError):
            self.rfile.read()

    def log_message(self, *_: Any) -> None:
        pass


def serve(kubelet: Kubelet, plane: ControlPlane, tasks: Tasks, stack: contextlib.ExitStack) -> None:
    server = http.server.ThreadingHTTPServer((SWITCH, PORT), lambda *rest: _Handler(kubelet, *rest))
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(plane.certificate, plane.key)
    server.socket = tls.wrap_socket(server.socket, server_side=True)
    stack.enter_context(server)
    tasks.start(server.serve_forever)
    stack.callback(server.shutdown)
