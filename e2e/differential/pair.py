"""Two servers that get the same commands: a peer and slotmesh-node."""

from harness.resp import Connection, encode
from harness.waits import wait_until

BATCH = 50
_DEFAULTS = (b"CONFIG", b"GET", b"*")
# What a sequence may have left behind, besides what its connections take with them.
_CLEAN = [
    [b"FLUSHALL", b"SYNC"], [b"SCRIPT", b"FLUSH"], [b"FUNCTION", b"FLUSH"],
    [b"ACL", b"LOG", b"RESET"],
    [b"SLOWLOG", b"RESET"], [b"COMMANDLOG", b"RESET", b"LARGE-REQUEST"],
    [b"COMMANDLOG", b"RESET", b"LARGE-REPLY"], [b"CONFIG", b"RESETSTAT"],
]


class Pair:
    """`peer` and `ours` are harness nodes. The peer runs Valkey."""

    def __init__(self, peer, ours):
        self.nodes = (peer, ours)
        self._control = [node.connect() for node in self.nodes]
        names = self._control[0].call("COMMAND", "LIST")
        self.supported = {name.upper() for name in names}
        words = self._control[0].call(*_DEFAULTS)
        self._defaults = dict(zip(words[::2], words[1::2], strict=True))
        self._changed = set()

    def close(self):
        for connection in self._control:
            connection.close()

    def clean(self, settings=(), touched=()):
        """The same empty state on both sides, with these settings (pairs) besides the peer's
        defaults. `touched`: directives that are going to be changed by others."""
        back = [[b"CONFIG", b"SET", name, self._defaults[name]] for name in sorted(self._changed)
                if name in self._defaults]
        self._changed = {name for name, _ in settings} | set(touched)
        users = self.ask([[b"ACL", b"USERS"]])[0][0]
        others = [name for name in users if name != b"default"]
        gone = [[b"ACL", b"DELUSER", *others]] if others else []
        self.ask(_CLEAN + gone + back + [[b"CONFIG", b"SET", *setting] for setting in settings])
        # slotmesh admits writes above maxmemory while a background free is pending.
        wait_until(self._has_freed_all, 60, "the background frees have ended")

    def _has_freed_all(self) -> bool:
        return b"lazyfree_pending_objects:0" in self.ask([[b"INFO", b"memory"]])[1][0]

    def ask(self, commands):
        """The replies of both to commands on connections that no test has touched."""
        replies = []
        for at, node in enumerate(self.nodes):
            try:
                replies.append(self._control[at].pipeline(commands))
            except (OSError, ValueError):
                self.revive(at, node)
                replies.append(self._control[at].pipeline(commands))
        return replies

    def revive(self, at, node):
        """Starts a server that has ended, or is about to."""
        self._control[at].close()
        try:
            self._control[at] = node.connect()
            self._control[at].call("PING")
        except OSError:
            wait_until(lambda: not node.is_running(), 60, "the server has ended")
            node.start()
            self._control[at] = node.connect()

    def connect(self, protocol):
        return [Connection(node.port, node.host, timeout=20, protocol=protocol)
                for node in self.nodes]


def exchange(connections, commands):
    """[(the peer's raw reply, ours)]; what ends a connection stands in place of the last."""
    replies = []
    for start in range(0, len(commands), BATCH):
        batch = commands[start : start + BATCH]
        data = b"".join(encode(command) for command in batch)
        for connection in connections:
            _send(connection, data)
        for _ in batch:
            both = [_read(connection) for connection in connections]
            replies.append(tuple(both))
            if any(reply.startswith(b"?") for reply in both):
                return replies
    return replies


def _send(connection, data):
    try:
        connection.send_raw(data)
    except OSError:
        pass  # Reading says why.


def _read(connection):
    try:
        return connection.read_raw()
    except ConnectionError:
        return b"?closed"  # The exception's text names the port, which differs.
    except (OSError, ValueError) as error:
        return b"?" + repr(error).encode()
