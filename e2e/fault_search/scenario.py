"""What one run does to a cluster. These are plain values, so a run can print and repeat them.

Each shard has a primary and one replica. "p2" and "r2" name those of shard 2, by their roles before
the first fault. The ledger's leader is in shard 0.
"""

import dataclasses
import enum

Member = str


def primaries(shards: int) -> list[Member]:
    return [f"p{shard}" for shard in range(shards)]


def replicas(shards: int) -> list[Member]:
    return [f"r{shard}" for shard in range(shards)]


def is_replica(member: Member) -> bool:
    return member.startswith("r")


class Port(enum.Enum):
    ALL = "all ports"
    CLIENT = "the client port"
    BUS = "the bus port"


@dataclasses.dataclass(frozen=True)
class Cut:
    """The network drops what the first member of each link sends to the second one's `port`."""

    links: tuple[tuple[Member, Member], ...]
    port: Port = Port.ALL

    @property
    def members(self) -> tuple[Member, ...]:
        return tuple(sorted({member for link in self.links for member in link}))

    def __str__(self) -> str:
        return f"cut {' '.join('>'.join(link) for link in self.links)} at {self.port.value}"


class Mishap(enum.Enum):
    KILLED = "killed"
    STOPPED = "stopped by SIGSTOP"
    COPIED = "copied to another host"
    ROLLED_BACK = "restarted from an older folder"
    WRONG_SECRET = "restarted with a wrong secret"
    WRONG_CERTIFICATE = "restarted with a certificate of another authority"
    IN_SCRIPT = "in an endless script"
    PAUSED = "paused for writes"
    AT_MAXCLIENTS = "at maxclients"
    AT_MAXMEMORY = "at maxmemory"
    SLOW_DISK = "on a slow disk"
    HANGING_DISK = "on a hanging disk"
    FULL_DISK = "on a full disk"
    STARVED = "starved of processor time"


DISK_MISHAPS = (Mishap.SLOW_DISK, Mishap.HANGING_DISK, Mishap.FULL_DISK)
PRESSURES = (*DISK_MISHAPS, Mishap.STARVED)


@dataclasses.dataclass(frozen=True)
class NodeFault:
    """The same mishap befalls all `members` at once."""

    mishap: Mishap
    members: tuple[Member, ...]

    def __str__(self) -> str:
        return f"{' '.join(self.members)} {self.mishap.value}"


Fault = Cut | NodeFault


@dataclasses.dataclass(frozen=True)
class Scenario:
    faults: tuple[Fault, ...]
    shards: int = 3
    synced: bool = True  # Whether `write-safety` is `synced`.
    delay: int = 0  # Node timeouts between two faults.
    # The member whose advice the operator prefers while the faults last. None: the operator waits.
    adviser: Member | None = None
    appendfsync: str | None = "everysec"  # None: the nodes store no keys on their disks.
    moves: bool = False  # Whether a member that is rolled back restarts at another port.

    def struck_by(self, *mishaps: Mishap) -> list[Member]:
        faults = [fault for fault in self.faults if isinstance(fault, NodeFault)]
        return [member for fault in faults if fault.mishap in mishaps for member in fault.members]

    def __str__(self) -> str:
        then = f", and {self.delay} node timeouts later " if self.delay else ", and "
        advice = f"; the operator asks {self.adviser}" if self.adviser else ""
        safety = "synced" if self.synced else "async"
        files = f"appendfsync {self.appendfsync}" if self.appendfsync else "no persistence"
        cluster = f"{self.shards} shards, {safety}, {files}"
        place = " at another port" if self.moves else ""
        return f"{cluster}: {then.join(map(str, self.faults))}{place}{advice}"
