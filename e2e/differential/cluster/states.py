"""The states of a node in which the cases run."""

import contextlib
import dataclasses
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager

from differential.cluster.cases import SECOND_TAG, TAG, Case, Command
from differential.cluster.sites import Site
from harness.node import Node
from harness.resp import RespError
from harness.slots import hash_slot
from harness.waits import wait_until

_SECONDS = 30
_SLOT = hash_slot(TAG)
_ABSENT = f"{TAG}absent"


def _await_refusal(node: Node, code: str, *commands: Command) -> None:
    def refuses() -> bool:
        with node.connect() as connection:
            reply = connection.pipeline(commands)[-1]
        return isinstance(reply, RespError) and reply.code == code

    wait_until(refuses, _SECONDS, f"{node} replies {code}")


@contextlib.contextmanager
def _healthy(_site: Site, _node: Node) -> Iterator[None]:
    yield


@contextlib.contextmanager
def _stale(site: Site, node: Node) -> Iterator[None]:
    with site.configured(node, {"masteruser": "nobody", "masterauth": "wrong"}):
        site.primary.call("CLIENT", "KILL", "TYPE", "replica")
        _await_refusal(node, "MASTERDOWN", ["DBSIZE"])
        yield


@contextlib.contextmanager
def _open_slot(site: Site, _node: Node) -> Iterator[None]:
    site.other.call("CLUSTER", "SETSLOT", _SLOT, "IMPORTING", site.primary.node_id())
    site.primary.call("CLUSTER", "SETSLOT", _SLOT, "MIGRATING", site.other.node_id())
    yield
    for end in (site.primary, site.other):
        end.call("CLUSTER", "SETSLOT", _SLOT, "STABLE")


@contextlib.contextmanager
def _unassigned_slot(site: Site, node: Node) -> Iterator[None]:
    slot = hash_slot(SECOND_TAG)
    node.call("CLUSTER", "DELSLOTS", slot)
    _await_refusal(node, "CLUSTERDOWN", ["DEL", _ABSENT])
    yield
    node.call("CLUSTER", "ADDSLOTS", slot)


@contextlib.contextmanager
def _cut_off(site: Site, node: Node) -> Iterator[None]:
    others = [other.process for other in site.cluster.nodes if other is not node]
    for process in others:
        process.pause()
    try:
        wait_until(
            lambda: node.cluster_info()["cluster_state"] == "fail", _SECONDS, f"{node} is down"
        )
        yield
    finally:
        for process in others:
            process.resume()


@dataclasses.dataclass(frozen=True)
class State:
    name: str
    node: str  # The attribute of a Site that gets the requests.
    condition: Callable[[Site, Node], AbstractContextManager[None]] = _healthy
    directives: tuple[tuple[str, str], ...] = ()
    prefix: tuple[Command, ...] = ()  # Sent before each case.

    def answers(self, site: Site, cases: Sequence[Case]) -> list[bytes]:
        """Brings the site into this state, and returns its replies to the cases."""
        node = getattr(site, self.node)
        site.reset()
        if node is not site.other:
            site.store_keys(site.primary, cases)
        with site.configured(node, dict(self.directives)), self.condition(site, node):
            if node is site.other:
                site.store_keys(node, cases)
            return site.answers(node, self.prefix, cases)


_READONLY = (("READONLY",),)
_ASKING = (("ASKING",),)
_NO_STALE_DATA = (("replica-serve-stale-data", "no"),)
_READS_WHEN_DOWN = (("cluster-allow-reads-when-down", "yes"),)

STATES = (
    State("primary", "primary"),
    State("replica", "replica"),
    State("replica-readonly", "replica", prefix=_READONLY),
    State("stale", "replica", _stale, _NO_STALE_DATA),
    State("stale-readonly", "replica", _stale, _NO_STALE_DATA, _READONLY),
    State("full-memory", "primary", directives=(("maxmemory", "1"),)),
    State("few-replicas", "primary", directives=(("min-replicas-to-write", "2"),)),
    State("source", "primary", _open_slot),
    State("source-asking", "primary", _open_slot, prefix=_ASKING),
    State("target", "other", _open_slot),
    State("target-asking", "other", _open_slot, prefix=_ASKING),
    State("unassigned-slot", "primary", _unassigned_slot),
    State("down", "primary", _cut_off),
    State("down-reads", "primary", _cut_off, _READS_WHEN_DOWN),
    State("down-reads-replica", "replica", _cut_off, _READS_WHEN_DOWN, _READONLY),
)
