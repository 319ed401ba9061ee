"""One server process: slotmesh-node, or redis-server where the tests prove themselves on that."""

import os

from harness.ports import lease_fixed_port, lease_port
from harness.process import Process
from harness.resp import Connection, RespError
from harness.waits import SLOWNESS, node_timeout, wait_until
from harness.watched import NodeProcess

START_SECONDS = 20
_HTTP_OFFSET = 30000


class Node:
    """A server on loopback with an empty folder of its own; start() until stop() or kill().

    Restarting keeps folder and port. `options` are configuration directives, as on a command line.
    `port`: one of harness.ports.FIXED, instead of any that is free.
    """

    host = "127.0.0.1"

    def __init__(self, settings, folder, options=None, cluster=True, port=None):
        self.settings = settings
        self._lease = lease_fixed_port(port) if port else lease_port()
        self.port = self._lease.port
        self.folder = os.path.join(folder, f"node-{self.port}")
        self.options = {
            "port": self.port,
            "bind": "127.0.0.1",
            "dir": self.folder,
            "save": "",
            "appendonly": "no",
            **({
                "cluster-enabled": "yes",
                "cluster-node-timeout": node_timeout(2000),
                "repl-diskless-sync-delay": "0",  # The default makes each new replica wait 5 s.
            } if cluster else {}),
            **(options or {}),
        }
        if settings.kind == "slotmesh" and settings.io_threads != 1:
            self.options.setdefault("io-threads", settings.io_threads)
        self.environment = None  # Of the process, if not this one's.
        self.node_binary = settings.node_binary
        self._process = None

    def __repr__(self):
        return f"node {self.port}"

    @property
    def process(self):
        return self._process

    @property
    def address(self):
        return f"{self.host}:{self.port}"

    @property
    def metrics_address(self):
        return f"127.0.0.1:{self.port + _HTTP_OFFSET}"

    def command(self):
        kind = self.settings.kind
        words = [self.settings.redis_binary if kind == "redis" else self.node_binary]
        for name, value in self.options.items():
            words += [f"--{name}", str(value)]
        return words

    def start(self, loaded=True):
        """Starts the process and waits until it answers PING; with `loaded`, other than that it
        still loads its data."""
        if not self.is_running():
            self.stop()  # Judges the previous process while the log has only its lines.
        kind = NodeProcess if self.settings.kind == "slotmesh" else Process
        self._process = kind(self.command(), self.folder, environment=self.environment)
        self._process.start()
        self._process.wait_ready(
            lambda: self._answers(loaded), START_SECONDS, f"{self} answers PING"
        )

    def try_start(self) -> bool:
        """Like start(), but returns False if the server refuses to start, with exit code 1."""
        try:
            self.start()
        except AssertionError:
            if self.process.exit_code() != 1:
                raise
            self.expect_exit(1)
            self.stop()
            return False
        return True

    def expect_exit(self, code: int) -> None:
        """Declares that the current process may end with this code. A negative one is a signal."""
        if isinstance(self.process, NodeProcess):
            self.process.expect_exit(code)

    def expect_crash_report(self) -> None:
        """Declares reports of the current process or its forked children, until the test ends."""
        if isinstance(self.process, NodeProcess):
            self.process.expect_crash_report()

    def _answers(self, loaded):
        with self.connect(timeout=2) as connection:
            reply = connection.try_call("PING")
            if isinstance(reply, RespError):
                return not (loaded and str(reply).startswith("LOADING"))
            return reply == "PONG"

    def connect(self, timeout=60.0, protocol=2, tls=None):
        """`timeout` is in seconds on an idle machine. It grows with load, as node timeouts do."""
        return Connection(self.port, self.host, timeout * SLOWNESS, protocol, tls)

    def call(self, *arguments):
        """One command on a connection of its own; error replies are raised."""
        with self.connect() as connection:
            return connection.call(*arguments)

    def info(self, *sections):
        """The fields of INFO as a dict of strings."""
        return fields(self.call("INFO", *sections))

    def await_field(self, section: str, field: str, value: str, seconds: float = 30) -> None:
        """Waits until that section of INFO shows the field with this value."""
        wait_until(lambda: self.info(section).get(field) == value, seconds,
                   f"{self} shows {field}:{value}")

    def await_link(self, status: str = "up", seconds: float = 30) -> None:
        """Waits for this status of a replica's link. It is up once the replica has its copy."""
        self.await_field("replication", "master_link_status", status, seconds)

    def await_idle(self, seconds: float = 30) -> dict[str, str]:
        """Waits until no save or rewrite runs, and returns INFO persistence."""

        def idle() -> dict[str, str] | None:
            info = self.info("persistence")
            busy = ("rdb_bgsave_in_progress", "aof_rewrite_in_progress", "aof_rewrite_scheduled")
            return info if all(info[field] == "0" for field in busy) else None

        return wait_until(idle, seconds, "nothing is being written")

    def cluster_info(self):
        return fields(self.call("CLUSTER", "INFO"))

    def node_id(self):
        return self.call("CLUSTER", "MYID").decode()

    def is_running(self):
        return self._process is not None and self._process.is_running()

    def stop(self):
        return self._process.stop() if self._process is not None else None

    def kill(self):
        self._process.kill()

    def release(self):
        """Stops the process and gives the ports back."""
        self.stop()
        self._lease.release()


class PasswordNode(Node):
    """A node whose clients, replicas and tools need a password."""

    password = "open-sesame"

    def __init__(self, settings, folder, options=None, cluster=True):
        super().__init__(settings, folder, options, cluster)
        self.options.update({"requirepass": self.password, "masterauth": self.password})

    def connect(self, timeout=10.0, protocol=2, tls=None):
        connection = super().connect(timeout, 2, tls)
        hello = ("HELLO", protocol) if protocol == 3 else ()
        connection.call(*hello, "AUTH", *(("default",) if hello else ()), self.password)
        return connection


class HostNode(Node):
    """A node that listens at another address than 127.0.0.1."""

    def __init__(self, settings, folder, host, options=None):
        super().__init__(settings, folder, options)
        self.move_to(host)

    def move_to(self, host):
        self.host = host
        self.options.update({"bind": host, "cluster-bind": host})


def fields(text):
    """`name:value` lines as a dict."""
    lines = (line.partition(":") for line in text.decode().splitlines())
    return {name: value for name, colon, value in lines if colon and not name.startswith("#")}
