"""Decides whether the use of a resource stays level."""

import dataclasses
import statistics

# A resource may grow by this factor. Files come and go with each rewrite, base and full sync.
_TOLERANCES = {"resident MB": 1.15, "descriptors": 1.15, "threads": 1.15}
_TOLERANCE_OF_FILES = 1.3


@dataclasses.dataclass(frozen=True)
class Level:
    """The medians of the first and the last third of the samples. They ignore passing peaks."""

    name: str
    early: float
    late: float

    @property
    def grows(self) -> bool:
        return self.late > self.early * _TOLERANCES.get(self.name, _TOLERANCE_OF_FILES)

    def __str__(self) -> str:
        return f"{self.name}: {self.early:.0f}, then {self.late:.0f}"


def levels_of(samples: list[dict[str, float]]) -> list[Level]:
    """REQUIRES: three samples or more, in the order of time."""
    third = len(samples) // 3
    return [Level(name, statistics.median(sample[name] for sample in samples[:third]),
                  statistics.median(sample[name] for sample in samples[-third:]))
            for name in samples[0]]
