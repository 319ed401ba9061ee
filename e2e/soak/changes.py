"""The moves, kills, rotations and changes of members in the soak test.

One thread repeats `Moves.turn`, and another `Disturbances.turn`. So kills hit running moves.
"""

import contextlib
import os
import random
import secrets
import signal
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

from harness.slots import hash_slot
from harness.waits import PATIENCE, wait_until
from soak.account import LIBRARY, Account
from soak.deployment import BANK_DATABASE, CACHE_DATABASE, SINGLE_PORT_OFFSET, Deployment
from soak.timeline import Timeline

KILLS = ("kill_node", "kill_host")
# These replace a primary, which may abort a move.
_ROLE_CHANGES = (*KILLS, "restart_host", "fail_over")
_SLOTS_PER_MOVE = 128
# The target of a move is full, so it must evict keys of the cache.
_CONSENT = "--yes --accept-data-loss=evictions"
# The hosts take turns, because a node deletes a replaced library only after ten minutes of uptime.
_VICTIM_SECONDS = 12 * 60


class Moves:
    """Moves the slots of accounts, and whole databases."""

    NAMES = ("move_slots", "move_database")

    def __init__(self, cluster: Deployment, timeline: Timeline, accounts: list[Account],
                 seed: int) -> None:
        self._cluster = cluster
        self._timeline = timeline
        self._accounts = accounts
        self._random = random.Random(seed)
        self._moving = threading.Lock()

    def turn(self) -> None:
        with self._moving:
            if self._random.random() < 0.7:
                self._move_slots()
            else:
                self._move_database()

    def _choose(self) -> tuple[int, dict[str, Any], dict[str, Any]]:
        """An account's slot, its owner, and another primary. The big account moves most often."""
        account = self._random.choice(self._accounts + 8 * self._accounts[:1])
        slot = hash_slot(account.tag)
        primaries = self._cluster.nodes("primary")
        source = next(node for node in primaries if _has_slot(node["slots"], slot))
        primaries.remove(source)
        return slot, source, self._random.choice(primaries)

    def _move_slots(self) -> None:
        begin = time.time()
        slot, _, target = self._choose()
        first = slot - slot % _SLOTS_PER_MOVE
        slots = f"{first}-{first + _SLOTS_PER_MOVE - 1}"
        self._move("move_slots", f"reshard --slot-range {slots} --to {target['address']}", begin)

    def _move_database(self) -> None:
        begin = time.time()
        number = self._random.choice((BANK_DATABASE, CACHE_DATABASE))
        shard = self._cluster.shard_of_database(number)
        target = self._random.choice(
            [node for node in self._cluster.nodes("primary") if node["shard"] != shard])
        self._move("move_database", f"database move {number} --to {target['address']}", begin)

    def _move(self, name: str, words: str, planned: float) -> None:
        with self._timeline.span(name, words) as span:
            code, output = self._cluster.attempt(f"slotmesh --profile prod {words} {_CONSENT}")
            if code != 0:
                assert self._timeline.between(planned, time.time(), _ROLE_CHANGES), (
                    f"{words} failed without a disturbance:\n{output}")
                self._timeline.note(output)
                span.name = "failed_move"
                self._cluster.await_no_moves()

    @contextlib.contextmanager
    def suspended(self) -> Iterator[None]:
        """The cluster allows only one change of its layout at a time."""
        with self._moving:
            yield

    def migrate_keys(self) -> None:
        """Moves a slot with MIGRATE, as redis-cli does. REQUIRES: no primary changes meanwhile."""
        with self._moving:
            slot, source, target = self._choose()
            exporter, importer = self._cluster.admin(source), self._cluster.admin(target)
            importer.call("CLUSTER", "SETSLOT", slot, "IMPORTING", source["id"])
            with exporter.connect(20 * PATIENCE) as connection:
                connection.call("CLUSTER", "SETSLOT", slot, "MIGRATING", target["id"])
                while keys := connection.call("CLUSTER", "GETKEYSINSLOT", slot, 100):
                    connection.call("MIGRATE", importer.host, importer.port, "", 0, 60_000,
                                    "AUTH2", importer.user, importer.password(), "KEYS", *keys)
            for node in (importer, exporter):
                node.call("CLUSTER", "SETSLOT", slot, "NODE", target["id"])


def _has_slot(ranges: str, slot: int) -> bool:
    bounds = [part.split("-") for part in ranges.replace(",", " ").split()]
    return any(int(ends[0]) <= slot <= int(ends[-1]) for ends in bounds)


