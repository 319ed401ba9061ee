"""How busy the machine is before a run starts."""

import contextlib
import glob
import os
import statistics
import time

_SAMPLES = 20
_PAUSE_SECONDS = 0.01
_SLOWNESS_MAX = 5.0
# From this nice value on, a process gets at most a tenth of a test's share of a core.
_NICE_YIELDS = 10


def cores() -> int:
    return len(os.sched_getaffinity(0))


def runs_niced(stat: bytes) -> bool:
    """True if this line of /proc/PID/stat shows a runnable process that yields to the tests."""
    fields = stat.rpartition(b")")[2].split()
    return fields[0] == b"R" and int(fields[16]) >= _NICE_YIELDS


def _other_niced_processes() -> int:
    count = 0
    for path in set(glob.glob("/proc/[0-9]*/stat")) - {f"/proc/{os.getpid()}/stat"}:
        with contextlib.suppress(OSError), open(path, "rb") as file:
            count += runs_niced(file.read())
    return count


def _competing_threads() -> int:
    time.sleep(_PAUSE_SECONDS)
    with open("/proc/loadavg", encoding="ascii") as file:
        others = int(file.read().split()[3].partition("/")[0]) - 1
    return others - _other_niced_processes() if others else 0


def slowness() -> float:
    """By what factor other work stretches a run that wants all cores.

    The load average would still count a build that has just ended, so this samples the present.
    """
    others = statistics.median(_competing_threads() for _ in range(_SAMPLES))
    return min(_SLOWNESS_MAX, 1 + max(0, others) / (os.cpu_count() or 1))
