"""Requests that no client library would send: what each server says to them, and when it closes."""

import re
import socket

# Pieces of requests. Any of them may come where another is expected.
_PIECES = [
    b"*1\r\n", b"*2\r\n", b"*3\r\n", b"*0\r\n", b"*-1\r\n", b"*x\r\n", b"*1048577\r\n", b"*\r\n",
    b"$4\r\n", b"$3\r\n", b"$1\r\n", b"$0\r\n", b"$-1\r\n", b"$x\r\n", b"$536870913\r\n", b"$\r\n",
    b"PING\r\n", b"GET\r\n", b"a\r\n", b"\r\n", b"\n", b"PING\n", b"PING", b"GET a\r\n", b" \r\n",
    b"SET a \"b c\"\r\n", b"SET a \"b\\x41\"\r\n", b"SET a 'b'\r\n", b"GET \"a\r\n", b"'a'b\r\n",
    b"POST / HTTP/1.1\r\n", b"Host: a\r\n", b"host: a\r\n", b"+OK\r\n", b":1\r\n", b"\x00\r\n",
    b"*2\r\n$4\r\nECHO\r\n$3\r\nabc\r\n", b"*2\r\n$4\r\nECHO\r\n$3\r\nabcd\r\n",
    b"*1\r\n$4\r\nPOST\r\n", b"*1\r\n$5\r\nHost:\r\n", b"ECHO x" * 3 + b"\r\n",
]
_HTTP = re.compile(rb"post|host:", re.IGNORECASE)
_ATTEMPTS = 5


def request(chance):
    return b"".join(chance.choice(_PIECES) for _ in range(chance.randint(1, 6)))


def answer(node, data):
    """All that comes back until the server closes, which it is told to by the end of the data."""
    received = b""
    with socket.create_connection((node.host, node.port), timeout=20) as connection:
        try:
            connection.sendall(data)
            connection.shutdown(socket.SHUT_WR)
            while True:
                more = connection.recv(1 << 16)
                if not more:
                    return received
                received += more
        except ConnectionError:  # Which one depends on what was still unread.
            return received


def answers(pair, data):
    """The peer's answer and slotmesh's.

    A line of HTTP closes the connection and drops its unsent replies. On a busy machine, the
    pipeline's time slice may end before that line, which sends them. Only a fault repeats.
    """
    for _ in range(_ATTEMPTS):
        theirs, ours = (answer(node, data) for node in pair.nodes)
        if theirs == ours or not _HTTP.search(data):
            break
        pair.clean()
    return theirs, ours
