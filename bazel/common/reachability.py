"""Transitive closure of a graph, such as that of includes, imports or dependencies."""

from collections.abc import Callable, Iterable


def reachable(starts: Iterable[str], successors: Callable[[str], Iterable[str]]) -> set[str]:
    """`starts` and every node that a path from them reaches. The graph may have cycles."""
    reached = set(starts)
    pending = list(reached)
    while pending:
        further = set(successors(pending.pop())) - reached
        reached |= further
        pending += further
    return reached
