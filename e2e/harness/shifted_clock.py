"""A wall clock for one node that a test can set while the node runs (shifted_clock.c)."""

import os
import struct

from harness.preloads import build_preload


class ShiftedClock:
    """Keeps its files in `folder`. Start the node with `environment`."""

    def __init__(self, folder: str) -> None:
        os.makedirs(folder, exist_ok=True)
        self.file = os.path.join(folder, "clock")
        with open(self.file, "wb") as file:
            file.write(struct.pack("q", 0))
        library = build_preload("shifted_clock", folder)
        self.environment = dict(os.environ, LD_PRELOAD=library, SHIFTED_CLOCK=self.file)

    def shift(self, seconds: int) -> None:
        """Sets how far the clock is ahead of the machine's."""
        with open(self.file, "r+b") as file:
            file.write(struct.pack("q", seconds))
