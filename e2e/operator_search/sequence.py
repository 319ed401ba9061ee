"""One sequence: faults, then commands of one or two operators, then the advice of `check`.

It fails if a key of which a copy has survived the faults is gone, if exit code 0 comes without the
command's result, if a dry run and the real run disagree, or if the advice does not end in health.
"""

import concurrent.futures
import dataclasses
import random
import subprocess
import time

from harness.node import Node
from harness.waits import wait_until
from operator_search.commands import GENERATORS, Command
from operator_search.recovery import Recovery
from operator_search.site import FAULTS, SHAPES, Site, await_detection

# The operator gives up on a command after this time, as with Ctrl-C.
_PATIENCE_SECONDS = 8.0
_REFUSED = (1, 2)


@dataclasses.dataclass
class Plan:
    """A fault is its name and its victim: 0 for the primary, and from 1 on the replicas."""

    shape: str
    faults: list[tuple[str, int]]
    commands: list[str]
    seed: int = 0
    detected: bool = False  # The members have noticed the faults before the first command.
    together: bool = False  # Two operators run the commands at once.
    interrupt_after: float = _PATIENCE_SECONDS
    later_fault: tuple[str, int] | None = None  # It strikes during the last command,
    later_fault_after: float = 0  # so many seconds after its start.

    @classmethod
    def draw(cls, seed: int) -> "Plan":
        dice = random.Random(seed)

        def fault() -> tuple[str, int]:
            return dice.choice(list(FAULTS)), dice.choice((0, 0, 1, 2))

        return cls(
            shape=dice.choice(list(SHAPES)),
            faults=[fault() for _ in range(dice.choice((0, 1, 1, 2, 2)))],
            commands=dice.choices(list(GENERATORS), k=dice.choice((1, 2))),
            seed=seed,
            detected=dice.random() < 0.3,
            together=dice.random() < 0.4,
            interrupt_after=dice.choice((0.05, 0.3, *[_PATIENCE_SECONDS] * 6)),
            later_fault=fault() if dice.random() < 0.3 else None,
            later_fault_after=dice.choice((0.02, 0.1, 0.5)),
        )


class Sequence:
    def __init__(self, site: Site, plan: Plan) -> None:
        self._site, self._plan = site, plan
        self._dice = random.Random(plan.seed)
        self.steps: list[str] = [str(plan)]

    def run(self) -> None:
        site, plan = self._site, self._plan
        site.form()
        SHAPES[plan.shape](site)
        self.steps.append(f"primary {site.primary}, replicas {site.replicas}")
        for fault in plan.faults:
            self._inject(fault)
        if plan.detected:
            await_detection()
        commands = [GENERATORS[name](site, self._dice) for name in plan.commands]
        if plan.together or plan.later_fault:
            self._run_at_once(commands)
        else:
            for command in commands:
                self._run_alone(command)
        recovery = Recovery(site, self.steps)
        recovery.run()
        missing = site.required - recovery.served_keys()
        assert not missing, f"{len(missing)} acknowledged keys are lost, although a copy survived"

    def _inject(self, fault: tuple[str, int]) -> None:
        name, place = fault
        shard = [self._site.primary, *self._site.replicas]
        node = shard[min(place, len(shard) - 1)]
        self.steps.append(f"{name} {node}")
        FAULTS[name](self._site, node)

    def _type(self, words: list[object], asked: Node, seconds: float) -> int | None:
        """The exit code, or None if the operator has interrupted the command."""
        line = [self._site.settings.cli_binary, "--node", asked.address, *map(str, words)]
        try:
            done = subprocess.run(line, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                                  timeout=seconds, check=False)
        except subprocess.TimeoutExpired:
            self.steps.append(f"{line[3:]} was interrupted")
            return None
        self.steps.append(f"{line[3:]} -> {done.returncode}: {(done.stdout + done.stderr)[-300:]}")
        return done.returncode

    def _roles(self) -> object:
        return {port: (words[2], words[3], words[8:])
                for port, words in self._site.members().items()}

    def _run_alone(self, command: Command) -> None:
        site, before = self._site, self._roles()
        rehearsed = None
        if command.has_dry_run:
            rehearsed = self._type([*command.words, "--dry-run"], site.other, _PATIENCE_SECONDS)
        code = self._type(command.words, site.other, self._plan.interrupt_after)
        if code == 0:
            wait_until(command.result, 1, f"the result of {command.words}")
        # A failover or a detected death between the two runs may explain a difference.
        if rehearsed == 0 and code in _REFUSED:
            assert self._roles() != before, "the dry run has passed, and the real run refuses"
        if rehearsed in _REFUSED and code == 0:
            assert self._plan.faults, "the dry run refuses, and the real run has passed"

    def _run_at_once(self, commands: list[Command]) -> None:
        """Each may undo the result of another, so only the keys are judged."""
        site, plan = self._site, self._plan
        with concurrent.futures.ThreadPoolExecutor(len(commands) if plan.together else 1) as pool:
            runs = [pool.submit(self._type, command.words, asked, plan.interrupt_after)
                    for command, asked in zip(commands, (site.other, site.third), strict=False)]
            if plan.later_fault:
                time.sleep(plan.later_fault_after)
                self._inject(plan.later_fault)
            for run in runs:
                run.result()
        # A copy may have been confirmed just before that fault, and dropped just after it.
        if plan.later_fault:
            site.note_survivors()
