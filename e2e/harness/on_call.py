"""An operator who reads the diagnosis of a cluster and runs what it advises, as it is printed."""

import base64
import json
import os
import pty
import re
import shlex
import subprocess
import urllib.error
import urllib.request
from collections.abc import Sequence
from typing import Any

from harness import metrics
from harness.node import Node
from harness.process import complete, result_in, run
from harness.settings import Settings
from harness.waits import PATIENCE, SLOWNESS, NotYet, retry_unless, wait_until

Finding = dict[str, Any]
_SECONDS = 15


def page(node: Node, path: str, login: str | None = None, method: str = "GET") -> tuple[int, str]:
    """The status and the body of one of the node's HTTP pages. `login` is USER:PASSWORD."""
    request = urllib.request.Request(f"http://{node.metrics_address}{path}", method=method)
    if login is not None:
        request.add_header("Authorization", f"Basic {base64.b64encode(login.encode()).decode()}")
    try:
        with urllib.request.urlopen(request, timeout=10 * SLOWNESS) as response:
            return response.status, response.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()


def page_json(node: Node, path: str, login: str | None = None) -> Any:
    """The value of a page in JSON. Raises NotYet for any other status than 200."""
    status, body = page(node, path, login)
    retry_unless(status == 200, (status, body))
    return json.loads(body)


def shown_member(observer: Node, member: Node) -> dict[str, Any]:
    """What the console of `observer` shows about the member of a shard. Empty if it has none."""
    shards = page_json(observer, "/api/cluster")["shards"]
    members = (one for shard in shards for one in shard["members"])
    return next((one for one in members if one["address"] == member.address), {})


def await_reported_keys(observer: Node, member: Node, count: int) -> None:
    """Waits until gossip has brought the member's number of keys to `observer`.

    `slotmesh status` cannot show this, because it asks each member directly.
    """
    wait_until(lambda: shown_member(observer, member).get("keys") == count, _SECONDS,
               f"{observer} knows that {member} has {count} keys")


def commands_to_bring_back(finding: Finding, folder: str, member: Node) -> list[str]:
    """The commands in the advice of a removed node, with their placeholders filled in."""
    commands = re.findall(r"slotmesh .*? --node \S+(?=\. )", finding["advice"])
    return [one.replace("FOLDER", shlex.quote(folder)).replace("MEMBER", member.address)
            for one in commands]


class Operator:
    """Works in a shell whose PATH starts with `folder`, where `slotmesh` is installed.

    That program adds `options` to every command line, as an alias for a cluster with TLS would.
    """

    def __init__(self, settings: Settings, folder: str, options: Sequence[str] = ()) -> None:
        self.folder = os.path.join(folder, "bin")
        os.makedirs(self.folder)
        self._cli = os.path.join(self.folder, "slotmesh")
        words = shlex.join([os.path.abspath(settings.cli_binary), *options])
        with open(self._cli, "w", encoding="utf-8") as script:
            script.write(f'#!/bin/sh\nexec {words} "$@"\n')
        os.chmod(self._cli, 0o700)

    def findings(self, node: Node, command: str = "check") -> list[Finding]:
        """The errors and warnings that `slotmesh check` or `slotmesh status` shows."""
        words = [self._cli, command, "--node", node.address, "-o", "json"]
        shown = result_in(run(words, check=False))
        return [one for one in shown["findings"] if one["severity"] in ("error", "warning")]

    def await_state(
        self, node: Node, state: str, first: bool = False, command: bool = False
    ) -> Finding:
        """Waits until everything that shows the node's diagnosis names the state.

        With `first`, no other finding may come before it. With `command`, it must advise one.
        Returns its finding.
        """

        def shown() -> Finding:
            findings = self.findings(node)
            matching = [one for one in findings[: 1 if first else None] if one["state"] == state]
            retry_unless(matching and (matching[0]["command"] or not command), findings)
            self._retry_unless_shown_everywhere(node, matching[0])
            return matching[0]

        return wait_until(shown, _SECONDS, f"{node} shows {state}", pause=0.1)

    def await_checked(self, node: Node, state: str) -> Finding:
        """Waits until the state is the first finding of `slotmesh check`, and returns that."""

        def shown() -> Finding:
            findings = self.findings(node)
            retry_unless(findings and findings[0]["state"] == state, findings)
            return findings[0]

        return wait_until(shown, _SECONDS, f"check on {node} shows {state}", pause=0.1)

    def _retry_unless_shown_everywhere(self, node: Node, finding: Finding) -> None:
        state, severity = finding["state"], finding["severity"]
        words = [self._cli, "check", "--node", node.address]
        text = complete(words, capture_output=True, timeout=60)
        retry_unless(severity != "error" or text.returncode != 0, text)
        lines = [line.strip() for line in text.stdout.splitlines()]
        retry_unless(not finding["command"] or finding["command"] in lines, text)
        retry_unless(state in [one["state"] for one in self.findings(node, "status")], "status")
        shown = [(one["state"], one["severity"])
                 for one in page_json(node, "/api/cluster")["findings"]]
        retry_unless((state, severity) in shown, "console")
        retry_unless(state in page(node, "/healthz")[1].splitlines()[-1].split(","), "/healthz")
        retry_unless(state in node.cluster_info()["cluster_findings"].split(","), "CLUSTER INFO")
        scrape = metrics.fetch(node.metrics_address)
        counted = metrics.total(scrape, "slotmesh_cluster_findings", state=state, severity=severity)
        retry_unless(counted > 0, "metrics")

    def type_command(self, command: str) -> str:
        """Like try_command(), for a command that must succeed. Returns its output."""
        assert command, "the finding has no command"
        code, output = self.try_command(command, 60 * PATIENCE)
        assert code == 0, f"{command} gave {code}:\n{output}"
        return output

    def try_command(self, command: str, seconds: float = 5 * PATIENCE) -> tuple[int | None, str]:
        """Runs a command line at a terminal, and answers its questions with yes.

        Returns its exit code and its output. The code is None if it was ended after `seconds`.
        """
        environment = dict(os.environ, PATH=self.folder + os.pathsep + os.environ["PATH"])
        keyboard, terminal = pty.openpty()
        try:
            os.write(keyboard, b"yes\n" * 3)
            done = complete(
                ["sh", "-c", command],
                stdin=terminal,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                env=environment,
                timeout=seconds,
            )
        except subprocess.TimeoutExpired as error:
            return None, (error.stdout or b"").decode(errors="replace")
        finally:
            os.close(keyboard)
            os.close(terminal)
        return done.returncode, done.stdout

    def follow(self, node: Node, state: str) -> Finding:
        """Waits until the state is the node's first finding, and runs the advised command."""
        finding = self.await_state(node, state, first=True, command=True)
        self.type_command(finding["command"])
        undated = {"since_unix_ms": None}  # A new finding gets its time a moment later.
        wait_until(lambda: all(one | undated != finding | undated for one in self.findings(node)),
                   _SECONDS, f"{finding} is gone", pause=0.1)
        return finding

    def await_healthy(self, nodes: list[Node]) -> None:
        """Waits until none of the nodes shows an error or a warning anywhere."""

        def healthy() -> bool:
            for node in nodes:
                if node.cluster_info()["cluster_health"] != "ok":
                    raise NotYet(node, self.findings(node))
                retry_unless(page(node, "/healthz") == (200, "ok\n"), node)
            return not self.findings(nodes[0])

        wait_until(healthy, _SECONDS, "the cluster is healthy", pause=0.1)
