"""How the test's clients connect to the pods: the user, its password and TLS."""

import dataclasses
import socket
import ssl
from collections.abc import Callable

from harness.resp import Connection, RespError

Address = tuple[str, int]


@dataclasses.dataclass(frozen=True)
class _Verifier:
    """Checks the server's certificate against `name` instead of the connection's address."""

    context: ssl.SSLContext
    name: str

    def wrap_socket(self, plain: socket.socket, **_: str) -> ssl.SSLSocket:
        return self.context.wrap_socket(plain, server_hostname=self.name)


@dataclasses.dataclass
class Login:
    password: str
    # Returns a host's IP address, and the name under which a client in a pod would know it.
    resolve: Callable[[str], tuple[str, str]]
    user: str = "default"
    tls: ssl.SSLContext | None = None

    def connect(self, address: Address, timeout: float) -> Connection:
        host, name = self.resolve(address[0])
        connection = Connection(address[1], host, timeout,
                                tls=self.tls and _Verifier(self.tls, name))
        try:
            connection.call("AUTH", self.user, self.password)
        except (OSError, RespError):
            connection.close()
            raise
        return connection
