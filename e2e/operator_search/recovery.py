"""An operator who follows `slotmesh check` step by step, always with the safe step first."""

import collections
import os
import time

from harness.on_call import Finding, commands_to_bring_back
from harness.waits import PATIENCE
from operator_search.site import NODE_TIMEOUT_MS, Site

# Advice that has been followed so often without ending its finding goes in a circle.
_REPEATS_MAX = 3
# A finding must last this long before its command runs, because gossip may be about to end it.
_STEADY_SECONDS = 0.75 * NODE_TIMEOUT_MS / 1000
_STUCK_SECONDS = 5 * PATIENCE


class Recovery:
    def __init__(self, site: Site, steps: list[str]) -> None:
        """Appends what it does to `steps`."""
        self._site, self._steps = site, steps
        self._followed: collections.Counter[str] = collections.Counter()

    def run(self) -> None:
        """Returns once the cluster is healthy, and has the keys that removed nodes retain."""
        site = self._site
        self._end_slow_syncs()
        self._heal()
        for node in site.awake():
            findings = [] if node.port in site.members() else site.operator.findings(node)
            if findings and findings[0]["state"] == "copy-retained" and self._lacks_keys():
                self._type(findings[0]["command"])
                folder = os.path.join(site.folder, f"retained-{node.port}")
                for command in commands_to_bring_back(findings[0], folder, site.other):
                    self._type(command)

    def served_keys(self) -> set[bytes]:
        site = self._site
        owners = site.cluster.owners(site.other)
        return {
            key for slot in site.slots for node in site.awake() if node.port == owners[slot]
            for key in node.call("CLUSTER", "GETKEYSINSLOT", slot, 1000)
        }

    def _end_slow_syncs(self) -> None:
        for node in self._site.awake():
            node.call("CONFIG", "SET", "repl-diskless-sync-delay", 0)

    def _lacks_keys(self) -> bool:
        return not self._site.required <= self.served_keys()

    def _heal(self) -> None:
        shown: object = None
        since = time.monotonic()
        while True:
            findings = self._site.operator.findings(self._site.other)
            summary = [(one["state"], one["node"], one["command"]) for one in findings]
            if summary != shown:
                shown, since = summary, time.monotonic()
            lasted = time.monotonic() - since
            if lasted >= _STEADY_SECONDS and not findings:
                return
            if lasted >= _STEADY_SECONDS and any(self._follow(one) for one in findings[:1]):
                shown = None
            assert lasted < _STUCK_SECONDS, f"check has no way out of {findings}"
            time.sleep(0.1)

    def _follow(self, finding: Finding) -> bool:
        """False if the advice is to wait."""
        site = self._site
        text = f"{finding['text']} {finding['safe_step']} {finding['advice']}"
        # The advice cannot name a removed node, so the operator starts every stopped one.
        names_all = "retains its copy" in text or finding["state"] == "majority-away"
        revived = [node for node in site.nodes
                   if (names_all or node.address in text) and site.revive(node)]
        if revived:
            self._steps.append(f"{finding['state']}: start {revived}")
            self._end_slow_syncs()
            return True
        if finding["state"] == "replica-link-down":
            self._steps.append("repair the link")
            for node in site.awake():
                node.call("CONFIG", "SET", "masterauth", "")
            return self._count(text)
        command = finding["command"]
        if not command and " NEW " in finding["advice"]:
            command = finding["advice"][finding["advice"].index("slotmesh"):]
        if not command:
            return False
        self._count(command)
        self._type(command.replace("NEW", site.fresh().address) if " NEW " in command else command)
        return True

    def _count(self, advice: str) -> bool:
        self._followed[advice] += 1
        assert self._followed[advice] <= _REPEATS_MAX, f"the advice goes in a circle: {advice}"
        return True

    def _type(self, command: str) -> None:
        code, output = self._site.operator.try_command(command, 15 * PATIENCE)
        self._steps.append(f"{command} -> {code}: {output[-300:]}")
