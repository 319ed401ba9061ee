"""Threads that each repeat one function, until they are stopped or one of them fails."""

import threading
import time
from collections.abc import Callable


class Loops:
    """A context manager. Its end waits for the running calls, and raises the first failure."""

    def __init__(self, failed: threading.Event) -> None:
        """A failure sets `failed`, which several objects may share."""
        self._failed = failed
        self._stopping = threading.Event()
        self._threads: list[threading.Thread] = []
        self._errors: list[Exception] = []

    def __enter__(self) -> "Loops":
        return self

    def __exit__(self, *unused: object) -> None:
        self._stopping.set()
        for thread in self._threads:
            thread.join()
        if self._errors:
            raise self._errors[0]

    def repeat(self, turn: Callable[[], None], period_seconds: float) -> None:
        """A fixed rate keeps the work level while other load on the machine comes and goes."""

        def run() -> None:
            due = time.monotonic() + period_seconds
            try:
                while not self._stopping.wait(due - time.monotonic()):
                    due = time.monotonic() + period_seconds
                    turn()
            except Exception as error:
                self._errors.append(error)
                self._failed.set()

        self._threads.append(threading.Thread(target=run, daemon=True))
        self._threads[-1].start()
