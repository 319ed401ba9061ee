"""The processors that slotmesh is packaged for, and the names that different tools give them."""

import dataclasses
import platform
from pathlib import Path


@dataclasses.dataclass(frozen=True)
class Architecture:
    name: str  # As `uname -m` prints it.
    debian: str  # Container images use this name too.
    loader: Path

    @property
    def triplet(self) -> str:
        return f"{self.name}-linux-gnu"

    @property
    def foreign(self) -> bool:
        """True if this machine needs an emulator to run the programs."""
        return self.name != platform.machine()

    @property
    def emulator(self) -> tuple[str, ...]:
        """The words that must precede a program's command line on this machine."""
        return (f"qemu-{self.name}",) if self.foreign else ()


# The keys are the values of e_machine in an ELF header.
_BY_MACHINE = {
    62: Architecture("x86_64", "amd64", Path("/lib64/ld-linux-x86-64.so.2")),
    183: Architecture("aarch64", "arm64", Path("/lib/ld-linux-aarch64.so.1")),
}


def architecture_of(program: Path) -> Architecture | None:
    """None unless `program` is an ELF file for a supported processor."""
    with program.open("rb") as file:
        header = file.read(20)
    if not header.startswith(b"\x7fELF"):
        return None
    return _BY_MACHINE.get(int.from_bytes(header[18:], "little"))
