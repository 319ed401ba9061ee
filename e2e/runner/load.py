"""How busy the machine is before a run starts."""

import os
import statistics
import time

_SAMPLES = 20
_PAUSE_SECONDS = 0.01
_SLOWNESS_MAX = 5.0


def cores() -> int:
    return len(os.sched_getaffinity(0))


def _other_runnable_threads() -> int:
    time.sleep(_PAUSE_SECONDS)
    with open("/proc/loadavg", encoding="ascii") as file:
        return int(file.read().split()[3].partition("/")[0]) - 1


def slowness() -> float:
    """By what factor other work stretches a run that wants all cores.

    The load average would still count a build that has just ended, so this samples the present.
    """
    others = statistics.median(_other_runnable_threads() for _ in range(_SAMPLES))
    return min(_SLOWNESS_MAX, 1 + max(0, others) / (os.cpu_count() or 1))
