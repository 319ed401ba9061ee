"""The background threads of the test cluster. Their failures reach the running test."""

import threading
import traceback
from collections.abc import Callable

from kube.api import Api, Object


class Tasks:
    def __init__(self) -> None:
        self.failures: list[str] = []

    def start(self, work: Callable[[], object]) -> threading.Thread:
        def guarded() -> None:
            try:
                work()
            except Exception:
                self.failures.append(traceback.format_exc())

        thread = threading.Thread(target=guarded, daemon=True)
        thread.start()
        return thread

    def watch(self, api: Api, path: str, on_event: Callable[[str, Object], None]) -> None:
        """Calls `on_event` with the type and the object of each event, on one thread."""

        def follow() -> None:
            for kind, item in api.watch(path):
                on_event(kind, item)
            raise AssertionError(f"the API server ended the watch of {path}")

        self.start(follow)
