"""Waiting for something to become true, with a deadline and a message; never for time to pass."""

import os
import time

from harness import load

# The factor by which other work on the machine slows a run down. Node timeouts are longer by that,
# or nodes would take each other for dead. One process measures it, and its children inherit it.
SLOWNESS = float(os.environ.get("SLOTMESH_E2E_SLOWNESS") or load.slowness())
os.environ["SLOTMESH_E2E_SLOWNESS"] = str(SLOWNESS)
# Limits are against hanging alone, and far above what is needed.
PATIENCE = 6 * SLOWNESS


class Timeout(AssertionError):
    """What was waited for did not happen; the message says what it was and what was seen last."""


def wait_until(condition, seconds, what, pause=0.01):
    """The first true result of condition(). An exception counts as not yet; the last is shown.

    `seconds`: what an idle machine needs at most.
    """
    seconds *= PATIENCE
    deadline = time.monotonic() + seconds
    while True:
        last = None
        try:
            result = condition()
            if result:
                return result
        except Exception as error:  # pylint: disable=broad-except
            last = error
        if time.monotonic() > deadline:
            seen = f" ({last!r})" if last else ""
            raise Timeout(f"after {seconds:g} s still not: {what}{seen}")
        time.sleep(pause)
        pause = min(pause * 1.5, 0.2)


def node_timeout(milliseconds):
    """A directive's value: so many on an idle machine."""
    return str(int(milliseconds * SLOWNESS))