class Disturbances:
    """Runs each kind once in a random order, again and again. The cluster heals in between."""

    def __init__(self, cluster: Deployment, timeline: Timeline, moves: Moves,
                 await_traffic: Callable[[], None], seed: int) -> None:
        self._cluster = cluster
        self._timeline = timeline
        self._moves = moves
        self._await_traffic = await_traffic
        self._random = random.Random(seed)
        self._kinds = {kind.__name__: kind for kind in (
            self.kill_node, self.kill_host, self.restart_host, self.fail_over, moves.migrate_keys,
            self.rotate_secret, self.rotate_password, self.renew_certificates, self.deploy_library,
            self.rejoin_replica, self.even_out_roles, self.refuse_drain,
        )}
        self.names = tuple(self._kinds)
        self._pending: list[str] = []
        self._begin = time.monotonic()

    def turn(self) -> None:
        self._pending = self._pending or self._random.sample(self.names, len(self.names))
        name = self._pending.pop()
        with self._timeline.span(name):
            self._kinds[name]()
            self._await_traffic()
            self._cluster.await_health()

    def _victim(self) -> str:
        turns = int((time.monotonic() - self._begin) / _VICTIM_SECONDS)
        return self._cluster.mortals[turns % len(self._cluster.mortals)]

    def kill_node(self) -> None:
        """Restarts the node at once, as systemd does, so before the cluster has replaced it."""
        host = self._victim()
        pid = self._random.choice(self._cluster.pids(host))
        os.kill(pid, signal.SIGKILL)
        wait_until(lambda: pid not in self._cluster.pids(host), 10, "the node has ended")
        self._cluster.machine(host, "up")

    def kill_host(self) -> None:
        host = self._victim()
        self._cluster.kill(host)
        self._await_traffic()
        self._cluster.machine(host, "up")

    def restart_host(self) -> None:
        host = self._victim()
        self._cluster.machine(host, "stop --wait 2m")
        self._await_traffic()
        self._cluster.machine(host, "up")

    def fail_over(self) -> None:
        """Promotes the victim's replicas, or few kills would hit a primary."""
        for node in self._cluster.nodes("replica"):
            if node["host"] == self._victim():
                self._cluster.run(f"failover {node['address']} --promote --accept-data-loss")

    def rejoin_replica(self) -> None:
        with self._moves.suspended():
            replica = self._random.choice([node for node in self._cluster.nodes("replica")
                                           if node["host"] in self._cluster.mortals])
            primary = next(node for node in self._cluster.nodes("primary")
                           if node["shard"] == replica["shard"])
            for option in ("--dry-run", "--yes"):
                self._cluster.run(f"remove-node {replica['address']} --role replica {option}")
            wait_until(lambda: self._cluster.admin(replica).call("DBSIZE") == 0, 20,
                       "the primary has confirmed its data, and the replica has deleted its copy")
            self._await_traffic()
            self._cluster.removed.update(f"{replica['host']}:{replica['tls_port'] + offset}"
                                         for offset in (0, SINGLE_PORT_OFFSET))
            self._await_traffic()
            # A removed node keeps the indexes and the users, and may join only without them.
            self._cluster.restart_empty(replica)
            self._cluster.run(f"add-node {replica['address']} --replica-of {primary['address']}")
            self._cluster.removed.clear()

    def even_out_roles(self) -> None:
        with self._moves.suspended():
            self._cluster.run("rebalance --roles --yes")

    def refuse_drain(self) -> None:
        """The other primaries are full. A consent to another loss does not accept evictions."""
        with self._moves.suspended():
            primary = self._random.choice(self._cluster.nodes("primary"))
            for option in ("--dry-run", "--yes"):
                code, output = self._cluster.attempt(
                    f"slotmesh --profile prod drain {primary['address']} {option} "
                    "--accept-data-loss=stranded-keys")
                assert code == 1 and "evictions" in output, f"drain exits with {code}:\n{output}"

    def rotate_secret(self) -> None:
        self._cluster.run("secret rotate")
        self._install_bundles()

    def rotate_password(self) -> None:
        current, new = self._cluster.keys / "app.password", self._cluster.folder / "new.password"
        new.write_text(secrets.token_hex())
        self._cluster.run(f"users set app --new-password-file {new}")
        new.replace(current)
        self._await_traffic()  # Ends the logins that have read the old password.
        self._cluster.run(f"users set app resetpass --new-password-file {current}")
        self._install_bundles()

    def renew_certificates(self) -> None:
        self._install_bundles("--renew")

    def deploy_library(self) -> None:
        file = self._cluster.folder / LIBRARY.name
        file.write_text(f"{LIBRARY.read_text()}-- {self._random.random()}\n")
        self._cluster.run(f"functions load {file} --replace")

    def _install_bundles(self, options: str = "") -> None:
        self._cluster.shell(f"slotmesh init prod {options}")
        for host in self._cluster.hosts:
            self._cluster.machine(host, f"up prod/{host}.bundle")
