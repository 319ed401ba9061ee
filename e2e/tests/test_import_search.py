"""A seeded search for a verified copy whose data differs.

Each seed moves from a Valkey cluster into slotmesh and back, amid writes, slot moves, failovers and
kills of the tool. A standalone Valkey gets the same writes, and is the model. The seeds share their
clusters, so a seed repeats its events, but neither the layout nor the timing.

    SLOTMESH_IMPORT_SEEDS=1-200 e2e/run --filter test_import_search
"""

import math
import os
import random
import signal
import time
from collections.abc import Callable, Sequence

from benchmark.contenders import formed
from harness.cluster import Cluster
from harness.copies import COPY_SECONDS, READY, RESUME, RunningCopy
from harness.node import Node
from harness.process import attempt
from harness.resp import RespError
from harness.settings import rounds
from harness.slot_moves import begin_move
from harness.slots import hash_slot
from harness.suite import E2eTest, cases, expand_cases, slotmesh_only
from harness.valkey import as_valkey, needs_valkey
from harness.waits import retry_unless, wait_until
from tests.test_export import YEAR_2100_MS

TAGS = "abcd"
# Just after a crash, a Valkey primary may not know its replica, and ignore its CLUSTER FAILOVER.
# The replica gives up after five seconds.
VALKEY_RETRY_SECONDS = 6
# K is the key, M one of a few members, N a number that rises, and T a deadline.
WRITES = {
    "string": ("SET K N", "APPEND K M", "SET K N PXAT T"),
    "list": ("RPUSH K N M", "LPOP K"),
    "set": ("SADD K M N", "SREM K M"),
    "zset": ("ZADD K N M", "ZINCRBY K 0.5 M", "ZREM K M"),
    "hash": ("HSET K M N", "HSETEX K PXAT T FIELDS 1 M N", "HDEL K M"),
    "stream": ("XADD K N f M", "XGROUP CREATE K g 0 MKSTREAM",
               "XREADGROUP GROUP g M COUNT 1 STREAMS K >", "XGROUP DELCONSUMER K g M"),
}
WRITES_OF_ANY_TYPE = ("DEL K", "PEXPIREAT K T", "PERSIST K")
READS = {
    "string": ("GET K",),
    "list": ("LRANGE K 0 -1",),
    "set": ("SORT K ALPHA",),
    "zset": ("ZRANGE K 0 -1 WITHSCORES",),
    "hash": ("HMGET K x y z", "HPEXPIRETIME K FIELDS 3 x y z"),
    "stream": ("XRANGE K - +", "XPENDING K g"),
}
DEADLINE_STEP_MS = 60_000  # The model rounds to it, because MIGRATE delays a deadline a little.
PHASES = ("copying", "comparing", READY, "ending")


def seeds() -> range:
    """From a range such as "101-200", or from a count."""
    text = os.environ.get("SLOTMESH_IMPORT_SEEDS", rounds("3", nightly="200"))
    first, _, last = text.rpartition("-")
    return range(int(first or 1), int(last) + 1)


def words_of(template: str, **values: object) -> list[object]:
    return [values.get(word, word) for word in template.split()]


def data_of(nodes: Sequence[Node]) -> dict[bytes, list[object]]:
    """Reads all keys with ordinary commands. A key's name ends with its type."""
    data = {}
    for node in nodes:
        with node.connect() as connection:
            for key in connection.call("KEYS", "*"):
                reads = ("PEXPIRETIME K", *READS[key.decode().rpartition(":")[2]])
                replies = connection.pipeline([words_of(read, K=key) for read in reads])
                replies[0] = round(replies[0] / DEADLINE_STEP_MS)
                data[key] = [one.code if isinstance(one, RespError) else one for one in replies]
    return data


