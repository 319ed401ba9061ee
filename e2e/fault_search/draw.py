"""The scenario of a seed. A change to this file gives the seeds other scenarios."""

import itertools
import random
from collections.abc import Sequence

from fault_search.scenario import (
    DISK_MISHAPS,
    PRESSURES,
    Cut,
    Fault,
    Member,
    Mishap,
    NodeFault,
    Port,
    Scenario,
    primaries,
    replicas,
)

# The seeds from this one on take the kinds of PRESSURES in turn.
_FIRST_PRESSURE_SEED = 1001
# Large clusters cost most, and differ mainly in which deaths they survive.
_SHARDS = (3, 3, 3, 4)
_SHARDS_FOR_DEATHS = (3, 4, 5, 7, 7)
_WEIGHTS: dict[Mishap | None, int] = {
    None: 10,  # A cut.
    Mishap.KILLED: 6,
    Mishap.STOPPED: 1,
    Mishap.COPIED: 3,
    Mishap.ROLLED_BACK: 3,
    Mishap.WRONG_SECRET: 3,
    Mishap.WRONG_CERTIFICATE: 1,
    Mishap.IN_SCRIPT: 1,
    Mishap.PAUSED: 1,
    Mishap.AT_MAXCLIENTS: 1,
    Mishap.AT_MAXMEMORY: 1,
}


def scenario_of(seed: int) -> Scenario:
    rng = random.Random(seed)
    if seed >= _FIRST_PRESSURE_SEED:
        return _pressure(rng, PRESSURES[(seed - _FIRST_PRESSURE_SEED) % len(PRESSURES)])
    kinds = rng.choices(list(_WEIGHTS), list(_WEIGHTS.values()), k=rng.choice((1, 2)))
    shards = rng.choice(_SHARDS_FOR_DEATHS if kinds == [Mishap.KILLED] else _SHARDS)
    members = primaries(shards) + replicas(shards)
    spared = list(members)  # At most one mishap befalls a member.
    faults: list[Fault] = []
    for kind in kinds:
        if kind is None:
            faults.append(_cut(rng, members))
            continue
        several = kind in (Mishap.KILLED, Mishap.STOPPED)
        victims = _victims(rng, shards, spared) if several else [rng.choice(spared)]
        faults.append(NodeFault(kind, tuple(sorted(victims))))
        spared = [member for member in spared if member not in victims]
    # A member that a fault has touched is the most likely to give bad advice.
    adviser = rng.choice((None, rng.choice(members), *[rng.choice(faults[-1].members)] * 2))
    delay = rng.choice((0, 2)) if len(faults) > 1 else 0
    synced = rng.random() < 0.6
    appendfsync = rng.choice(("everysec", "everysec", "always"))
    # A cut or a certificate of a second fault would name the former port.
    moves = kinds == [Mishap.ROLLED_BACK] and rng.random() < 0.5
    return Scenario(tuple(faults), shards, synced, delay, adviser, appendfsync, moves)


def _pressure(rng: random.Random, kind: Mishap) -> Scenario:
    """Strikes one member, the shard of the ledger's leader, or all members."""
    shards = rng.choice(_SHARDS)
    members = primaries(shards) + replicas(shards)
    victims = rng.choice(([rng.choice(members)], ["p0", "r0"], members))
    # An AOF on a faulty disk delays or refuses writes, as in Redis.
    appendfsync = None if kind in DISK_MISHAPS else "everysec"
    fault = NodeFault(kind, tuple(victims))
    return Scenario((fault,), shards, synced=rng.random() < 0.6, appendfsync=appendfsync)


def _cut(rng: random.Random, members: list[Member]) -> Cut:
    one, other = rng.sample(members, 2)
    if rng.random() < 0.5 and "p0" not in (one, other):  # The leader's links matter most.
        one, other = rng.sample(("p0", other), 2)
    side = rng.sample(members, rng.randint(1, len(members) - 1))
    across = [(a, b) for a in side for b in members if b not in side]
    every = list(itertools.permutations(members, 2))
    choices: tuple[Sequence[tuple[Member, ...]], ...] = (
        [(one, other)],
        [(one, other)],
        [(one, other), (other, one)],
        across,
        rng.sample(every, rng.randint(2, 2 * len(members))),
    )
    links = tuple(sorted((sender, receiver) for sender, receiver in rng.choice(choices)))
    return Cut(links, rng.choice((Port.ALL, Port.ALL, Port.CLIENT, Port.BUS)))


def _victims(rng: random.Random, shards: int, spared: list[Member]) -> list[Member]:
    """Mostly the largest losses that a cluster must survive. At least one member is left."""
    choices = (
        rng.sample(primaries(shards), (shards - 1) // 2),
        rng.sample(primaries(shards), (shards - 1) // 2),
        replicas(shards),
        rng.sample(spared, rng.randint(1, min(shards, len(spared)))),
    )
    victims = [member for member in rng.choice(choices) if member in spared]
    return victims[: len(spared) - 1] or spared[:1]
