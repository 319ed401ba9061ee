"""A writer and a reader that run during a test, and the proof that no write was lost.

The writer adds a new number to one of many sets each time, so a later write cannot hide a loss.
"""

import contextlib
import itertools
import threading
import time
from collections.abc import Callable, Iterator

from harness.resp import RespError
from harness.waits import wait_until
from kube.client import Client
from kube.tasks import Tasks

_KEYS = [f"set:{number}" for number in range(100)]
_PAUSE_SECONDS = 0.005


class Traffic:
    """Remembers the acknowledged writes of all its runs."""

    def __init__(self, tasks: Tasks) -> None:
        self._tasks = tasks
        self._numbers = itertools.count()
        self._acknowledged: dict[str, list[int]] = {key: [] for key in _KEYS}
        self._stopping = threading.Event()
        self.errors: list[str] = []  # Of the current or last run.
        self.missed: list[str] = []  # Reads that did not find an acknowledged write.

    @contextlib.contextmanager
    def running(self, new_client: Callable[[], Client]) -> Iterator[None]:
        self.errors = []
        self._stopping.clear()
        threads = [self._tasks.start(lambda: self._repeat(self._write, new_client())),
                   self._tasks.start(lambda: self._repeat(self._read, new_client()))]
        try:
            self.await_writes()
            yield
            self.await_writes()
        finally:
            self._stopping.set()
            for thread in threads:
                thread.join()

    def await_writes(self) -> None:
        """Waits until each set has acknowledged a write that was sent after this call."""
        now = next(self._numbers)
        try:
            wait_until(lambda: all(numbers and numbers[-1] > now
                                   for numbers in self._acknowledged.values()),
                       20, "all slots accept writes")
        except AssertionError as error:
            error.add_note(f"last errors: {self.errors[-3:]}")
            raise

    def lost(self, client: Client) -> dict[str, set[int]]:
        """The acknowledged numbers that each set lacks. REQUIRES: the traffic is not running."""
        with contextlib.closing(client):
            lacking = {key: set(numbers) - set(map(int, client.call("SMEMBERS", key)))
                       for key, numbers in self._acknowledged.items()}
        return {key: numbers for key, numbers in lacking.items() if numbers}

    def _repeat(self, step: Callable[[Client, str], None], client: Client) -> None:
        with contextlib.closing(client):
            for key in itertools.cycle(_KEYS):
                try:
                    step(client, key)
                except (OSError, RespError) as error:
                    self.errors.append(f"{time.strftime('%T')} {key}: {error!r}")
                    self._stopping.wait(10 * _PAUSE_SECONDS)
                if self._stopping.wait(_PAUSE_SECONDS):
                    return

    def _write(self, client: Client, key: str) -> None:
        number = next(self._numbers)
        client.call("SADD", key, number)
        self._acknowledged[key].append(number)

    def _read(self, client: Client, key: str) -> None:
        for number in self._acknowledged[key][-1:]:
            if not client.call("SISMEMBER", key, number):
                self.missed.append(f"{time.strftime('%T')} {key} lacks {number}")
