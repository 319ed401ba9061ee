"""Random commands get the same replies through the relay as from Valkey alone.

For the types that Valkey lacks, a standalone slotmesh node takes its place.
"""

import re
import threading
import types

from differential import crowd
from differential.commands import DATA_FAMILIES, MODULE_FAMILIES
from differential.compare import Exceptions
from differential.driver import Tester
from differential.pair import Pair
from differential.ways import WAYS
from harness.node import Node
from harness.settings import rounds
from harness.single_port import SinglePortTest
from harness.suite import cases, expand_cases
from harness.valkey import as_valkey, needs_valkey

COMMANDS = rounds(200, nightly=10_000)
CROWDS = rounds(10, nightly=1000)
# The manual states that a full owner refuses EXEC instead of each queued command.
RELAYED_WAYS = [way for way in WAYS if b"maxmemory" not in way.directives]
OWN_WAYS = [way for way in WAYS if way.name in ("RESP3", "transactions")]
# The manual states that a transaction with data cannot change its connection, and that it counts
# only one node's subscribers.
NEVER_QUEUED = (b"CLIENT", b"SUBSCRIBE", b"PSUBSCRIBE", b"SSUBSCRIBE", b"UNSUBSCRIBE",
                b"PUNSUBSCRIBE", b"SUNSUBSCRIBE", b"PUBLISH", b"SPUBLISH", b"PUBSUB")


def by_kind(heard):
    """Replies, messages and invalidations take different ways, so each keeps only its own order.

    A flush drops a client's cache once for each database, and only if the client has read a key.
    """
    flushes = (b"invalidate\r\n_\r\n", b"invalidate\r\n$-1\r\n")
    return sorted((one for one in heard if not one.endswith(flushes)),
                  key=lambda one: (one[:1] == b">", b"invalidate\r\n" in one))


def lacks_reply(step):
    """Without a reply, the test cannot tell when the owner has run a request."""
    return step[1:3] == [b"CLIENT", b"REPLY"]


def notices_owner(step):
    """The manual says what a new owner means for tracking, WATCH and the order of waiters.

    A new owner also checks each waiter's keys anew, where Valkey follows events: it misses a list
    that SORT stores, and a new empty stream ends an XREAD whose other key has another type.
    """
    client, name, *words = step
    waits = name[:1] == b"B" or b"BLOCK" in words
    if name == b"XREAD" and len({word for word in words if word in crowd.KEYS}) > 1:
        return True
    return name in (b"CLIENT", b"WATCH", b"XREADGROUP", b"SORT") or (waits and client != b"0")


class WithinOneDatabase:
    """The exceptions, and no command that needs a second database or shows a value's encoding."""

    def __init__(self, exceptions):
        self._exceptions = exceptions

    def __getattr__(self, name):
        return getattr(self._exceptions, name)

    def skips(self, command):
        words = {word.upper() for word in command}
        outside = words & {b"DB", b"MOVE", b"SWAPDB", b"SELECT", b"OBJECT", b"DEBUG", b"MEMORY"}
        return bool(outside) or self._exceptions.skips(command)

    def same(self, call, theirs, ours):
        """A moved time series lacks the spare capacity that its buffers had."""
        theirs, ours = (re.sub(rb"(?<=\+memoryUsage\r\n):[1-9]\d*", b":1", reply)
                        for reply in (theirs, ours))
        return self._exceptions.same(call, theirs, ours)


