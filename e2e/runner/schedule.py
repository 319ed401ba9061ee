"""Runs test classes several at a time, the longest first.

Most classes wait more than they compute, so a core has several places. A class that computes takes
as many places as it keeps busy.
"""

import concurrent.futures
from collections.abc import Callable, Iterator, Mapping
from typing import TypeVar

from runner.costs import Cost

PLACES_PER_CORE = 4
Result = TypeVar("Result")


def places_of(cost: Cost) -> int:
    return max(1, round(PLACES_PER_CORE * cost.cpu / max(cost.wall, 1)))


def cores_beside(name: str, costs: Mapping[str, Cost], places: int) -> float:
    """The most cores that the other classes of a run keep busy while this class runs."""
    others = sum(cost.cpu / max(cost.wall, 1) for other, cost in costs.items() if other != name)
    free_places = max(0, places - places_of(costs[name]))
    return min(others, free_places / PLACES_PER_CORE)


class Schedule:
    """Decides which classes start. It has no clock and no threads."""

    def __init__(self, costs: Mapping[str, Cost], places: int) -> None:
        self._needs = {name: min(places, places_of(cost)) for name, cost in costs.items()}
        self._waiting = sorted(costs, key=lambda name: (-costs[name].wall, name))
        self._free = places

    def start(self) -> list[str]:
        """The classes that start now. None overtakes a longer one that waits for places."""
        started = []
        while self._waiting and self._needs[self._waiting[0]] <= self._free:
            started.append(self._waiting.pop(0))
            self._free -= self._needs[started[-1]]
        return started

    def finish(self, name: str) -> None:
        self._free += self._needs[name]


def run(
    costs: Mapping[str, Cost], places: int, run_class: Callable[[str], Result]
) -> Iterator[tuple[str, Result]]:
    """Calls `run_class` for each class on a thread, and yields the results as they arrive."""
    schedule = Schedule(costs, places)
    with concurrent.futures.ThreadPoolExecutor(places) as pool:
        running = {pool.submit(run_class, name): name for name in schedule.start()}
        while running:
            future = next(concurrent.futures.as_completed(running))
            finished = running.pop(future)
            schedule.finish(finished)
            running |= {pool.submit(run_class, name): name for name in schedule.start()}
            yield finished, future.result()
