"""The choices, their combinations, and the large cases that have names."""

import dataclasses
import re
from typing import Any

from benchmark.pressure.pairwise import covering

DIMENSIONS = {
    "event": ("none", "save", "rewrite", "full-sync", "slow-replica", "frozen-replica",
              "atomic-move", "key-move", "backup", "failover"),
    "hot": ("none", "hash", "set", "zset", "list", "stream"),
    "values": ("tiny", "4kB", "1MB"),
    "content": ("random", "compressible"),
    "memory": ("free", "evicting", "refusing"),
    "load": ("half", "full"),
    "requests": ("shallow", "deep", "slow"),
    "threads": ("1", "2"),
    "tls": ("no", "yes"),
    "safety": ("async", "synced"),
}
_VALUE_BYTES = {"tiny": 32, "100B": 100, "4kB": 4000, "1MB": 1_000_000}
_KEYS = {"tiny": 1_000_000, "4kB": 50_000, "1MB": 200}
_HOT_ELEMENTS = 2_000_000


@dataclasses.dataclass(frozen=True)
class Case:
    name: str
    event: str
    values: str
    hot: str = "none"
    content: str = "random"
    memory: str = "free"
    load: str = "half"
    requests: str = "shallow"
    threads: str = "1"
    tls: str = "no"
    safety: str = "async"
    scale: float = 1
    # If set, the keys at scale 1. To save memory, the case has no replica and one server at a time.
    large_keys: int = 0
    fixed_tail_goal: bool = False  # Valkey's p99.9 does not excuse a longer one than the goal.
    peer: str = "Valkey"  # Its name in benchmark.contenders.
    needs_module: bool = False  # The peer has the hot key's type only with a module.

    @property
    def keys(self) -> int:
        return max(1, round((self.large_keys or _KEYS[self.values]) * self.scale))

    @property
    def adds_keys(self) -> bool:
        """A cache gets new keys and evicts all the time, unless a move frees its memory.

        During a report it gets none, so that each eviction is the report's fault.
        """
        return self.memory == "evicting" and not self.event.endswith(("move", "report"))

    @property
    def value_bytes(self) -> int:
        return _VALUE_BYTES[self.values]

    @property
    def hot_elements(self) -> int:
        return max(1, round(_HOT_ELEMENTS * self.scale))


_LARGE = (
    Case("8gb", "save", "4kB", large_keys=2_000_000),
    Case("5m-keys-save", "save", "100B", large_keys=5_000_000, fixed_tail_goal=True),
    Case("5m-keys-backup", "backup", "100B", large_keys=5_000_000, fixed_tail_goal=True),
    # The same fields, as one hash and as many. The second shows what a snapshot would cost if it
    # saved only the changed part of a big value, instead of forking.
    Case("hash-whole", "save", "100B", hot="hash", large_keys=1_000_000),
    Case("hash-in-parts", "save", "100B", hot="hashes", large_keys=1_000_000),
    # Valkey has no search. It shows what the same keys and writes cost without an index.
    *(Case(f"report-{memory}", "report", "100B", hot="documents", memory=memory,
           large_keys=1_000_000) for memory in ("evicting", "refusing")),
    # Valkey lacks these types.
    Case("hot-array", "save", "100B", hot="array", large_keys=1_000_000, peer="Redis"),
    Case("hot-vectors", "save", "100B", hot="vectors", large_keys=1_000_000, peer="Redis"),
    *(Case(f"hot-{hot}", "save", "100B", hot=hot, large_keys=1_000_000, peer="Redis",
           needs_module=True) for hot in ("json", "bloom")),
)


def select(pattern: str, seed: int, scale: float) -> list[Case]:
    """The combinations whose names contain `pattern`, and the large cases that begin with it."""
    cases = []
    for number, row in enumerate(covering(DIMENSIONS, seed), 1):
        name = f"#{number:02} " + " ".join(map("=".join, row.items()))
        choices: dict[str, Any] = row
        if re.search(pattern, name):
            cases.append(Case(name, **choices))
    cases += [case for case in _LARGE if pattern and re.match(pattern, case.name)]
    return [dataclasses.replace(case, scale=scale) for case in cases]
