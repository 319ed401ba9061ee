"""The shell of a reader who follows a page of the manual, with ports and folders of its own.

All methods take text as a page has it. Variables and the working directory last from one command to
the next. A daemon must write a file `*.pid`, by which the terminal ends it.
"""

import contextlib
import doctest
import os
import re
import signal
from pathlib import Path

from harness import transcripts
from harness.ports import lease_ports
from harness.process import CommandFailed, attempt
from harness.settings import ROOT, Settings
from harness.transcripts import Step
from harness.waits import PATIENCE, Timeout, node_timeout, wait_until

# The cluster of ./up, a second cluster, and a standalone server. Each cluster can grow by two.
_PORT_RANGES = (range(7000, 7008), range(7100, 7108), range(6379, 6380))
# The bus, the single port and HTTP add multiples of 10000 to a client port.
_PORT = re.compile(r"\b([123]?)(\d{4})\b")
_FOLDER = re.compile(r"(?<![\w.~}/])/(?:tmp|var|mnt|srv|etc)\b")
# The functions map the programs' default ports. redis-cli prints as in a terminal, unless the
# command redirects its output. bash expands `!` as in a terminal too.
_PRELUDE = """
redis-cli() {
  if [[ /dev/stdout -ef /proc/$$/fd/2 ]]; then set -- --no-raw "$@"; fi
  command redis-cli -p 6379 "$@"
}
slotmesh() {
  if [[ $* == 'dev up'* && $* != *--port* ]]; then set -- "$@" --port 7000; fi
  command slotmesh "$@"
}
cd
source ~/.state
trap '{ export -p; printf "cd %q" "$PWD"; } >~/.state' EXIT
set -a -o history -o histexpand
"""
# A reader is slower than the cluster, so a command that changes nothing is repeated until it
# prints what the page shows. So is one that the cluster was not ready for.
_READS = re.compile(
    r"(curl|cat|grep|ls|tail) "
    r"|slotmesh (check|status|nodes|slots|events|logs|top|load|keys|slowlog|clients|modules"
    r"|\w+ (list|get|show|status))\b"
    r"|(redis-cli|slotmesh call) [^|]*\b(get|list|ping|info|role|dbsize)\b",
    re.IGNORECASE,
)
_NOT_READY = re.compile(
    r"\(error\) (CLUSTERDOWN|LOADING|NOREPLICAS|TRYAGAIN)|Could not connect"
    # A slow run has a node timeout above the 7 seconds that recover-quorum waits.
    r"|.*within the node timeout(, but does not answer)?: try again$",
    re.DOTALL,
)


class Terminal(contextlib.ExitStack):
    """Closing it kills its daemons, and runs the callbacks that a fixture has added."""

    settle_seconds: float = 8

    def __init__(self, settings: Settings, folder: str) -> None:
        super().__init__()
        self.home = Path(folder).resolve()
        self.ports: dict[int, int] = {}  # The real port for each client port of a page.
        for ports in _PORT_RANGES:
            for port, lease in zip(ports, lease_ports(len(ports)), strict=True):
                self.ports[port] = lease.port
                self.callback(lease.release)
        self.callback(self._kill_daemons)
        programs = self.home / ".bin"
        programs.mkdir(parents=True)
        (programs / "slotmesh").symlink_to(os.path.abspath(settings.cli_binary))
        (programs / "slotmesh-node").symlink_to(os.path.abspath(settings.node_binary))
        (self.home / "tmp").mkdir()
        (self.home / ".state").touch()
        self.environment = {
            "PATH": f"{programs}:{os.environ['PATH']}",
            "HOME": str(self.home),
            "SOURCES": ROOT,
            "SLOTMESH_NODE": f"127.0.0.1:{self.ports[7000]}",
        }
        self.replacements: dict[str, str] = {}  # Further texts of a page, and their real values.
        self._python_names: dict[str, object] = {}

    def localised(self, text: str) -> str:
        text = _PORT.sub(lambda port: f"{port[1]}{self.ports.get(int(port[2]), port[2])}", text)
        text = _FOLDER.sub(lambda folder: f"{self.home}{folder[0]}", text)
        for shown, real in self.replacements.items():
            text = text.replace(shown, real)
        return text

    def up(self, *directives: str) -> None:
        """Starts the cluster of ./up, and waits until its replicas have their copies."""
        timing = (f"cluster-node-timeout {node_timeout(3000)}", "repl-diskless-sync-delay 0")
        options = " ".join(f"--server-arg='--{line}'" for line in timing + directives)
        self.run(f"slotmesh dev up --replicas 1 {options}")
        self.expect("slotmesh check", "ok: ... nothing wrong")

    def run(self, command: str) -> None:
        """Runs a command that must succeed, whatever it prints."""
        self.expect(command, "...")

    def expect(self, command: str, shown: str) -> None:
        """Raises CommandFailed unless the command prints `shown`."""
        step = Step(self.localised(command), self.localised(shown))
        code, output = self._attempt(step.command)

        def is_final() -> bool:
            return step.accepts(code, output) or not (
                _READS.match(command) or _NOT_READY.match(output))

        def repeat() -> bool:
            nonlocal code, output
            code, output = self._attempt(step.command)
            return is_final()

        if not is_final():
            with contextlib.suppress(Timeout):
                wait_until(repeat, self.settle_seconds, command, pause=0.2)
        if not step.accepts(code, output):
            raise CommandFailed(f"$ {step.command}\nThe page shows:\n{step.shown}\n"
                                f"The command exited with {code} and printed:\n{output}")

    def follow(self, page: str) -> None:
        """Runs all examples of a page's text in their order."""
        for block in transcripts.blocks(page):
            if block.language == "console":
                for step in transcripts.steps(block.text):
                    self.expect(*step)
            elif block.is_example:
                self._follow_python(self.localised(block.text))

    def _attempt(self, command: str) -> tuple[int, str]:
        script = self.localised(_PRELUDE) + command
        return attempt("bash", "-c", script, timeout=20 * PATIENCE, environment=self.environment)

    def _follow_python(self, session: str) -> None:
        examples = doctest.DocTestParser().get_doctest(session, self._python_names, "page", None, 0)
        report: list[str] = []
        runner = doctest.DocTestRunner(verbose=False)
        if runner.run(examples, out=report.append, clear_globs=False).failed:
            raise AssertionError("".join(report))
        self._python_names = examples.globs

    def _kill_daemons(self) -> None:
        for file in list(self.home.rglob("*.pid")):
            with contextlib.suppress(OSError, ValueError):
                pid = int(file.read_text("ascii"))
                # Another process may have the id of a daemon that the page has killed.
                if Path(f"/proc/{pid}/cwd").readlink().is_relative_to(self.home):
                    os.kill(pid, signal.SIGKILL)
