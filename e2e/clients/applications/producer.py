"""The main loop of an application's producer, which harness/application.py drives.

Each line of standard input is a JSON array: an operation and its arguments. Each answer is one line
of JSON on standard output. The producers in Ruby and JavaScript follow the same protocol.

    ["submit", N]        true if the library acknowledged job N, false after a connection error
    ["backlog"]          the number of jobs that wait or run
    ["wrong", [N, ...]]  those of the jobs whose acknowledged result is missing or wrong

Any other error ends the producer. The variable REDIS_URL is an application's only address. Its
worker appends the name of each job that it runs to the file that RUNS_FILE names.
"""

import json
import os
import sys
from collections.abc import Callable

import redis

URL = os.environ["REDIS_URL"]
# The test reads all results at its end, which can be hours away with --nightly.
KEEP_SECONDS = 24 * 3600


def name_of(number: int) -> str:
    return f"job-{number:06d}"


def record_run(name: str) -> None:
    with open(os.environ["RUNS_FILE"], "a", encoding="ascii") as runs:
        runs.write(f"{name}\n")


def serve(
    submit: Callable[[int], None],
    wrong: Callable[[list[int]], list[int]],
    backlog: Callable[[], int] = lambda: 0,
    connection_errors: tuple[type[Exception], ...] = (),
) -> None:
    """`connection_errors` are the library's own wrappers of redis-py's ConnectionError."""
    lost: tuple[type[Exception], ...] = (redis.ConnectionError, *connection_errors)

    def try_submit(number: int) -> bool:
        try:
            submit(number)
        except lost as error:
            print(f"{name_of(number)}: {error!r}", file=sys.stderr)
            return False
        return True

    operations: dict[str, Callable[..., object]]
    operations = {"submit": try_submit, "wrong": wrong, "backlog": backlog}
    for line in sys.stdin:
        operation, *arguments = json.loads(line)
        print(json.dumps(operations[operation](*arguments)), flush=True)
