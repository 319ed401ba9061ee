"""A child process in a folder of its own, with its output in a file; it dies with the harness."""

import contextlib
import ctypes
import json
import os
import signal
import subprocess
import time
from collections.abc import Iterable
from typing import Any

from harness import NO_METADATA, ends
from harness.waits import PATIENCE, NotYet, wait_until

_PR_SET_PDEATHSIG = 1
_STOP_SECONDS = 2  # A thread that hangs on a disk never stops, and changes nothing either.
_LIBC = ctypes.CDLL("libc.so.6", use_errno=True)


def die_with_parent():
    """For preexec_fn: the kernel kills the child when the thread that started it ends."""
    _LIBC.prctl(_PR_SET_PDEATHSIG, signal.SIGKILL)


def _without_metadata(environment: dict[str, str] | None) -> dict[str, str]:
    return {**(os.environ if environment is None else environment), **NO_METADATA}


def children_of(pid: int) -> list[int]:
    """The children of a process's main thread."""
    with open(f"/proc/{pid}/task/{pid}/children", encoding="ascii") as file:
        return [int(word) for word in file.read().split()]


def memory_of(pid: int) -> int:
    """Bytes of a process and its children. A shared page counts once, an ended process as 0."""
    pids = [pid]
    with contextlib.suppress(OSError):
        pids += children_of(pid)
    total = 0
    for one in pids:
        with contextlib.suppress(OSError), open(f"/proc/{one}/smaps_rollup", "rb") as lines:
            total += sum(int(line.split()[1]) * 1024 for line in lines if line.startswith(b"Pss:"))
    return total


def private_bytes(pid: int) -> int:
    """Resident memory that the process shares with no other."""
    with open(f"/proc/{pid}/smaps_rollup", encoding="ascii") as lines:
        return sum(int(line.split()[1]) * 1024 for line in lines if line.startswith("Private_"))


class Process:
    """A program that runs until stop() or kill(); start() may be called again afterwards.

    Its end is not judged. slotmesh's own programs use the subclasses in harness.watched.
    """

    stop_seconds: float = 15

    def __init__(self, command, folder, log_name="log", environment=None):
        self.command = [str(word) for word in command]
        self.folder = folder
        self.log_path = os.path.join(folder, log_name)
        self._environment = environment
        self._child = None

    @property
    def pid(self):
        return self._child.pid

    def start(self):
        os.makedirs(self.folder, exist_ok=True)
        with open(self.log_path, "ab") as log:
            self._child = subprocess.Popen(
                self.command,
                cwd=self.folder,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=subprocess.STDOUT,
                env=_without_metadata(self._environment),
                preexec_fn=die_with_parent,
            )

    def is_running(self):
        return self._child is not None and self._child.poll() is None

    def exit_code(self):
        """Its exit code (negative: the signal), None while it runs."""
        return None if self._child is None else self._child.poll()

    def wait(self, seconds: float) -> int:
        """Returns the exit code. `seconds` is what an idle machine needs at most."""
        return self._child.wait(seconds * PATIENCE)

    def stop(self):
        """SIGTERM, and SIGKILL if that does not end it in time. The exit code."""
        if self._child is None:
            return None
        if self.is_running():
            self.resume()
            self._terminate()
        return self._child.wait()

    def _terminate(self) -> None:
        self._child.terminate()
        try:
            self._child.wait(self.stop_seconds)
        except subprocess.TimeoutExpired:
            self._child.kill()

    def kill(self):
        """kill -9: no chance to say goodbye."""
        self._child.kill()
        self._child.wait()

    def pause(self):
        """Returns once all threads have stopped, so that the process's files no longer change."""
        self._child.send_signal(signal.SIGSTOP)
        deadline = time.monotonic() + _STOP_SECONDS
        # The kernel reports a stop only after the last thread's. WNOWAIT leaves an exit to Popen.
        events = os.WSTOPPED | os.WEXITED | os.WNOWAIT | os.WNOHANG
        with contextlib.suppress(ChildProcessError):
            while not os.waitid(os.P_PID, self._child.pid, events) and time.monotonic() < deadline:
                time.sleep(0.001)

    def resume(self):
        self._child.send_signal(signal.SIGCONT)

    def log(self):
        try:
            with open(self.log_path, encoding="utf-8", errors="replace") as file:
                return file.read()
        except OSError:
            return ""

    def wait_ready(self, condition, seconds, what):
        """Like wait_until, but gives up at once (with the log's end) if the process is gone."""

        def ready_or_dead():
            return not self.is_running() or condition()

        wait_until(ready_or_dead, seconds, what)
        if not self.is_running():
            ended = f"{self.command[0]} ended ({self.exit_code()}) before {what}"
            raise AssertionError(f"{ended}:\n{self.log()[-2000:]}")


def complete(command: Iterable[object], **options: Any) -> subprocess.CompletedProcess[str]:
    """subprocess.run in text mode. A crash of the server or the tool fails the test."""
    words = [str(word) for word in command]
    options["env"] = _without_metadata(options.get("env"))
    done = subprocess.run(words, text=True, check=False, preexec_fn=die_with_parent, **options)
    ends.judge_command(words, done.returncode, (done.stdout or "") + (done.stderr or ""))
    return done


class CommandFailed(NotYet):
    """A program has refused or failed. A wait retries after this, as after an error reply."""


def check_exit(command: object, code: int, output: str, expected: int = 0) -> None:
    """Raises CommandFailed unless the command has ended with the expected code."""
    if code != expected:
        raise CommandFailed(f"{command} gave {code}:\n{output}")


def run(command, timeout=120, check=True, stdin=None, folder=None):
    """Runs a program to its end; its output, standard error in it. Raises with it on failure."""
    words = [str(word) for word in command]
    done = complete(
        words,
        input=stdin,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        timeout=timeout * PATIENCE,
        cwd=folder,
    )
    if check:
        check_exit(" ".join(words), done.returncode, done.stdout)
    return done.stdout


def json_in(output: str) -> Any:
    """The object in the tool's output. Warnings may precede it, and an error's text may follow."""
    return json.JSONDecoder().raw_decode(output[output.index("{"):])[0]


def result_in(output: str) -> Any:
    """Like json_in, but raises CommandFailed if the tool has printed an error or no object.

    The exit code cannot show that for `check`, which also exits with 1 if it has findings.
    """
    if "{" not in output or "error" in (result := json_in(output)):
        raise CommandFailed(output)
    return result


def attempt(
    *words: object, timeout: float = 120, environment: dict[str, str] | None = None
) -> tuple[int, str]:
    """Runs a program that may fail. Returns its exit code and both of its outputs."""
    done = complete(
        words,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        timeout=timeout,
        env=environment,
    )
    return done.returncode, done.stdout