class RelayedPairTest(SinglePortTest):
    """`pair` has Valkey and the single port of the third primary. The first owns all databases."""

    databases = 16

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        owner, _, other = cls.cluster.nodes[:3]
        for number in range(cls.databases):
            cls.cluster.create_database(number, owner)
        relayed = types.SimpleNamespace(port=other.single_port, host=other.host,
                                        connect=other.connect_single, is_running=other.is_running)
        cls.exceptions = Exceptions.load()
        cls.pair = cls.paired(as_valkey(cls.settings), relayed)
        cls.own_pair = cls.paired(cls.settings, relayed)

    @classmethod
    def paired(cls, settings, relayed):
        peer = Node(settings, cls.folder, cluster=False)
        cls.addClassCleanup(peer.release)
        peer.start()
        pair = Pair(peer, relayed, cls.databases)
        cls.addClassCleanup(pair.close)
        return pair

    def compare_family(self, family, seed="1"):
        is_own = family in MODULE_FAMILIES
        pair = self.own_pair if is_own else self.pair
        for one in (self.pair, self.own_pair):
            one.clean()  # Each pair resets only the directives that it has changed.
        tester = Tester(pair, self.exceptions, family, seed)
        tester.run(COMMANDS, OWN_WAYS if is_own else RELAYED_WAYS)
        self.assertFalse(tester.reports, "\n\n".join(tester.reports.values()))
        self.assertGreater(tester.compared, tester.sent / 5)
        return tester

    def compare_crowds(self, omits, seed="1"):
        clients = crowd.Crowd(self.pair, self.exceptions, omits, by_kind, NEVER_QUEUED)
        reports = clients.run(seed, CROWDS)
        self.assertFalse(reports, "\n\n".join(reports.values()))


@needs_valkey
@expand_cases
class SinglePortDifferentialTest(RelayedPairTest):
    @cases(*DATA_FAMILIES, *MODULE_FAMILIES)
    def test_random_commands_for(self, family):
        self.compare_family(family)

    def test_several_clients_wait_and_publish(self):
        self.compare_crowds(lacks_reply)

    def test_a_transaction_without_data_may_change_its_connection_and_publish(self):
        clients = crowd.Crowd(self.pair, self.exceptions, comparable=by_kind)
        before = ("1 SUBSCRIBE c1", "3 SSUBSCRIBE c1")
        after = ("2 PUBLISH c1 x", "2 SPUBLISH c1 x", "2 PUBSUB NUMPAT")
        commands = ("CLIENT TRACKING ON", "CLIENT SETNAME a", "CLIENT UNBLOCK <1>", "SUBSCRIBE c1",
                    "PSUBSCRIBE c*", "SSUBSCRIBE c1", "UNSUBSCRIBE", "PUNSUBSCRIBE", "SUNSUBSCRIBE",
                    "PUBLISH c1 y", "SPUBLISH c1 y", "PUBSUB NUMSUB c1")
        for command in commands:
            for client in (0, 3):  # RESP2 and RESP3
                own = ("MULTI", command, "EXEC", "CLIENT TRACKINGINFO", "CLIENT GETNAME")
                steps = (*before, *(f"{client} {one}" for one in own), *after)
                self.assertIsNone(clients.play([step.encode().split() for step in steps]), steps)


class Mover(threading.Thread):
    """Moves database 0 between the first two shards, and swaps the roles of its shard each time."""

    def __init__(self, cluster):
        super().__init__(daemon=True)
        self.events = 0
        self.failure = None
        self.stopping = threading.Event()
        self._cluster = cluster
        self._primaries = cluster.nodes[:2]

    def run(self):
        try:
            while not self.stopping.is_set():
                self._primaries.reverse()
                self._cluster.move_database(0, self._primaries[0])
                self._primaries[0] = self._cluster.await_replica(self._primaries[0])
                self._cluster.slotmesh("failover", self._primaries[0].address)
                self.events += 2
        except (AssertionError, OSError) as error:
            self.failure = error


@needs_valkey
class MovingDifferentialTest(RelayedPairTest):
    replicas = 1
    databases = 1

    def test_replies_and_messages_stay_the_same_through_moves_and_hand_overs(self):
        self.exceptions = WithinOneDatabase(self.exceptions)
        mover = Mover(self.cluster)
        mover.start()
        self.addCleanup(mover.join)
        self.addCleanup(mover.stopping.set)
        seed = 0
        while mover.events < rounds(10, nightly=400) and mover.failure is None:
            seed += 1
            for family in ("strings", "lists", "streams", *MODULE_FAMILIES):
                tester = self.compare_family(family, seed=str(seed))
                # A fault of a move shows once, because the replay meets another moment.
                self.assertFalse(tester.unrepeated, "\n\n".join(tester.unrepeated))
            self.compare_crowds(notices_owner, str(seed))
        self.assertIsNone(mover.failure)
