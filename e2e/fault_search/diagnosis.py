"""One answer of `slotmesh check`."""

import dataclasses
import json

from harness.on_call import Operator


@dataclasses.dataclass(frozen=True)
class Diagnosis:
    exit_code: int | None  # None if the tool did not end.
    summary: str  # The findings' states, or else what the tool printed.
    errors: tuple[str, ...] = ()  # The texts of the findings with that severity.
    command: str = ""  # Of the first finding, which the manual tells operators to follow.

    def __str__(self) -> str:
        return f"exit code {self.exit_code}, {'; '.join([self.summary[:300], *self.errors])}"


def diagnose(operator: Operator, address: str) -> Diagnosis:
    code, output = operator.try_command(f"slotmesh check --node {address} -o json")
    try:
        findings = json.loads(output)["findings"]
    except (ValueError, KeyError):
        return Diagnosis(code, " ".join(output.split()))
    errors = tuple(one["text"] for one in findings if one["severity"] == "error")
    summary = ", ".join(f"{one['severity']} {one['state']}" for one in findings) or "nothing wrong"
    return Diagnosis(code, summary, errors, findings[0]["command"] if findings else "")
