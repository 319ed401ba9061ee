"""Shared users on an idle cluster of six: the time of a change, and the cost of a request.

A change is timed from ACL SETUSER to its reply, which comes when all six nodes have confirmed it.
"""

import argparse
import contextlib
import os
import statistics
import time

from benchmark.contenders import cpu_seconds, formed
from benchmark.pipelined_load import Load
from harness.cluster import Cluster
from harness.node import Node
from harness.resp import encode
from harness.settings import Settings

_USERS = 10_000
_CHANGES = 60
_IDLE_SECONDS = 0.2  # Before each change.
_SETTLE_SECONDS = 5  # The ledger gets its voters meanwhile.
_PIPELINE = 100
_RULES = ("on", ">password", "~*", "+@all", "-@admin")


def _change_times(cluster: Cluster, users: int) -> str:
    millis = []
    for number in range(_CHANGES):
        with cluster.nodes[number % len(cluster.nodes)].connect() as connection:
            time.sleep(_IDLE_SECONDS)
            begin = time.monotonic()
            connection.call("ACL", "SETUSER", "changing", "reset", f"~{users}:{number}")
            millis.append((time.monotonic() - begin) * 1000)
        if any(f"~{users}:{number}".encode() not in node.call("ACL", "GETUSER", "changing")
               for node in cluster.nodes):
            raise AssertionError("the reply came before the change was in force everywhere")
    return (f"a change among {users} users, ms: median {statistics.median(millis):.1f}, "
            f"worst of {_CHANGES} {max(millis):.1f}")


def _import_users(cluster: Cluster, folder: str) -> str:
    with open(os.path.join(folder, "users.acl"), "w", encoding="ascii") as file:
        file.writelines(f"user u{i} on >secret{i} ~u{i}:* +@read +@write\n" for i in range(_USERS))
    begin = time.monotonic()
    cluster.slotmesh("users", "import", file.name)
    return f"importing {_USERS} users, s: {time.monotonic() - begin:.2f}"


def _cpu_per_get(node: Node, user: str, seconds: float) -> float:
    with contextlib.closing(Load(node.port, [[encode(["GET", "b"]) * _PIPELINE]])) as load:
        load.send_once([encode(["AUTH", user, "password"])])
        before = cpu_seconds(node)
        pipelines = load.run(seconds)
    return (cpu_seconds(node) - before) / pipelines / _PIPELINE


def _request_cost(cluster: Cluster, options: argparse.Namespace) -> str:
    node = cluster.nodes[0]
    node.call("SET", "b", "value")
    node.call("ACL", "SETUSER", "shared", *_RULES)
    node.call("CONFIG", "SET", "cluster-wide-changes", "no")
    node.call("ACL", "SETUSER", "own", *_RULES)
    ratios = [_cpu_per_get(node, "shared", options.seconds)
              / _cpu_per_get(node, "own", options.seconds) for _ in range(options.rounds)]
    return (f"CPU per GET, a shared user to a node's own: median {statistics.median(ratios):.2f}, "
            f"from {min(ratios):.2f} to {max(ratios):.2f}")


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    with formed(settings, folder, 3, 1, options={"cluster-wide-changes": "yes"}) as cluster:
        time.sleep(_SETTLE_SECONDS)
        return "\n".join([_change_times(cluster, 1), _import_users(cluster, folder),
                          _change_times(cluster, _USERS), _request_cost(cluster, options)])
