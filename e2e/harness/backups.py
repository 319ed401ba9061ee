"""The base class of the tests of backups, and a model of the writes that a backup must have."""

import contextlib
import dataclasses
import datetime
import os
import random
import threading
import time
from collections.abc import Container, Iterator
from typing import Any

from harness.cluster import Cluster
from harness.node import Node
from harness.resp import Connection, RespError
from harness.shared_config import SECONDS, SharedConfigTest
from harness.single_port import Options, SinglePortCluster
from harness.slots import hash_slot, tag_of_each_slot
from harness.waits import SLOWNESS, retry_unless, wait_until

# Uploads and marks come ten times a second, so that a moment is soon restorable.
QUICK: Options = {"backup-upload-interval": 100, "enable-debug-command": "yes", "appendonly": "no"}
# A mark follows a write within 10 ms, unless the machine is busy.
MARK_SECONDS = 0.3 * SLOWNESS


def moment_text(seconds: float) -> str:
    moment = datetime.datetime.fromtimestamp(seconds, datetime.timezone.utc)
    return moment.isoformat(timespec="milliseconds")


def seconds_of(text: str) -> float:
    return datetime.datetime.fromisoformat(text.replace("Z", "+00:00")).timestamp()


@dataclasses.dataclass
class _Write:
    sent: float
    acknowledged: float = float("inf")


class ListWriter:
    """Appends a new number to one of some lists again and again, and notes the times."""

    def __init__(self, nodes: list[Node]) -> None:
        self.keys = [f"{{{tag}}}" for tag in tag_of_each_slot()[::256]]
        self._nodes = nodes
        self._writes: dict[str, dict[bytes, _Write]] = {key: {} for key in self.keys}
        self._connections: dict[int, Connection] = {}
        self._owners: dict[str, int] = {}
        self._random = random.Random(44)
        self.acknowledged = 0

    def _send(self, port: int, key: str, number: bytes) -> None:
        """Follows redirections, after which nothing has been written."""
        asking: list[tuple[object, ...]] = []
        for _ in range(5):
            if port not in self._connections:
                self._connections[port] = next(n for n in self._nodes if n.port == port).connect(2)
            reply = self._connections[port].pipeline([*asking, ("RPUSH", key, number)])[-1]
            if not isinstance(reply, RespError):
                self._writes[key][number].acknowledged = time.time()
                self.acknowledged += 1
                return
            code, *_, address = str(reply).split()
            if code not in ("MOVED", "ASK"):
                return
            port = int(address.rpartition(":")[2])
            asking = [("ASKING",)] if code == "ASK" else []
            if not asking:
                self._owners[key] = port

    def _run(self, stop: threading.Event) -> None:
        while not stop.wait(0.002):
            key = self._random.choice(self.keys)
            number = b"%d" % len(self._writes[key])
            self._writes[key][number] = _Write(time.time())
            try:
                self._send(self._owners.get(key) or self._random.choice(self._nodes).port,
                           key, number)
            except (OSError, EOFError):
                self._owners.clear()
                self._disconnect()

    def _disconnect(self) -> None:
        while self._connections:
            self._connections.popitem()[1].close()

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        stop = threading.Event()
        thread = threading.Thread(target=self._run, args=(stop,))
        thread.start()
        try:
            yield
        finally:
            stop.set()
            thread.join()
            self._disconnect()

    def await_more(self, count: int = 100) -> None:
        wanted = self.acknowledged + count
        wait_until(lambda: self.acknowledged >= wanted, SECONDS, f"{count} more writes")

    @contextlib.contextmanager
    def crash(self) -> Iterator[None]:
        """Writes without a mark before a crash count from the recovery, which ends the block."""
        begin = time.time()
        yield
        self.await_more()
        for writes in self._writes.values():
            for write in list(writes.values()):
                if begin - MARK_SECONDS < write.acknowledged < time.time():
                    write.acknowledged = time.time()

    def check(self, restored: Node, first: float, last: float, absent: Container[str] = ()) -> None:
        """The node has all writes acknowledged before `first`, and none sent after `last`.

        It has no write at all to the keys in `absent`.
        """
        with restored.connect() as connection:
            lists = connection.pipeline([("LRANGE", key, 0, -1) for key in self.keys])
        for key, numbers in zip(self.keys, lists, strict=True):
            writes = self._writes[key]
            where = f"slot {hash_slot(key)} at {moment_text(last)}"
            if key in absent:
                assert not numbers, f"{where} has the discarded writes {numbers}"
                continue
            assert len(set(numbers)) == len(numbers), f"{where} has a write twice: {numbers}"
            late = [number for number in numbers if writes[number].sent > last]
            assert not late, f"{where} has the later writes {late}"
            due = {number for number, write in writes.items()
                   if write.acknowledged < first - MARK_SECONDS}
            assert due <= set(numbers), f"{where} lacks the writes {due - set(numbers)}"


