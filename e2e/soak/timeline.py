"""When each change of the soak test ran."""

import collections
import contextlib
import dataclasses
import math
import time
from collections.abc import Iterator
from pathlib import Path

from harness.backups import moment_text


@dataclasses.dataclass
class Span:
    name: str
    begin: float  # Unix time.
    end: float = math.inf


class Timeline:
    """Any thread may use it. Its file helps to read the nodes' logs after a failure."""

    def __init__(self, file: Path) -> None:
        self._file = file
        self._spans: list[Span] = []

    def note(self, text: str) -> None:
        with self._file.open("a") as file:
            file.write(f"{moment_text(time.time())} {text}\n")

    @contextlib.contextmanager
    def span(self, name: str, subject: object = "") -> Iterator[Span]:
        span = Span(name, time.time())
        self._spans.append(span)
        self.note(f"begin: {name} {subject}")
        yield span
        span.end = time.time()
        self.note(f"end: {span.name}")

    def between(self, first: float, last: float, names: tuple[str, ...]) -> list[Span]:
        return [span for span in self._spans
                if span.name in names and span.begin <= last and first <= span.end]

    def counts(self) -> collections.Counter[str]:
        return collections.Counter(span.name for span in self._spans)
