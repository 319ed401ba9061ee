"""What each test class costs. `e2e/run --record` keeps the table in costs.txt."""

import dataclasses
import os
from collections.abc import Iterable, Mapping

PATH = os.path.join(os.path.dirname(os.path.realpath(__file__)), "costs.txt")
_HEADING = "# Wall and CPU seconds of each class, from `e2e/run --record` on two cores.\n"


@dataclasses.dataclass(frozen=True)
class Cost:
    """In seconds. `cpu` includes all processes that the class has waited for."""

    wall: float
    cpu: float


# A class without a record starts early, and counts as one that computes half of the time.
UNKNOWN = Cost(wall=60, cpu=30)
# Wall minutes of the classes whose random cases make them much longer with --nightly.
NIGHTLY_MINUTES = {
    "test_fault_search.SeededEvenTest": 100,
    "test_fault_search.SeededOddTest": 100,
    "test_faults.NetworkFaultTest": 70,
    "test_faults.ProcessFaultTest": 60,
    "test_import_search.ImportSearchTest": 40,
    "test_differential.DifferentialTest": 30,
    "test_single_port_differential.MovingDifferentialTest": 30,
    **{f"test_operator_search.Seeded{part}Test": 30 for part in range(4)},
    "test_applications.ApplicationTest": 25,
    "test_single_port_differential.SinglePortDifferentialTest": 20,
    "test_journal_search.SeededDatabasesTest": 15,
    "test_journal_search.SeededSlotsTest": 15,
    "test_time_series.DisturbedTest": 15,
    "test_kill.KillTest": 10,
}


def read(path: str = PATH) -> dict[str, Cost]:
    with open(path, encoding="utf-8") as file:
        rows = [line.split() for line in file if not line.startswith("#")]
    return {name: Cost(float(wall), float(cpu)) for wall, cpu, name in rows}


def nightly(recorded: Mapping[str, Cost]) -> dict[str, Cost]:
    """The costs with --nightly. A longer class keeps its share of CPU time."""
    result = dict(recorded)
    for name, minutes in NIGHTLY_MINUTES.items():
        wall = minutes * 60
        result[name] = Cost(wall, wall * recorded[name].cpu / recorded[name].wall)
    return result


def record(measured: Mapping[str, Cost], classes: Iterable[str], path: str = PATH) -> None:
    """Rewrites the table for `classes`. A class that was not measured keeps its row."""
    known = read(path) | dict(measured)
    with open(path, "w", encoding="utf-8") as file:
        file.write(_HEADING)
        file.writelines(_row(name, known[name]) + "\n" for name in sorted(classes) if name in known)


def slowest(measured: Mapping[str, Cost], count: int) -> str:
    """A table for people."""
    names = sorted(measured, key=lambda name: -measured[name].wall)[:count]
    rows = [f"{'wall':>6} {'CPU':>6}  the slowest classes, in seconds"]
    return "\n".join(rows + [_row(name, measured[name]) for name in names])


def _row(name: str, cost: Cost) -> str:
    return f"{cost.wall:6.1f} {cost.cpu:6.1f}  {name}"
