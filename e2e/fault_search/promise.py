"""What the manual promises for a scenario. See the table in docs/concepts/failover.md."""

import dataclasses

from fault_search.scenario import PRESSURES, Cut, Mishap, Scenario, is_replica


@dataclasses.dataclass(frozen=True)
class Promise:
    """Every shard serves while the fault lasts, and the cluster recovers without an operator."""

    silence_max: int  # Node timeouts in which a shard may acknowledge no write.
    role_changes_max: int  # Of each shard.
    may_refuse: bool  # Whether a primary may answer a write with an error.


UNDISTURBED = Promise(silence_max=3, role_changes_max=0, may_refuse=False)
AROUND_A_LINK = Promise(silence_max=3, role_changes_max=1, may_refuse=True)
# The lost members may include the ledger's leader, whose election comes before the failovers.
AFTER_A_LOSS = Promise(silence_max=5, role_changes_max=1, may_refuse=True)


def promise_for(scenario: Scenario) -> Promise | None:
    """None if the cluster may stop serving."""
    if len(scenario.faults) != 1:
        return None
    (fault,) = scenario.faults
    if isinstance(fault, Cut):
        return AROUND_A_LINK if len(fault.members) == 2 else None
    replicas = sum(map(is_replica, fault.members))
    only_replicas = replicas == len(fault.members)
    if fault.mishap in (Mishap.KILLED, Mishap.STOPPED):
        minority_of_primaries = replicas == 0 and 2 * len(fault.members) < scenario.shards
        return AFTER_A_LOSS if only_replicas or minority_of_primaries else None
    if fault.mishap in (Mishap.COPIED, *PRESSURES):
        return UNDISTURBED
    if fault.mishap in (Mishap.ROLLED_BACK, Mishap.WRONG_SECRET, Mishap.WRONG_CERTIFICATE):
        return UNDISTURBED if only_replicas else AFTER_A_LOSS
    return None
