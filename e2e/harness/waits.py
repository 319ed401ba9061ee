"""Waiting for something to become true, with a deadline and a message; never for time to pass."""

import errno
import http.client
import os
import ssl
import subprocess
import time
import urllib.error
from pathlib import Path

from harness import load
from harness.resp import RespError

# The factor by which other work on the machine slows a run down. Node timeouts are longer by that,
# or nodes would take each other for dead. One process measures it, and its children inherit it.
# e2e/run adds the load of the classes that it runs at the same time.
SLOWNESS = float(os.environ.get("SLOTMESH_E2E_SLOWNESS") or load.slowness())
os.environ["SLOTMESH_E2E_SLOWNESS"] = str(SLOWNESS)
# Limits are against hanging alone, and far above what is needed.
PATIENCE = 6 * SLOWNESS


class Timeout(AssertionError):
    """What was waited for did not happen; the message says what it was and what was seen last."""


class NotYet(AssertionError):
    """The state that the caller needs is not there. Outside a wait, this fails the test."""


# A server that starts, stops or fails over causes these. A RespError is its error reply.
_TEMPORARY_ERRORS = (
    NotYet, RespError, ConnectionError, TimeoutError, subprocess.TimeoutExpired, ssl.SSLError,
    urllib.error.URLError, http.client.HTTPException,
)
# Connection errors for which Python has no subclass of OSError.
_TEMPORARY_ERRNOS = (errno.EHOSTUNREACH, errno.ENETUNREACH, errno.ENOTCONN)


def _is_temporary(error: Exception) -> bool:
    if isinstance(error, _TEMPORARY_ERRORS):
        return True
    return isinstance(error, OSError) and error.errno in _TEMPORARY_ERRNOS


def retry_unless(holds: object, seen: object) -> None:
    """Like assert, for what must hold in the end. If the wait times out, it shows `seen`."""
    if not holds:
        raise NotYet(seen)


def text_if_present(path: str | Path) -> str:
    """The text of a file that another process writes. Empty until that process creates it."""
    try:
        return Path(path).read_text(encoding="utf-8", errors="replace")
    except FileNotFoundError:
        return ""


def wait_until(condition, seconds, what, pause=0.01):
    """The first true result of condition(). `seconds`: what an idle machine needs at most.

    It retries after a connection error, a timeout, an error reply and NotYet, and shows the last
    of them if the time runs out. Any other exception ends the wait, also a failed assertion.
    """
    seconds *= PATIENCE
    deadline = time.monotonic() + seconds
    while True:
        last = None
        try:
            result = condition()
            if result:
                return result
        except Exception as error:
            if not _is_temporary(error):
                raise
            last = error
        if time.monotonic() > deadline:
            seen = f" ({last!r})" if last else ""
            raise Timeout(f"after {seconds:g} s still not: {what}{seen}")
        time.sleep(pause)
        pause = min(pause * 1.5, 0.2)


def node_timeout(milliseconds):
    """A directive's value: so many on an idle machine."""
    return str(int(milliseconds * SLOWNESS))
