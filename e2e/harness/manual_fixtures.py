"""What the examples of each page of the manual need. Pages are named by their paths in docs/."""

from collections.abc import Callable

from harness.terminal import Terminal

# These pages need more than a terminal. The named module of e2e/tests runs their examples.
TESTED_ELSEWHERE = {
    "start.md": "test_tutorial",
    "operating/installing.md": "test_debian_package",
    "operating/kubernetes.md": "test_kubernetes",
    "operating/production.md": "test_production",
}


def _no_cluster(_: Terminal) -> None:
    """The page starts its own servers."""


# A fixture runs before the first example. A page without one gets the cluster of ./up.
FIXTURES: dict[str, Callable[[Terminal], None]] = {
    "concepts/modules.md": _no_cluster,
}
