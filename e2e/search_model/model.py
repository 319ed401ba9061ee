"""Writes to the server and to a dict alike, and compares the answers of both.

No write overlaps a query, so each query has exactly one correct answer.
"""

import concurrent.futures
import contextlib
import os
import re
import threading
import time
from collections.abc import Callable, Iterator
from random import Random
from typing import Any

from harness.node import Node
from harness.waits import SLOWNESS, wait_until
from search_model import documents
from search_model.client import SECONDS, Client
from search_model.documents import INDEXES, OPTIONAL_FIELDS
from search_model.queries import Documents, draw_query

SEED = os.environ.get("SLOTMESH_SEED", "1")
# Grows with the load, as the timeouts of connections do, up to the server's maximum.
LONG_TIMEOUT_MS = min(int(50_000 * SLOWNESS), 600_000)
SHORT_TIMEOUT_MS = 200
# The errors of a query that cannot reach all slots, and of a cursor whose node has changed.
UNAVAILABLE = re.compile(
    "^(CLUSTERDOWN|TRYAGAIN|LOADING) |Timeout limit was reached|Cursor not found")
HASH_TAGS = [f"{{{number}}}" for number in range(20)]
_KEYS_PER_TAG = 8


class Model:
    def __init__(self, client: Client, name: str) -> None:
        self.client = client
        self.random = Random(f"{name} {SEED}")
        self.documents: Documents = {}
        self._is_disturbed = False

    def create_indexes(self, node: Node) -> None:
        for index in INDEXES:
            reply = self.client.send(node, documents.definition(index))
            assert reply == "OK", reply

    def fill(self, count: int = 300) -> None:
        for _ in range(count):
            self.update(self._draw_key())

    def _draw_key(self) -> str:
        index, tag = self.random.choice(INDEXES), self.random.choice(HASH_TAGS)
        return f"{index}:{tag}{self.random.randrange(_KEYS_PER_TAG)}"

    def update(self, key: str) -> None:
        fields = documents.draw_document(self.random)
        self.client.call(*documents.set_fields(key, fields))
        self.documents.setdefault(key, {}).update(fields)

    def _delete(self, key: str) -> None:
        self.client.call(self.random.choice(("DEL", "UNLINK")), key)
        del self.documents[key]

    def _expire(self, key: str) -> None:
        self._call_and_outlive("PEXPIRE", key, 2)
        if self._is_disturbed:  # MIGRATE sends a relative time, so it can prolong a key's life.
            wait_until(lambda: not self.client.call("EXISTS", key), SECONDS, f"{key} has expired")
        del self.documents[key]

    def _remove_field(self, key: str) -> None:
        field = self.random.choice(OPTIONAL_FIELDS)
        if documents.is_json(key):
            self.client.call("JSON.DEL", key, f"$.{field}")
        elif self.random.random() < 0.5:
            self.client.call("HDEL", key, field)
        else:
            self._call_and_outlive("HPEXPIRE", key, 2, "FIELDS", 1, field)
        self.documents[key].pop(field, None)

    def _call_and_outlive(self, command: str, key: str, milliseconds: int, *rest: object) -> None:
        """Waits by the clock, because a read of the key would make the server delete it."""
        self.client.call(command, key, milliseconds, *rest)
        time.sleep((milliseconds + 2) / 1000)

    def _restore(self, key: str) -> None:
        other = self._draw_key()
        if documents.is_json(other) == documents.is_json(key):
            self.client.call("RESTORE", other, 0, self.client.call("DUMP", key), "REPLACE")
            self.documents[other] = dict(self.documents[key])

    def write(self) -> None:
        key = self._draw_key()
        changes = (self.update, self._delete, self._expire, self._restore, self._remove_field,
                   self._remove_field)
        (self.random.choice(changes) if key in self.documents else self.update)(key)

    def _read_cursor(self, node: Node, index: str, reply: Any) -> Any:
        """Returns the rows of this reply and of all further reads, or the first error."""
        rows = []
        while not isinstance(reply, Exception):
            (_, *some), cursor = reply
            rows += some
            if cursor == 0:
                return rows
            reply = self.client.send(node, ("FT.CURSOR", "READ", index, cursor))
        return reply

    def query(self, node: Node | None = None, may_fail: bool = False) -> bool:
        """Checks one random query, by default at a random node. Returns False if it failed."""
        node = node or self.random.choice([one for one in self.client.nodes if one.is_running()])
        index = self.random.choice(INDEXES)
        covered = {key: one for key, one in self.documents.items() if key.startswith(f"{index}:")}
        query = draw_query(self.random, covered, SHORT_TIMEOUT_MS if may_fail else LONG_TIMEOUT_MS)
        command = (query.command, index, *query.arguments)
        reply = self.client.send(node, command)
        if query.has_cursor:
            reply = self._read_cursor(node, index, reply)
        where = f"SLOTMESH_SEED={SEED}, {node}: {command}"
        if isinstance(reply, Exception):
            unavailable = isinstance(reply, OSError) or UNAVAILABLE.search(str(reply))
            assert may_fail and unavailable, f"{where} failed: {reply!r}"
            return False
        found = query.read(reply)
        assert found == query.expected, f"{where}\nserver: {found}\nmodel:  {query.expected}"
        return True

    def check(self, count: int = 40, node: Node | None = None) -> None:
        for _ in range(count):
            self.query(node)

    def run(self, count: int = 100) -> None:
        for _ in range(count):
            self.write()
            self.query()

    @contextlib.contextmanager
    def disturbed(self, writes: bool = True) -> Iterator[Callable[[], None]]:
        """Runs in a thread during the block, in which queries may fail.

        Yields a function that waits for some more answers. A write waits out an outage, so only a
        model without writes sends queries all through one.
        """
        ending = threading.Event()
        answers = 0
        self._is_disturbed = True

        def work() -> None:
            nonlocal answers
            while not ending.wait(0.002):
                if writes:
                    self.write()
                answers += self.query(may_fail=True)

        def await_answers() -> None:
            wanted = answers + 10
            wait_until(lambda: answers >= wanted or worker.done(), SECONDS, "queries succeed")
            if worker.done():
                worker.result()

        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            worker = pool.submit(work)
            try:
                await_answers()
                yield await_answers
                await_answers()
            finally:
                ending.set()
        worker.result()
        self._is_disturbed = False
        self.client.close()
