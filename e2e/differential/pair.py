"""Two servers that get the same commands: a peer and slotmesh-node."""

from harness.resp import Connection, encode
from harness.waits import SLOWNESS, wait_until

BATCH = 50
LOST = b"?"  # Starts what stands in place of a reply that did not come.
CLOSED = LOST + b"closed"
_DEFAULTS = (b"CONFIG", b"GET", b"*")
# What a sequence may have left behind, besides what its connections take with them.
_CLEAN = [
    [b"FLUSHALL", b"SYNC"], [b"SCRIPT", b"FLUSH"], [b"FUNCTION", b"FLUSH"],
    [b"ACL", b"LOG", b"RESET"],
    [b"SLOWLOG", b"RESET"], [b"COMMANDLOG", b"RESET", b"LARGE-REQUEST"],
    [b"COMMANDLOG", b"RESET", b"LARGE-REPLY"], [b"CONFIG", b"RESETSTAT"],
]


class Pair:
    """`peer` and `ours` are harness nodes. Both have `databases` or more."""

    def __init__(self, peer, ours, databases=16):
        self.databases = databases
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

    def await_no_clients(self) -> None:
        """Waits until both servers have noticed the end of all other connections."""
        wait_until(lambda: all(b"connected_clients:1\r" in info
                               for (info,) in self.ask([[b"INFO", b"clients"]])),
                   60, "earlier clients have left")

    def ask(self, commands):
        """The replies of both to commands on connections that no test has touched."""
        try:
            theirs = self._control[0].pipeline(commands)
        except (OSError, ValueError):
            self._revive_peer()
            theirs = self._control[0].pipeline(commands)
        try:
            return [theirs, self._control[1].pipeline(commands)]
        except (OSError, ValueError) as error:
            raise AssertionError(f"slotmesh does not answer: {error!r}") from error

    def _revive_peer(self):
        """Starts the peer if it has ended, or is about to."""
        peer = self.nodes[0]
        self._control[0].close()
        try:
            self._control[0] = peer.connect()
            self._control[0].call("PING")
        except OSError:
            wait_until(lambda: not peer.is_running(), 60, "the peer has ended")
            peer.start()
            self._control[0] = peer.connect()

    def connect(self, protocol):
        return [Connection(node.port, node.host, timeout=20 * SLOWNESS, protocol=protocol)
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
            if any(reply.startswith(LOST) for reply in both):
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
        return CLOSED  # The exception's text names the port, which differs.
    except (OSError, ValueError) as error:
        return LOST + repr(error).encode()
