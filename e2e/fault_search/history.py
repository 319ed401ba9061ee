"""What the client of one shard was told, and what follows from that. Times are monotonic."""

import dataclasses
import itertools


@dataclasses.dataclass(frozen=True)
class Write:
    """An acknowledged write. Each has a key of its own."""

    key: str
    time: float
    address: str  # Of the node that acknowledged it.


class History:
    """One thread may append while others read."""

    def __init__(self) -> None:
        self.writes: list[Write] = []
        self.refusals: list[tuple[float, str]] = []  # Errors from the node that acknowledged last.
        self.last_failure = ""

    def _around(self, begin: float, end: float) -> list[Write]:
        """The writes of this period, after the last one before it. REQUIRES: that one exists."""
        writes = [write for write in self.writes if write.time <= end]
        before = sum(write.time <= begin for write in writes)
        return writes[before - 1 :]

    def longest_silence(self, begin: float, end: float) -> float:
        """The longest time without a write that overlaps the period, counted until `end`."""
        times = [write.time for write in self._around(begin, end)] + [end]
        return max(later - earlier for earlier, later in itertools.pairwise(times))

    def is_silent(self, begin: float, end: float) -> bool:
        return not any(begin <= write.time <= end for write in self.writes)

    def primaries(self, begin: float, end: float) -> list[str]:
        """The addresses that acknowledged writes, one for each turn."""
        addresses = (write.address for write in self._around(begin, end))
        return [address for address, _ in itertools.groupby(addresses)]

    def keys_until(self, end: float) -> set[str]:
        return {write.key for write in self.writes if write.time <= end}

    def keys_of_last_primary(self, begin: float) -> set[str]:
        """The keys since `begin` of the current turn, which no failover can have discarded."""
        writes = self.writes[::-1]
        turn = itertools.takewhile(lambda write: write.address == writes[0].address, writes)
        return {write.key for write in turn if write.time >= begin}
