"""The threads of a process, as /proc shows them."""

import contextlib
import dataclasses
import os
from pathlib import Path


@dataclasses.dataclass(frozen=True)
class Thread:
    id: int
    name: str
    cpu_ns: int  # User and system time.
    runs: int  # How often the scheduler has put the thread on a core.

    @property
    def is_io(self) -> bool:
        """slotmesh, Valkey and Redis all name their I/O threads io_thd_1, io_thd_2 and so on."""
        return self.name.startswith("io_thd_")


def threads_of(pid: int) -> list[Thread]:
    """The threads by id. A thread that ends during the call may be missing.

    The main thread has the id `pid`. It need not be the first, because ids wrap at pid_max.
    """
    threads = []
    for task in sorted(map(int, os.listdir(f"/proc/{pid}/task"))):
        folder = Path(f"/proc/{pid}/task/{task}")
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            cpu_ns, _, runs = map(int, (folder / "schedstat").read_text().split())
            threads.append(Thread(task, (folder / "comm").read_text().strip(), cpu_ns, runs))
    return threads


def io_threads(pid: int) -> list[Thread]:
    return [thread for thread in threads_of(pid) if thread.is_io]
