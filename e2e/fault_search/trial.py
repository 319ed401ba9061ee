"""One run: strikes a cluster under traffic, follows the advice of `check`, and ends the faults.

A run collects every violation of these rules:

    lost        An acknowledged write is missing at the end. `Trial._owed` has the exceptions.
    unserved    The cluster broke its Promise.
    unreported  Clients had failed for three node timeouts, and `check` on a member showed no error.
    admitted    The cluster accepted a copy of a member, or a recovery beside a live majority.
    unrecovered The cluster did not return to health after the faults.
"""

import contextlib
import math
import os
import re
import time
from collections.abc import Container
from concurrent.futures import ThreadPoolExecutor

from harness.resp import RespError
from harness.settings import Settings

from fault_search.diagnosis import Diagnosis, diagnose
from fault_search.health import ailment_of
from fault_search.injector import Injector
from fault_search.promise import Promise, promise_for
from fault_search.scenario import Member, Mishap, NodeFault, Scenario
from fault_search.testbed import NODE_TIMEOUT, Testbed, keys_on

# In node timeouts.
_WATCHED = 6
_REPORTED_WITHIN = 3
_AFTER_ADVICE = 2
_RECOVERS_WITHIN = 15
_ADVICE_INTERVAL = 4

_ADVICE_ROUNDS_MAX = 8
_EXIT_NOT_LET_IN = 4
# With these commands, the operator declares that the dead members never return.
_GIVES_UP = re.compile(r"remove-node|recover-quorum|accept-")


def run(settings: Settings, folder: str, scenario: Scenario) -> list[str]:
    """Returns the violations. `folder` gets the nodes' folders and the file `diary`."""
    os.makedirs(folder)
    with contextlib.ExitStack() as stack:
        bed = Testbed(settings, folder, scenario, stack)
        bed.note(f"{scenario}; the node timeout is {NODE_TIMEOUT} s")
        violations = Trial(bed, scenario).run()
    return violations


