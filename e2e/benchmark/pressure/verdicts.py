"""Judges slotmesh's figures in a case against the goals, most of which are Valkey's figures."""

import dataclasses
import enum
from collections.abc import Sequence
from statistics import median

from benchmark.pressure.cases import Case

_WAIT_GOAL_MS = 10.0
_NOISE_SHARE = 0.1
_LAG_NOISE_MB = 1.0


class Measure(enum.Enum):
    EVICTED = "evicted keys"
    REFUSED = "refused writes"
    FULL_SYNCS = "full syncs"
    FAILOVERS = "unplanned failovers"
    LAG = "greatest lag, MB"
    LOST = "writes lost in a crash"
    TAIL = "p99.9, ms"
    LONGEST = "longest wait, ms"
    HOT_TAIL = "big key's p99.9, ms"
    HOT_LONGEST = "big key's longest wait, ms"
    MEMORY = "peak memory, MB"


_WAITS = (Measure.TAIL, Measure.LONGEST, Measure.HOT_TAIL, Measure.HOT_LONGEST)
_SAMPLED = (*_WAITS, Measure.LAG, Measure.MEMORY)


class Verdict(enum.Enum):
    OK = "ok"
    CLOSE = "close"  # Above the goal by less than one sampled run can resolve.
    BEHIND = "BEHIND"


@dataclasses.dataclass
class Outcome:
    figures: dict[Measure, float] = dataclasses.field(default_factory=dict)
    clues: dict[str, float] = dataclasses.field(default_factory=dict)
    failure: str = ""  # Why the event or the trial did not finish.


def summary(rounds: Sequence[Outcome]) -> Outcome:
    """Has the median of each sampled figure. Harm and failures count from any round."""
    outcome = Outcome(failure=max(one.failure for one in rounds))
    for measure in Measure:
        if values := [one.figures[measure] for one in rounds if measure in one.figures]:
            outcome.figures[measure] = median(values) if measure in _SAMPLED else max(values)
    outcome.clues = {name: median(one.clues[name] for one in rounds) for name in rounds[0].clues}
    return outcome


def judge(case: Case, measure: Measure, ours: float, theirs: float) -> Verdict:
    goal, noise = theirs, 0.0
    if measure is Measure.LOST and case.safety == "synced":
        goal = 0
    elif measure is Measure.MEMORY and case.hot == "documents":
        goal = ours  # The peer has no index, so this figure is only shown.
    elif measure is Measure.TAIL and case.fixed_tail_goal:
        goal = _WAIT_GOAL_MS
    elif measure in _WAITS:
        goal, noise = max(theirs, _WAIT_GOAL_MS), theirs * _NOISE_SHARE
    elif measure is Measure.LAG:
        noise = max(theirs * _NOISE_SHARE, _LAG_NOISE_MB)
    if ours <= goal:
        return Verdict.OK
    return Verdict.CLOSE if noise and ours <= theirs + noise else Verdict.BEHIND


def lasting(case: Case, rounds: Sequence[Sequence[Outcome]]) -> list[Measure]:
    """The figures that are behind by more than a tenth in each round of ours and the peer's."""

    def is_behind(measure: Measure, ours: Outcome, theirs: Outcome) -> bool:
        if measure not in ours.figures.keys() & theirs.figures.keys():
            return False
        own, other = ours.figures[measure], theirs.figures[measure]
        return (judge(case, measure, own, other) is Verdict.BEHIND
                and own > other * (1 + _NOISE_SHARE))

    return [measure for measure in Measure if all(is_behind(measure, *pair) for pair in rounds)]


def compare(case: Case, ours: Outcome, theirs: Outcome) -> tuple[list[str], list[str]]:
    """Returns the lines of the case's table, and the findings against slotmesh."""
    lines = [f"{'':28}{'slotmesh':>10}{case.peer:>10}"]
    lines += [f"{name:28}{own:10.2f}{theirs.clues[name]:10.2f}" for name, own in ours.clues.items()]
    findings = [f"unfinished: {ours.failure}"] if ours.failure else []
    for measure in Measure:
        if measure in ours.figures and measure in theirs.figures:
            own, other = (round(outcome.figures[measure], 1) for outcome in (ours, theirs))
            verdict = judge(case, measure, own, other)
            lines.append(f"{measure.value:28}{own:10}{other:10}  {verdict.value}")
            if verdict is Verdict.BEHIND:
                findings.append(f"{measure.value}: {own} ({case.peer}: {other})")
    lines += [f"unfinished on {name}: {outcome.failure}"
              for name, outcome in (("slotmesh", ours), (case.peer, theirs)) if outcome.failure]
    return lines, findings