class BackupTest(SharedConfigTest):
    """Each test has a folder `target`, which does not exist yet."""

    def setUp(self) -> None:
        super().setUp()
        self.target = os.path.join(self.home, "backups")
        self.target_options: list[object] = []  # For each command that reads or writes it.

    def standalone(self, options: Options | None = None) -> Node:
        """A running node that is not among `nodes`."""
        node = Node(self.settings, self.home, {**QUICK, **(options or {})}, cluster=False)
        self.addCleanup(node.release)
        node.start()
        return node

    def second_cluster(self, size: int, options: Options | None = None) -> Cluster:
        cluster = SinglePortCluster(self.settings, self.home, size, {**QUICK, **(options or {})})
        return self.form_cluster(cluster)

    def backup(self, verb: str, *words: object, node: Node | None = None, code: int = 0) -> Any:
        target = ["--to", self.target] if verb in ("now", "start") else [self.target]
        return self.json("backup", verb, *target, *self.target_options, *words, node=node,
                         code=code)

    def restore(self, into: Node, *words: object, code: int = 0) -> Any:
        return self.json("restore", self.target, "--server-binary", self.settings.node_binary,
                         *self.target_options, *words, node=into, code=code)

    def verify(self, *words: object, node: Node | None = None, code: int = 0) -> Any:
        return self.backup("verify", "--server-binary", self.settings.node_binary, *words,
                           node=node, code=code)

    def rows(self, kind: str, node: Node | None = None) -> list[tuple[float, float]]:
        """The times of one kind of row of `backup list`."""
        return [(seconds_of(row["from"]), seconds_of(row["to"]))
                for row in self.backup("list", node=node)["backups"] if row["kind"] == kind]

    def first_span(self) -> tuple[float, float]:
        """The times of the first continuous backup. Raises NotYet if `backup list` shows none."""
        spans = self.rows("continuous")
        retry_unless(spans, "no continuous backup is listed")
        return spans[0]

    def checkpoint(self, node: Node | None = None, ahead: float = 0) -> str:
        """Returns a restorable moment that has all writes so far, and will have no later one."""

        def restorable() -> float:
            return max((last for _, last in self.rows("continuous", node)), default=0)

        # A write counts from its shard's next mark, which may follow another shard's last one.
        now = time.time() + ahead + MARK_SECONDS
        wait_until(lambda: restorable() > now, SECONDS, "the present is restorable", pause=0.1)
        return moment_text(restorable())

    def objects(self, folder: str = "") -> list[str]:
        return sorted(os.path.join(parent, name)
                      for parent, _, names in os.walk(os.path.join(self.target, folder))
                      for name in names)

    def segments(self) -> list[str]:
        """The log of a standalone node, in the order of time."""
        paths = [path for path in self.objects("shards/standalone/log") if path[-2] == "-"]
        return sorted(paths, key=lambda path: (int(path.split("-")[-2]), int(path.split("-")[-4])))