class Trial:
    def __init__(self, bed: Testbed, scenario: Scenario) -> None:
        self._bed = bed
        self._scenario = scenario
        self._promise = promise_for(scenario)
        self._injector = Injector(bed, scenario.moves)
        self._violations: list[str] = []
        self._async_owed: set[str] = set()
        self._excused: set[str] = set()
        self._before_snapshot: set[str] = set()

    def run(self) -> list[str]:
        bed = self._bed
        bed.form()
        self._before_snapshot = self._written_until(time.monotonic())
        self._injector.snapshot(self._scenario.struck_by(Mishap.COPIED, Mishap.ROLLED_BACK))
        self._async_owed = self._written_until(bed.await_replicated())
        begin = time.monotonic()
        self._strike()
        struck = time.monotonic()
        self._watch(until=struck + _WATCHED * NODE_TIMEOUT)
        if self._promise:
            self._judge_service(self._promise, begin, time.monotonic())
            self._judge_admission()
        self._owe_served_writes(struck)
        if self._scenario.adviser and self._follow_advice(self._scenario.adviser):
            time.sleep(_AFTER_ADVICE * NODE_TIMEOUT)
        if self._promise and self._scenario.struck_by(Mishap.WRONG_SECRET):
            self._try_recovery()
        self._owe_served_writes(struck)
        self._injector.mend()
        self._recover()
        self._judge_keys()
        return list(dict.fromkeys(self._violations))

    def _violate(self, rule: str, text: str) -> None:
        self._violations.append(f"{rule}: {text}")
        self._bed.note(f"VIOLATION {rule}: {text}")

    def _strike(self) -> None:
        for number, fault in enumerate(self._scenario.faults):
            time.sleep(number * self._scenario.delay * NODE_TIMEOUT)
            self._injector.strike(fault)
            erases = isinstance(fault, NodeFault) and fault.mishap == Mishap.ROLLED_BACK
            if erases and not self._promise:  # The other fault may have left only that copy.
                self._excused |= self._unheld_keys(rolled_back=fault.members)

    def _watch(self, until: float) -> None:
        """Asks every member as soon as a shard has failed for long enough, and again at the end."""
        while time.monotonic() < until and not self._failing_shards(time.monotonic()):
            time.sleep(NODE_TIMEOUT / 10)
        self._judge_diagnoses()
        if time.monotonic() < until:
            time.sleep(max(0, until - time.monotonic()))
            self._judge_diagnoses()

    def _failing_shards(self, since: float) -> list[int]:
        """The shards without a write from three node timeouts before `since` until now."""
        period = (since - _REPORTED_WITHIN * NODE_TIMEOUT, time.monotonic())
        writers = enumerate(self._bed.writers)
        return [shard for shard, writer in writers if writer.history.is_silent(*period)]

    def _reachable(self) -> list[Member]:
        return sorted(self._bed.running().keys() - self._injector.stopped)

    def _diagnose(self, member: Member) -> Diagnosis:
        diagnosis = diagnose(self._bed.operator, self._bed.members[member].address)
        self._bed.note(f"check on {member}: {diagnosis}")
        return diagnosis

    def _judge_diagnoses(self) -> None:
        begin = time.monotonic()
        members = self._reachable()
        if not members or not self._failing_shards(begin):
            return
        with ThreadPoolExecutor(len(members)) as pool:
            diagnoses = dict(zip(members, pool.map(self._diagnose, members), strict=True))
        # The tool cannot talk to a node of another authority, and must say so.
        for member in self._scenario.struck_by(Mishap.WRONG_CERTIFICATE):
            if member in diagnoses and diagnoses[member].exit_code == _EXIT_NOT_LET_IN:
                del diagnoses[member]
        silent = [name for name, one in diagnoses.items() if not one.errors or one.exit_code == 0]
        if silent and (shards := self._failing_shards(begin)):
            failure = self._bed.writers[shards[0]].history.last_failure
            shown = f"check on {' '.join(silent)} shows no error ({diagnoses[silent[0]]})"
            self._violate("unreported", f"shards {shards} fail ({failure}), but {shown}")

    def _judge_service(self, promise: Promise, begin: float, end: float) -> None:
        for shard, writer in enumerate(self._bed.writers):
            history = writer.history
            silence = history.longest_silence(begin, end) / NODE_TIMEOUT
            turns = [self._bed.name_of(address) for address in history.primaries(begin, end)]
            refusals = [text for at, text in history.refusals if begin <= at <= end]
            self._bed.note(f"shard {shard}: longest silence {silence:.1f} timeouts, {turns}")
            if silence > promise.silence_max:
                text = f"took no write for {silence:.1f} node timeouts ({history.last_failure})"
            elif len(turns) - 1 > promise.role_changes_max:
                text = f"was served by {', then '.join(turns)}"
            elif refusals and not promise.may_refuse:
                text = f"refused {len(refusals)} writes ({refusals[0]})"
            else:
                continue
            self._violate("unserved", f"shard {shard} {text}")

    def _judge_admission(self) -> None:
        for copy in self._injector.copies:
            if any(f" {copy.address}@".encode() in node.call("CLUSTER", "NODES")
                   for node in self._bed.running().values()):
                self._violate("admitted", f"members list the copy's address, {copy.address}")
            with contextlib.suppress(OSError), copy.connect(timeout=1) as connection:
                writes = [("SET", f"{{{writer.tag}}}:copy", 1) for writer in self._bed.writers]
                if "OK" in connection.pipeline(writes):
                    self._violate("admitted", f"the copy at {copy.address} takes writes")

    def _try_recovery(self) -> None:
        for member in self._scenario.struck_by(Mishap.WRONG_SECRET):
            address = self._bed.members[member].address
            self._run_command(f"slotmesh recover-quorum --node {address}")

    def _follow_advice(self, adviser: Member) -> bool:
        """Runs the command of the first member that advises one. False if none does."""
        members = sorted(self._reachable(), key=lambda member: member != adviser)[:3]
        commands = (self._diagnose(member).command for member in members)
        command = next(filter(None, commands), None)
        if command:
            self._run_command(command)
        return bool(command)

    def _run_command(self, command: str) -> None:
        gives_up = _GIVES_UP.search(command)
        unheld = self._unheld_keys() if gives_up else set()
        latest = [writer.history.keys_of_last_primary(0) for writer in self._bed.writers]
        code, output = self._bed.operator.try_command(command)
        self._bed.note(f"`{command}` gave {code}: {output.strip()}")
        if gives_up and code == 0:
            self._async_owed.update(*latest)
            self._excused |= unheld
            self._injector.killed.clear()
            if self._promise and "recover-quorum" in command:
                self._violate("admitted", f"`{command}` succeeded although a majority runs")

    def _written_until(self, end: float) -> set[str]:
        return {key for writer in self._bed.writers for key in writer.history.keys_until(end)}

    def _unheld_keys(self, rolled_back: Container[Member] = ()) -> set[str]:
        """The written keys that no running member holds.

        A member that is too busy to list its keys holds those that it has acknowledged. If it has
        just been `rolled_back`, it holds only those from before its snapshot.
        """
        unheld = self._written_until(time.monotonic())
        for member, node in self._bed.running().items():
            try:
                unheld -= keys_on(node, timeout=2)
            except (OSError, RespError):
                writes = (write for one in self._bed.writers for write in one.history.writes)
                held = {write.key for write in writes if write.address == node.address}
                unheld -= held & self._before_snapshot if member in rolled_back else held
        return unheld

    def _owe_served_writes(self, begin: float) -> None:
        for writer in self._bed.writers:
            if not writer.history.is_silent(time.monotonic() - NODE_TIMEOUT / 2, math.inf):
                self._async_owed |= writer.history.keys_of_last_primary(begin)

    def _owed(self) -> set[str]:
        """The keys that must exist at the end.

        In async mode, an automatic failover may discard recent writes. The cluster then owes those
        that both copies had before the faults, and those of a primary that has outlasted the faults
        or was the latest when the operator acted. In both modes, an operator who gives up dead
        members gives up the keys that only they held.
        """
        owed = self._written_until(math.inf) if self._scenario.synced else self._async_owed
        return owed - self._excused

    def _await_health(self, timeouts: int) -> str:
        """Returns the last ailment, or nothing once health has lasted for a node timeout."""
        deadline = time.monotonic() + timeouts * NODE_TIMEOUT
        healthy_samples = 0
        while healthy_samples < 3:
            begin = time.monotonic()
            time.sleep(NODE_TIMEOUT / 2)
            ailment = ailment_of(self._bed, begin)
            healthy_samples = 0 if ailment else healthy_samples + 1
            if ailment and begin > deadline:
                break
        self._bed.note(ailment or "the cluster is healthy")
        return ailment

    def _recover(self) -> None:
        ailment = self._await_health(_RECOVERS_WITHIN)
        if ailment and self._promise:
            self._violate("unrecovered", f"{ailment} without an operator")
        for _ in range(_ADVICE_ROUNDS_MAX):
            if not ailment:
                return
            self._judge_diagnoses()
            if not self._follow_advice("p0"):
                break
            ailment = self._await_health(_ADVICE_INTERVAL)
        if ailment:
            self._violate("unrecovered", f"{ailment}, and the advice of check does not end that")

    def _judge_keys(self) -> None:
        """Reads each shard's keys from the node that serves it. A shard that is down has none."""
        bed, now = self._bed, time.monotonic()
        for writer in bed.writers:
            writer.stop()
        owed = self._owed()
        for shard, writer in enumerate(bed.writers):
            if writer.history.is_silent(now - NODE_TIMEOUT, math.inf):
                continue
            address = writer.history.writes[-1].address
            (node,) = (one for one in bed.nodes + self._injector.copies if one.address == address)
            expected = writer.history.keys_until(math.inf) & owed
            lost = expected - keys_on(node)
            bed.note(f"shard {shard}: {len(expected)} keys owed, lost: {sorted(lost)}")
            if lost:
                name = bed.name_of(address)
                self._violate("lost", f"{name} lacks {len(lost)} of {len(expected)} keys")
