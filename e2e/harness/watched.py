"""Processes of the server and the tool. harness.ends records each end that no test declared."""

import contextlib
import glob
import signal
import subprocess
import threading

from harness import ends
from harness.process import Process

_REPORT_SECONDS = 10
_lock = threading.RLock()
_unjudged: list["WatchedProcess"] = []


class WatchedProcess(Process):
    """stop() and kill() declare the end that they cause. No declaration survives start()."""

    _own_codes: tuple[int, ...] = ()  # The program may exit with these at any time.
    _code_after_sigterm: int

    def start(self) -> None:
        self.judge()
        self._expected_codes = set(self._own_codes)
        self._crash_expected = False
        ends.scan_log(self.log_path)  # Notices a truncated or deleted log before it grows again.
        super().start()
        with _lock:
            _unjudged.append(self)

    def expect_exit(self, code: int) -> None:
        """Declares that the process may end with this code. A negative code is a signal."""
        self._expected_codes.add(code)

    def expect_crash_report(self) -> None:
        """Declares reports of the process or of its forked children, until the test ends."""
        self._crash_expected = True

    def stop(self) -> int | None:
        code = super().stop()
        self.judge()
        return code

    def kill(self) -> None:
        if self.is_running():
            self.expect_exit(-signal.SIGKILL)
        super().kill()
        self.judge()

    def judge(self) -> None:
        """Records new reports in the logs, and an undeclared end. Each is recorded once."""
        with _lock:
            if self not in _unjudged:
                return
            code = self.exit_code()
            if code is not None:
                _unjudged.remove(self)
                if code not in self._expected_codes:
                    self._record(f"ended with {ends.describe(code)}")
            for path in (self.log_path, *glob.glob(f"{glob.escape(str(self.folder))}/*.log")):
                ends.scan_log(path, self._crash_expected)

    def _record(self, what: str) -> None:
        ends.record(f"{' '.join(self.command)}\n{what}. Its output ends:\n{self.log()[-2000:]}")

    def _terminate(self) -> None:
        self.expect_exit(self._code_after_sigterm)
        self._child.terminate()
        try:
            self.wait(self.stop_seconds)
        except subprocess.TimeoutExpired as timeout:
            self._record(f"still runs {timeout.timeout:.0f} s after SIGTERM")
            # A node's crash report shows where it hangs.
            self.expect_exit(-signal.SIGABRT)
            self._child.send_signal(signal.SIGABRT)
            with contextlib.suppress(subprocess.TimeoutExpired):
                self._child.wait(_REPORT_SECONDS)
            self.kill()


class NodeProcess(WatchedProcess):
    """The server runs until it is stopped, and then exits with 0."""

    _code_after_sigterm = 0


class ToolProcess(WatchedProcess):
    """The tool's exit codes are results, which the test checks. Few commands handle SIGTERM."""

    _own_codes = (0, 1, 2, 3, 4)
    _code_after_sigterm = -signal.SIGTERM


def check(folder: str) -> None:
    """Ends a test. Raises AssertionError for any undeclared end, or report below `folder`."""
    with _lock:
        for process in list(_unjudged):
            process.judge()
            process._crash_expected = False
    ends.scan_folder(folder)
    ends.raise_recorded()


def stop_all() -> None:
    """Stops the processes that nobody has released, so that their shutdown is judged too."""
    for process in list(_unjudged):
        process.stop()
