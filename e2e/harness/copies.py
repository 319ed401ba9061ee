"""Running slotmesh import, export and compare, and writing to their sources."""

import contextlib
import tempfile
import threading
from collections.abc import Iterator

from harness.node import Node
from harness.settings import Settings
from harness.watched import ToolProcess

COPY_SECONDS = 30
READY = "ready for the switch"
RESUME = ("--mirror", "--accept-data-loss")


class RunningCopy(ToolProcess):
    """The tool with these arguments. It starts at once, and stop() acts as Ctrl-C."""

    def __init__(self, settings: Settings, folder: str, *words: object) -> None:
        super().__init__([settings.cli_binary, *words], tempfile.mkdtemp(dir=folder))
        self.start()

    def await_text(self, text: str, seconds: float = COPY_SECONDS) -> None:
        self.wait_ready(lambda: text in self.log(), seconds, f"the tool says {text!r}")


@contextlib.contextmanager
def writing(node: Node, *command: object, pause: float = 0.002) -> Iterator[None]:
    """Repeats the command on another thread."""
    done = threading.Event()

    def write() -> None:
        with node.connect() as connection:
            while not done.wait(pause):
                connection.call(*command)

    thread = threading.Thread(target=write)
    thread.start()
    try:
        yield
    finally:
        done.set()
        thread.join()


def fill_sorted_set(node: Node, key: str, members: int) -> None:
    node.call("EVAL", "for i = 1, ARGV[1] do redis.call('ZADD', KEYS[1], i, 'member:' .. i) end",
              1, key, members)


def dump_seconds(node: Node) -> float:
    """The time that the server has spent in DUMP."""
    statistics = node.info("commandstats").get("cmdstat_dump", "usec=0")
    return int(dict(pair.split("=") for pair in statistics.split(","))["usec"]) / 1e6
