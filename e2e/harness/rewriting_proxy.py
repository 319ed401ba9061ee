"""A proxy on loopback that changes requests, so that a server looks like another kind."""

import contextlib
import socket
import socketserver
import threading
from collections.abc import Callable, Sequence
from typing import Any

from harness.node import Node
from harness.resp import encode, parse_available

Rewrite = Callable[[list[bytes]], Sequence[object]]


class RewritingProxy(socketserver.ThreadingTCPServer):
    """Sends `node` what `rewrite` returns for each request, until close()."""

    daemon_threads = True

    def __init__(self, node: Node, rewrite: Rewrite) -> None:
        super().__init__(("127.0.0.1", 0), socketserver.BaseRequestHandler)
        self.address = f"127.0.0.1:{self.server_address[1]}"
        self._node = node
        self._rewrite = rewrite
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def close(self) -> None:
        self.shutdown()
        self.server_close()

    def finish_request(self, request: Any, client_address: object) -> None:
        with (contextlib.suppress(OSError),
              socket.create_connection((self._node.host, self._node.port)) as server):
            threading.Thread(target=self._pass_replies, args=(server, request), daemon=True).start()
            rest = b""
            while received := request.recv(1 << 16):
                commands, rest = parse_available(rest + received)
                server.sendall(b"".join(encode(self._rewrite(words)) for words in commands))
            server.shutdown(socket.SHUT_RDWR)

    @staticmethod
    def _pass_replies(server: socket.socket, client: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while received := server.recv(1 << 16):
                client.sendall(received)