class Side:
    """A cluster of two shards with one replica each."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.is_valkey = cluster.settings.kind == "redis"
        self.address = cluster.nodes[0].address
        self.settle(lambda: True)

    def settle(self, condition: Callable[[], object]) -> None:
        def settled() -> bool:
            maps = [[(first, last, owner[1]) for first, last, owner, *_ in
                     node.call("CLUSTER", "SLOTS")] for node in self.cluster.nodes]
            self.ranges = maps[0]
            links = [node.info("replication").get("master_link_status")
                     for node in self.cluster.nodes]
            return maps.count(maps[0]) == len(maps) and links.count("up") == 2 and bool(condition())

        wait_until(settled, COPY_SECONDS, "the cluster has settled")

    def primaries(self) -> list[Node]:
        return [self.cluster.node_of(port) for port in {port for _, _, port in self.ranges}]

    def owner(self, key: str) -> Node:
        slot = hash_slot(key)
        ports = [port for first, last, port in self.ranges if first <= slot <= last]
        retry_unless(ports, f"slot {slot} has no owner")
        return self.cluster.node_of(ports[0])

    def call(self, key: str, words: Sequence[object]) -> None:
        def served() -> bool:
            with self.owner(key).connect() as connection:
                reply = connection.try_call(*words)
            if isinstance(reply, RespError) and reply.code == "ASK":
                with self.cluster.node_of(int(str(reply).rpartition(":")[2])).connect() as other:
                    reply = other.pipeline([("ASKING",), words])[1]
            if isinstance(reply, RespError) and reply.code not in ("ERR", "NOGROUP", "BUSYGROUP"):
                raise reply
            return True

        wait_until(served, COPY_SECONDS, f"{words} is served")

    def ends_of_move(self, tag: str) -> tuple[Node, Node]:
        return self.owner(tag), next(one for one in self.primaries() if one is not self.owner(tag))

    def move_whole(self, tag: str, meanwhile: Callable[[], None]) -> None:
        giver, taker = self.ends_of_move(tag)
        begin_move(hash_slot(tag), giver, taker)
        self.settle(lambda: self.owner(tag) is taker)
        meanwhile()

    def move_key_by_key(self, tag: str, meanwhile: Callable[[], None]) -> None:
        giver, taker = self.ends_of_move(tag)
        slot = hash_slot(tag)
        taker.call("CLUSTER", "SETSLOT", slot, "IMPORTING", giver.node_id())
        giver.call("CLUSTER", "SETSLOT", slot, "MIGRATING", taker.node_id())
        for count in (4, 1000):
            if keys := giver.call("CLUSTER", "GETKEYSINSLOT", slot, count):
                wait_until(lambda some=keys: giver.call("MIGRATE", taker.host, taker.port, "", 0,
                                                        60_000, "REPLACE", "KEYS", *some),
                           COPY_SECONDS, "the keys have moved")
            meanwhile()
        for node in (taker, giver):
            node.call("CLUSTER", "SETSLOT", slot, "NODE", taker.node_id())
        self.settle(lambda: self.owner(tag) is taker)

    def fail_over(self, tag: str, meanwhile: Callable[[], None]) -> None:
        replica = self.cluster.replica_of(self.owner(tag))
        ask_at = 0.0

        def promoted() -> bool:
            nonlocal ask_at
            if replica.info("replication")["role"] == "master":
                return True
            if time.monotonic() >= ask_at:
                replica.call("CLUSTER", "FAILOVER")
                ask_at = time.monotonic() + (VALKEY_RETRY_SECONDS if self.is_valkey else math.inf)
            return False

        wait_until(promoted, COPY_SECONDS, "the replica has taken over")
        self.settle(lambda: self.owner(tag) is replica)
        meanwhile()

    def crash(self, tag: str, meanwhile: Callable[[], None]) -> None:
        primary = self.owner(tag)
        replica = self.cluster.replica_of(primary)
        offset = int(primary.info("replication")["master_repl_offset"])
        wait_until(lambda: int(replica.info("replication")["master_repl_offset"]) >= offset,
                   COPY_SECONDS, "the replica has the model's writes")
        primary.kill()
        replica.call("CLUSTER", "FAILOVER", "TAKEOVER")
        primary.start()
        self.settle(lambda: self.owner(tag) is replica)
        meanwhile()


@needs_valkey
@slotmesh_only("it is our command")
@expand_cases
class ImportSearchTest(E2eTest):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        valkey = as_valkey(cls.settings)
        cls.model = Node(valkey, cls.folder, cluster=False)
        cls.addClassCleanup(cls.model.release)
        cls.model.start()
        cls.old, cls.new = (Side(cls.enterClassContext(formed(settings, cls.folder, 2, 1)))
                            for settings in (valkey, cls.settings))
        cls.sides = (cls.old.address, "--node", cls.new.address)

    def draw_write(self) -> tuple[str, list[object]]:
        draw = self.random
        kind = draw.choice(list(WRITES))
        key = f"{{{draw.choice(TAGS)}}}{draw.randrange(2)}:{kind}"
        self.number += 1
        template = draw.choice(WRITES_OF_ANY_TYPE if draw.random() < 0.2 else WRITES[kind])
        return key, words_of(template, K=key, M=draw.choice("xyz"), N=self.number,
                             T=YEAR_2100_MS + self.number * DEADLINE_STEP_MS)

    def write(self, side: Side, count: int = 20) -> None:
        with self.model.connect() as model:
            for _ in range(count):
                key, words = self.draw_write()
                side.call(key, words)
                model.try_call(*words)

    def disturb(self, source: Side) -> None:
        side = self.random.choice((self.old, self.new))
        events = [side.move_whole, side.fail_over]
        if side.is_valkey:
            events += [side.move_key_by_key, side.crash]
        event = self.random.choice(events)
        print(event.__name__, "in the", "source" if side is source else "destination")
        self.write(source)
        event(self.random.choice(TAGS), lambda: self.write(source))

    def start(self, command: str) -> RunningCopy:
        rate = self.random.choice(("0", "8kb"))
        tool = RunningCopy(self.settings, self.folder, command, *self.sides, *RESUME, "--verify",
                           "--rate-limit", rate)
        self.addCleanup(tool.stop)
        tool.await_text("copying")
        return tool

    def kill_a_copy(self, command: str, source: Side) -> None:
        phase = self.random.choice(PHASES)
        print("kill at", phase)
        tool = self.start(command)
        self.write(source)
        if phase == "ending":
            tool.await_text("comparing")
            os.kill(tool.pid, signal.SIGTERM)
        wait_until(lambda: phase in tool.log(), COPY_SECONDS, f"the tool says {phase!r}")
        tool.kill()
        self.write(source)

    def switch(self, command: str, source: Side, destination: Side) -> None:
        print(command)
        if self.random.random() < 0.5:
            self.kill_a_copy(command, source)
        tool = self.start(command)
        if self.random.random() < 0.5:
            self.disturb(source)
        tool.await_text(self.random.choice(("comparing", READY)))
        if self.random.random() < 0.7:
            self.disturb(source)
        self.write(source)
        sabotaged = self.random.random() < 0.25
        if sabotaged:
            key, words = self.draw_write()
            # The model does not read idle consumers.
            destination.call(key, ("DEL", key) if key.endswith("stream") else words)
        code = tool.stop()

        wanted = data_of([self.model])
        self.assertEqual(data_of(source.primaries()), wanted)
        held = data_of(destination.primaries())
        if code == 0 or not sabotaged:
            self.assertEqual(held, wanted, tool.log())
        expected = 0 if held == wanted else 1
        self.assertEqual(code, expected, tool.log())
        self.run_tool(expected, "compare")
        if expected != 0:
            self.run_tool(0, command, "--once", *RESUME)

    def run_tool(self, expected: int, command: str, *options: str) -> None:
        code, says = attempt(self.settings.cli_binary, command, *self.sides, *options)
        self.assertEqual(code, expected, says)

    @cases(*seeds())
    def test_seed(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.number = 0
        for node in (self.model, *self.old.primaries(), *self.new.primaries()):
            node.call("FLUSHALL")
        self.write(self.old, 150)
        self.switch("import", self.old, self.new)
        self.write(self.new)
        self.switch("export", self.new, self.old)
