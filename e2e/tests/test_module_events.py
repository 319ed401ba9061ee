"""A module gets the same events, in the same order and context, as from Valkey or Redis."""

import dataclasses
import difflib
import os
import re
import unittest
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from harness.settings import E2E, ROOT
from harness.suite import E2eTest, cases, expand_cases, slotmesh_only
from module_events import situations
from module_events.recorded import Logs, Recording
from peer_data.peers import PEERS

PEER_NAMES = ("valkey", "redis")


@dataclasses.dataclass
class Difference:
    peer: str
    manual: str  # The words with which docs/differences.md states it.
    lines: list[str]


def intended_differences() -> dict[str, Difference]:
    with open(os.path.join(E2E, "module_events", "differences.txt"), encoding="ascii") as file:
        text = file.read()
    entries = re.findall(r"^\[(.+)\] (\w+): (.+)\n((?:[-+] .*\n)+)", text, re.MULTILINE)
    return {name: Difference(peer, words, diff.splitlines()) for name, peer, words, diff in entries}


def changed_lines(theirs: list[str], ours: list[str]) -> list[str]:
    return [line for line in difflib.ndiff(theirs, ours) if line[0] in "-+"]


@slotmesh_only("it has peers of its own")
@unittest.skipUnless(
    all(os.path.exists(PEERS[name].program) for name in PEER_NAMES),
    "e2e/install_valkey installs Valkey and Redis 8",
)
@expand_cases
class ModuleEventsTest(E2eTest):
    def record(self, kind: str, lead: Callable[[Recording], None]) -> Logs:
        settings = self.settings
        if kind in PEER_NAMES:
            settings = dataclasses.replace(settings, kind="redis", redis_binary=PEERS[kind].program)
        recording = Recording(kind, settings, self.path(self._testMethodName))
        with recording.cleanups:
            lead(recording)
        return recording.logs

    @cases("commands", "files", "replication", "cluster")
    def test_the_logs_agree_for(self, subject: str) -> None:
        kinds = ("slotmesh", *PEER_NAMES)
        with ThreadPoolExecutor() as pool:
            found = pool.map(lambda kind: self.record(kind, getattr(situations, subject)), kinds)
            logs = dict(zip(kinds, found, strict=True))
        intended = intended_differences()
        wrong = []
        for situation, ours in logs["slotmesh"].items():
            self.assertTrue(ours, f"nothing was recorded for {situation}")
            changes = {peer: changed_lines(logs[peer][situation], ours) for peer in PEER_NAMES}
            known = intended.get(situation)
            agrees = not all(changes.values())
            if agrees and known is None:
                continue
            if agrees or known is None or changes[known.peer] != known.lines:
                wrong += ["\n".join([f"[{situation}] {peer}:", *changes[peer]]) for peer in changes]
        if wrong:
            self.fail("differences.txt does not say this:\n" + "\n".join(wrong))

    def test_the_manual_states_each_intended_difference(self) -> None:
        with open(os.path.join(ROOT, "docs", "differences.md"), encoding="utf-8") as file:
            manual = " ".join(file.read().split())
        for difference in intended_differences().values():
            self.assertTrue(difference.manual in manual, difference.manual)
