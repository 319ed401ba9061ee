"""Which stage of ./test runs each test class. e2e/stages.txt is the table."""

from collections.abc import Collection, Mapping
from pathlib import Path

PATH = Path(__file__).parent.parent / "stages.txt"
CORE = "core"
ORDINARY = (CORE, "faults", "deploy", "upgrade")
# A test of the other stages takes up to an hour, so it runs only on request.
NAMES = (*ORDINARY, "platforms", "soak")
# unittest puts this class in the place of a module that it cannot import.
_IMPORT_FAILURE = "unittest.loader._FailedTest"


def read(path: Path = PATH) -> dict[str, str]:
    """The stage of each listed module and class. Raises ValueError for an invalid row."""
    table: dict[str, str] = {}
    for line in path.read_text(encoding="utf-8").splitlines():
        match line.partition("#")[0].split():
            case []:
                pass
            case [stage, name] if stage in NAMES and name not in table:
                table[name] = stage
            case _:
                raise ValueError(f"{path}: expected a stage and a test without another row: {line}")
    return table


def stage_of(name: str, table: Mapping[str, str]) -> str:
    """`name` has the form "test_module.Class"."""
    return table.get(name, table.get(name.partition(".")[0], CORE))


def select(
    tests: Mapping[str, list[str]], wanted: Collection[str], table: Mapping[str, str]
) -> dict[str, list[str]]:
    """The classes of the wanted stages. A module that cannot be imported fails in every stage."""
    return {
        name: methods
        for name, methods in tests.items()
        if name == _IMPORT_FAILURE or stage_of(name, table) in wanted
    }
